package io.fireweed.format.schema.check;

import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Collects findings, keeps the first of each severity and counts all.
final class Findings {
  private final Map<SchemaFinding.Severity, List<SchemaFinding>> kept =
      new EnumMap<>(SchemaFinding.Severity.class);
  private final Map<SchemaFinding.Severity, Long> counts =
      new EnumMap<>(SchemaFinding.Severity.class);

  private final Optional<EtcdRelease> newer;
  private boolean hasUnknownLayout;

  /// @param newer the release that wrote the db, if it is newer than all known ones
  Findings(Optional<EtcdRelease> newer) {
    this.newer = newer;
    newer.map(SchemaFinding.NewerRelease::new).ifPresent(this::keep);
  }

  boolean isOfNewerRelease() {
    return newer.isPresent();
  }

  void add(SchemaFinding finding) {
    // A history that breaks between readable rows is damage in every release.
    hasUnknownLayout |=
        finding.severity() == SchemaFinding.Severity.ERROR
            && !(finding instanceof SchemaFinding.BrokenHistory);
    if (isOfNewerRelease() && finding instanceof SchemaFinding.UnexpectedBucket(Bytes name)) {
      keep(new SchemaFinding.NewerAddition("bucket " + name));
    } else if (isOfNewerRelease() && finding instanceof SchemaFinding.UnexpectedRow row) {
      keep(
          new SchemaFinding.NewerAddition(
              "row " + row.key() + " of bucket " + row.bucket().label()));
    } else {
      keep(finding);
    }
  }

  void add(SchemaFinding.Severity severity, String what, String expected, String found) {
    add(new SchemaFinding.Contradiction(severity, what, expected, found));
  }

  private void keep(SchemaFinding finding) {
    counts.merge(finding.severity(), 1L, Long::sum);
    List<SchemaFinding> list =
        kept.computeIfAbsent(finding.severity(), severity -> new ArrayList<>());
    if (list.size() < SchemaCheck.MAX_FINDINGS) {
      list.add(finding);
    }
  }

  SchemaReport report() {
    List<SchemaFinding> all =
        kept.values().stream()
            .flatMap(List::stream)
            .sorted(Comparator.comparing(SchemaFinding::severity))
            .limit(SchemaCheck.MAX_FINDINGS)
            .toList();
    return new SchemaReport(
        all,
        count(SchemaFinding.Severity.ERROR),
        count(SchemaFinding.Severity.WARNING),
        count(SchemaFinding.Severity.NOTE),
        newer.filter(_ -> hasUnknownLayout).map(UnknownEncoding::new));
  }

  private long count(SchemaFinding.Severity severity) {
    return counts.getOrDefault(severity, 0L);
  }
}
