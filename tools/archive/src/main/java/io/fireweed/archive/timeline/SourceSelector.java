package io.fireweed.archive.timeline;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Selects the object from which a [TimelineReader] reads the next revision.
final class SourceSelector {
  private final Deque<SourceObject> ahead;
  private final List<SourceObject> reached = new ArrayList<>();
  private final ReadFindings findings;

  SourceSelector(List<SourceObject> sources, ReadFindings findings) {
    this.ahead =
        sources.stream()
            .filter(source -> source.from() < source.to())
            .sorted(Comparator.comparingLong(SourceObject::from))
            .collect(Collectors.toCollection(ArrayDeque::new));
    this.findings = findings;
  }

  /// {@return the best object that has the revision after the given one} A base ranks low, because
  /// it is large and has no times.
  ///
  /// @param revision never less than in the previous call
  /// @param before the object that was read last
  Optional<SourceObject> findAfter(long revision, Optional<SourceObject> before) {
    while (!ahead.isEmpty() && ahead.element().from() <= revision) {
      reached.add(ahead.remove());
    }
    reached.removeIf(source -> source.to() <= revision || findings.isUnusable(source));
    return reached.stream()
        .min(
            Comparator.comparing(SourceObject::isDisputed)
                .thenComparing(SourceObject::isBase)
                .thenComparing(SourceObject::isTick)
                .thenComparing(source -> before.filter(source::isBeside).isEmpty())
                .thenComparingLong(SourceObject::to));
  }

  /// {@return the next revision after which another object begins}
  long nextStart() {
    return ahead.isEmpty() ? Long.MAX_VALUE : ahead.element().from();
  }
}
