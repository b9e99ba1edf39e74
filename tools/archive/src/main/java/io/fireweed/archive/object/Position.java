package io.fireweed.archive.object;

import io.fireweed.archive.compare.Agreement;
import io.fireweed.format.wire.Bytes;

/// Where a chain of revisions ends, and what its last revision is known again by.
///
/// @param tip digest of the rows of that revision; empty if not all of them are known
/// @param tipPuts digest of those that a compaction there leaves; empty if there are none
public record Position(long revision, Bytes link, Bytes tip, Bytes tipPuts) {
  public static Position of(Label label) {
    return new Position(
        label.number("to"), label.bytes("link"), label.bytes("tip"), label.bytes("tip-puts"));
  }

  /// {@return the one from which a tick goes on}
  public static Position before(Label tick) {
    return new Position(
        tick.number("from"),
        tick.bytes("link-before"),
        tick.bytes("tip-before"),
        tick.bytes("tip-puts-before"));
  }

  public Label into(Label label) {
    return label.with("to", revision).with("link", link).with("tip", tip).with("tip-puts", tipPuts);
  }

  public Position withLink(Bytes other) {
    return new Position(revision, other, tip, tipPuts);
  }

  /// Compares two readings of the same revision. The result is unknown if either has no digest.
  public Agreement compareRows(Position other) {
    if (!tip.isEmpty() && !other.tip.isEmpty()) {
      return Agreement.sameIf(tip.equals(other.tip));
    }
    return isBlank() || other.isBlank()
        ? Agreement.UNKNOWN
        : Agreement.sameIf(tipPuts.equals(other.tipPuts));
  }

  private boolean isBlank() {
    return tip.isEmpty() && tipPuts.isEmpty();
  }
}
