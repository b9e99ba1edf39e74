package io.fireweed.backup.check.continuity;

import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Remembers the last row of a large saved revision, so that the next run can recognize the cluster
/// without fetching the whole revision again.
///
/// The work directory keeps the revision's chain digest, the SHA-256 of the row's value (zeros for
/// a deletion) and the row's key. A mismatch proves nothing: the run then compares the whole
/// revision.
public final class LastRow {
  private static final String NAME = "last-row";
  private static final int MANY_ROWS = 1000;
  private static final int DIGEST_BYTES = Sha256Trailer.LENGTH;
  private static final Bytes DELETED = Bytes.of(new byte[DIGEST_BYTES]);

  private final Workspace workspace;
  private long revision;
  private long rowCount;
  private Optional<Row> last = Optional.empty();

  public LastRow(Workspace workspace) {
    this.workspace = workspace;
  }

  /// Wraps a source of rows, in order to remember the last row that is read from the source.
  public RowSource noting(RowSource source) {
    return (asked, sink) -> {
      revision = 0;
      rowCount = 0;
      source.read(
          asked,
          row -> {
            rowCount++;
            last = Optional.of(row);
            sink.take(row);
          });
      revision = asked;
    };
  }

  /// Writes the last row that was read to the work directory, if it belongs to the last saved
  /// revision and that revision has more than [#MANY_ROWS] rows.
  public void keep(Head head) throws IOException {
    if (revision == head.revision() && rowCount > MANY_ROWS) {
      Row row = last.orElseThrow();
      Bytes digest = row.isTombstone() ? DELETED : Sha256Trailer.of(row.value());
      workspace.keep(NAME, head.position().link().plus(digest).plus(row.userKey()));
    }
  }

  /// {@return whether the last row of the last saved revision was remembered, and the member has
  /// the same row}
  public boolean isAt(AnsweringMember member, Head head) throws IOException {
    Bytes link = head.position().link();
    Optional<Bytes> kept = workspace.find(NAME).filter(bytes -> bytes.startsWith(link));
    if (kept.isEmpty()) {
      return false;
    }
    int keyOffset = link.length() + DIGEST_BYTES;
    Bytes digest = kept.get().slice(link.length(), keyOffset);
    Bytes key = kept.get().slice(keyOffset, kept.get().length());
    return member.findKey(key, head.revision()).map(LastRow::digest).equals(Optional.of(digest))
        && (!digest.equals(DELETED)
            || member.findKey(key, head.revision() - 1).filter(List::isEmpty).isEmpty());
  }

  private static Bytes digest(List<KeyValue> found) {
    return found.isEmpty()
        ? DELETED
        : Sha256Trailer.of(Bytes.of(found.getFirst().toByteArray()).segment());
  }
}
