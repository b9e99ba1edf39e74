package io.fireweed.archive.copy;

import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The backups of one cluster that a copy with `--before` leaves out, as their names show them.
final class LeftOutWrites {
  private final List<Span> revisions = new ArrayList<>();
  private long fileCount;
  private long lastKept;
  private long lastLeftOut;

  private LeftOutWrites() {}

  /// {@return a sentence for each cluster of which backups are left out}
  ///
  /// @param leftOut the paths that have arrived too late
  static List<String> describe(FileList copy, Set<String> leftOut) {
    if (leftOut.isEmpty()) {
      return List.of();
    }
    Map<String, LeftOutWrites> clusters = new TreeMap<>();
    for (Entry entry : copy.entries()) {
      RepositoryFile file = RepositoryFile.of(entry);
      if (file.is(ObjectKind.BASE) || file.is(ObjectKind.SEGMENT) || file.is(ObjectKind.TICK)) {
        LeftOutWrites cluster = clusters.computeIfAbsent(file.cluster(), _ -> new LeftOutWrites());
        if (leftOut.contains(file.path())) {
          cluster.add(file.name());
        } else {
          cluster.lastKept = Math.max(cluster.lastKept, file.name().to());
        }
      }
    }
    return clusters.entrySet().stream()
        .filter(cluster -> cluster.getValue().fileCount > 0)
        .map(cluster -> cluster.getValue().sentence(cluster.getKey()))
        .toList();
  }

  private void add(ObjectName name) {
    fileCount++;
    lastLeftOut = Math.max(lastLeftOut, name.to());
    if (name.kind() != ObjectKind.BASE && name.from() < name.to()) {
      revisions.add(new Span(name.from() + 1, name.to()));
    }
  }

  private String sentence(String cluster) {
    String lead =
        "--before left out %s of %s"
            .formatted(Humanize.count(fileCount, "later backup"), Bytes.ofUtf8(cluster));
    if (lastLeftOut <= lastKept) {
      return lead + ", none with a revision above " + lastKept;
    }
    // Several machines save the same revisions, and a recovery skips many numbers.
    long writeCount =
        Span.joined(revisions).stream()
            .mapToLong(span -> Math.max(0, span.last() - Math.max(lastKept, span.first() - 1)))
            .sum();
    return "%s%s up to revision %d; the result ends at revision %d. To keep more, name a later time"
        .formatted(
            lead,
            writeCount == 0 ? "" : ", with " + Humanize.count(writeCount, "write"),
            lastLeftOut,
            lastKept);
  }
}
