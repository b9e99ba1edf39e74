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

/// Recognizes a large last revision by its last row, so that the next run need not fetch it again.
///
/// The work directory keeps the link of the revision, the SHA-256 of the row's value (zeros for a
/// deletion) and its key. What does not fit is no contradiction: the whole revision decides then.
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

  /// {@return the same rows, of which this notes the last}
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

  /// Keeps it for the next run, if the head ends at the revision that was read last.
  public void keep(Head head) throws IOException {
    if (revision == head.revision() && rowCount > MANY_ROWS) {
      Row row = last.orElseThrow();
      Bytes digest = row.isTombstone() ? DELETED : Sha256Trailer.of(row.value());
      workspace.keep(NAME, head.position().link().plus(digest).plus(row.userKey()));
    }
  }

  /// {@return whether one is kept for the head's revision, and the member has it there}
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
