package io.fireweed.bench;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.DbRows;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import io.fireweed.testkit.GeneratedHistory;
import io.fireweed.testkit.GeneratedObjects;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What one machine's backups leave at 1,000 writes a second, made without a cluster: a segment for
/// 30 seconds, a witness for 4 minutes and at the end, and compactions as Kubernetes asks for them.
final class GeneratedRepository {
  private static final int SEGMENT_REVISIONS = 30_000;
  private static final int SEGMENTS_A_WITNESS = 8;
  private static final int COMPACTION_REVISIONS = 300_000;
  private static final String MACHINE = "bench/machine/";
  private static final String HISTORY = "0123456789abcdef";
  private static final String FOLDER = MACHINE + HISTORY + "/";
  private static final String ACCOUNTS = "none";
  private static final long CLUSTER_ID = 1;
  private static final long BASE_MEMBER = 1;
  private static final long OTHER_MEMBER = 2;

  /// @param revisions in segments
  /// @param keyCount at the end
  record Size(
      GeneratedObjects objects,
      int baseRevisions,
      int revisions,
      int keyCount,
      int segmentRevisions) {
    Size(GeneratedObjects objects, int baseRevisions, int revisions, int keyCount) {
      this(objects, baseRevisions, revisions, keyCount, SEGMENT_REVISIONS);
    }
  }

  private final Repository repository;
  private final Path scratch;
  private final RowLedger ledger;
  private final GeneratedHistory history;
  private final ProtoWriter encoded = new ProtoWriter();
  private Instant now = Instant.now();
  private Head head = Head.begin(HISTORY, CLUSTER_ID);

  private GeneratedRepository(Repository repository, Path scratch, RowLedger ledger, Size size) {
    this.repository = repository;
    this.scratch = scratch;
    this.ledger = ledger;
    this.history = new GeneratedHistory(size.keyCount(), size.objects());
  }

  /// {@return a repository in `parent`, which is made unless an earlier run has finished it}
  static Path make(Path parent, Size size, Path scratch) throws IOException {
    Path directory =
        parent.resolve(
            "repository-%s-%d-%d-%d-%d"
                .formatted(
                    size.objects(),
                    size.baseRevisions(),
                    size.revisions(),
                    size.keyCount(),
                    size.segmentRevisions()));
    if (!Files.exists(directory.resolve(MACHINE + Head.NAME))) {
      new LocalDisk().deleteTree(directory);
      try (ObjectStore store = Stores.open(directory.toString(), Map.of());
          RowLedger ledger = new RowLedger()) {
        new GeneratedRepository(new Repository(store, Keys.NONE), scratch, ledger, size).fill(size);
      }
    }
    return directory;
  }

  private void fill(Size size) throws IOException {
    Duration every = Settings.Schedule.USUAL.every();
    now = now.minus(every.multipliedBy(Math.ceilDiv(size.revisions(), size.segmentRevisions())));
    repository.initialize(now);
    base(size.baseRevisions());
    long first = head.revision();
    long last = first + size.revisions();
    repository.put(
        FOLDER,
        new HistoryRecord(
                HISTORY,
                CLUSTER_ID,
                first,
                now,
                "it was generated",
                Optional.empty(),
                List.of(),
                Map.of(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                List.of())
            .label());
    witness(0);
    for (int count = 1; head.revision() < last; count++) {
      now = now.plus(every);
      long to = Math.min(last, head.revision() + size.segmentRevisions());
      long compactions = (to - first) / COMPACTION_REVISIONS;
      long compacted = compactions == 0 ? 0 : first + (compactions - 1) * COMPACTION_REVISIONS;
      segment(to, compacted);
      if (count % SEGMENTS_A_WITNESS == 0 || to == last) {
        witness(compacted);
      }
    }
    head = head.seeing(last, last, ACCOUNTS).reaching(now, now, every);
    repository.store().put(MACHINE + Head.NAME, head.label(now, "").encode(Keys.NONE));
  }

  private void base(int revisions) throws IOException {
    Path file = scratch.resolve("generated.db");
    Bytes digest = SnapshotGenerator.writeSnapshot(file, history, revisions);
    try (SnapshotImage image = SnapshotImage.open(new LocalDisk(), file);
        ReadTx tx = image.db().read();
        InputStream body = Files.newInputStream(file)) {
      ledger.addAll(tx);
      Position position =
          Chain.tip(Keys.NONE, new DbRows(tx), history.revision(), () -> 0)
              .withLink(Keys.NONE.digest("base", digest));
      put(
          position
              .into(Label.of(ObjectKind.BASE, 1, history.revision(), 1, now))
              .with("history", HISTORY)
              .with("version", "3.5.0")
              .with("bytes", Files.size(file))
              .with("content", digest),
          body);
    }
    Files.delete(file);
  }

  private void segment(long to, long compacted) throws IOException {
    Position before = head.position();
    Chain chain = new Chain(Keys.NONE, before.revision(), before.link());
    ByteArrayOutputStream rows = new ByteArrayOutputStream();
    while (chain.revision() < to) {
      chain.extend(
          (_, sink) -> sink.take(nextRow()),
          row -> {
            row.writeTo(rows);
            ledger.add(row);
          });
    }
    ClusterMetadata metadata =
        new ClusterMetadata(new TreeMap<>(), List.of(), List.of(), new TreeMap<>(), compacted);
    Label label =
        Label.of(ObjectKind.SEGMENT, before.revision(), to, head.newest().serial() + 1, now)
            .with("link-before", before.link())
            .with("bytes", rows.size())
            .with("content", metadata.digest());
    put(
        chain.position().into(label),
        SegmentReader.body(metadata, new ByteArrayInputStream(rows.toByteArray())));
  }

  private Row nextRow() {
    byte[] value = history.next().write(encoded.clear()).segment().toArray(ValueLayout.JAVA_BYTE);
    return Row.of(RevisionKey.put(Revision.of(history.revision())), value);
  }

  private void put(Label own, InputStream body) throws IOException {
    Label label = own.with("member", BASE_MEMBER).with("accounts", ACCOUNTS);
    head = head.after(repository.put(FOLDER, label, body, scratch).name(), label);
  }

  private void witness(long compacted) throws IOException {
    ledger.compact(compacted);
    int hash = ledger.hash(head.revision(), compacted).orElseThrow();
    Label label =
        new Witness(OTHER_MEMBER, head.revision(), compacted, hash)
            .label(head.position().link(), Witness.Verdict.EQUAL, head.newest().serial(), now);
    repository.put(FOLDER, label, InputStream.nullInputStream(), scratch);
  }
}
