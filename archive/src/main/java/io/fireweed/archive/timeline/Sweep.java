package io.fireweed.archive.timeline;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Offers the pieces that hold the next revision, as a walk goes forward.
final class Sweep {
  private final Deque<Piece> ahead;
  private final List<Piece> reached = new ArrayList<>();
  private final Findings findings;

  Sweep(List<Piece> pieces, Findings findings) {
    this.ahead =
        pieces.stream()
            .filter(piece -> piece.from() < piece.to())
            .sorted(Comparator.comparingLong(Piece::from))
            .collect(Collectors.toCollection(ArrayDeque::new));
    this.findings = findings;
  }

  /// {@return the best that has the revision after one} A base comes last: it is large, and has no
  /// times.
  ///
  /// @param revision never less than in the call before
  /// @param before the piece that led here
  Optional<Piece> findAfter(long revision, Optional<Piece> before) {
    while (!ahead.isEmpty() && ahead.element().from() <= revision) {
      reached.add(ahead.remove());
    }
    reached.removeIf(piece -> piece.to() <= revision || findings.isUnusable(piece));
    return reached.stream()
        .min(
            Comparator.comparing(Piece::isDisputed)
                .thenComparing(Piece::isBase)
                .thenComparing(Piece::isTick)
                .thenComparing(piece -> before.filter(piece::isBeside).isEmpty())
                .thenComparingLong(Piece::to));
  }

  /// {@return the next revision after which another piece begins}
  long nextStart() {
    return ahead.isEmpty() ? Long.MAX_VALUE : ahead.element().from();
  }
}
