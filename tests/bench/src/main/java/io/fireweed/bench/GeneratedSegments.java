package io.fireweed.bench;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.PackedObject;
import io.fireweed.archive.rows.Chain;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The segments of a [GeneratedPast] that can be read. Each revision puts one key, except that
/// every thousandth deletes it.
final class GeneratedSegments {
  private static final int REVISIONS_A_DELETION = 1_000;
  private static final Bytes KEY = Bytes.ofUtf8("job");
  private static final ClusterMetadata NOTHING =
      new ClusterMetadata(new TreeMap<>(), List.of(), List.of(), new TreeMap<>(), 0);

  private GeneratedSegments() {}

  /// {@return one file in a folder for each run after the first}
  static List<PackedObject> of(GeneratedPast past, Path folder) throws IOException {
    long first = past.revision(0);
    Chain chain = new Chain(Keys.NONE, first, Keys.NONE.digest("base", Bytes.EMPTY));
    List<PackedObject> segments = new ArrayList<>();
    for (int run = 1; run <= past.runCount(); run++) {
      Label label =
          Label.of(
                  ObjectKind.SEGMENT, chain.revision(), past.revision(run), run + 1, past.time(run))
              .with("link-before", chain.link());
      ByteArrayOutputStream rows = new ByteArrayOutputStream();
      while (chain.revision() < past.revision(run)) {
        chain.extend((revision, sink) -> sink.take(row(revision, first)), row -> row.writeTo(rows));
      }
      segments.add(
          PackedObject.of(
              chain
                  .position()
                  .into(label)
                  .with("bytes", rows.size())
                  .with("content", NOTHING.digest())
                  .with("member", 1)
                  .with("accounts", "none"),
              SegmentReader.body(NOTHING, new ByteArrayInputStream(rows.toByteArray())),
              Keys.NONE,
              folder));
    }
    return segments;
  }

  private static Row row(long revision, long first) {
    long version = (revision - first) % REVISIONS_A_DELETION;
    return version == 0
        ? Row.of(
            RevisionKey.tombstone(Revision.of(revision)),
            new KeyValue(KEY, 0, 0, 0, Bytes.EMPTY, 0).encode().toArray())
        : Row.of(
            RevisionKey.put(Revision.of(revision)),
            new KeyValue(KEY, revision - version + 1, revision, version, Bytes.ofLong(revision), 0)
                .encode()
                .toArray());
  }
}
