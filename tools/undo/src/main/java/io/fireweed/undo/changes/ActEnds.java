package io.fireweed.undo.changes;

import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.kubernetes.key.ObjectKey;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds out whether one act may have writes that the backups lack: in a gap before or after it, or
/// after their end. A backup may also have cut it from the rest of its script.
///
/// Only deeds count, because what Kubernetes deletes in consequence comes back with its cause. The
/// deletion of a namespace never waits for later writes, since its rescue is urgent.
final class ActEnds {
  /// The pause that is allowed if no saved write lies between the act and what is missing. Whatever
  /// has stopped the backups may have held the writer up too.
  private static final long ADJACENT_PAUSE_MILLIS = 60_000;

  private final long name;
  private final HelmRuns helm;

  /// The last gap, and a time by which it had ended.
  private @Nullable Gap lastGap;

  private long gapEndMillis;

  /// The act, and its last deed.
  private @Nullable Draft draft;

  private Deed.@Nullable Stamp last;
  private boolean deletesNamespace;
  private Optional<Gap> lack = Optional.empty();
  private Optional<Span> script = Optional.empty();
  private long savedKeyCount = Long.MAX_VALUE;

  /// @param name 0 if no act is asked for
  ActEnds(long name, HelmRuns helm) {
    this.name = name;
    this.helm = helm;
  }

  void hear(WriteTime seen) {
    if (seen.byMillis() != 0) {
      gapEndMillis = Math.min(gapEndMillis, seen.byMillis());
    }
  }

  void hear(Deed deed, Draft owner) {
    Draft own = owner.name == name ? owner : draft;
    // A single write after a script is more likely another person's than the script's last.
    if (own != null
        && owner.script == own.script
        && owner.script != owner.name
        && owner.keyCount() > 1) {
      script = Optional.of(new Span(owner.script, deed.stamp().revision()));
    }
    if (owner.name != name) {
      return;
    }
    Step step = deed.edit().step();
    Gap gap = lastGap;
    if (last == null
        && gap != null
        && isClose(
            step.earliestMillis() - gapEndMillis, name - gap.span().last(), deed.stamp().best())) {
      lack = Optional.of(gap);
    }
    draft = owner;
    last = deed.stamp();
    deletesNamespace |=
        deed.edit().isRemoval() && step.object().filter(ObjectKey::isNamespace).isPresent();
  }

  void hear(Gap gap) {
    if (lack.isEmpty() && mayGoOn(gap.span().first(), gap.times().from().orElse(Instant.EPOCH))) {
      lack = Optional.of(gap);
    }
    lastGap = gap;
    gapEndMillis = gap.times().until().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
  }

  /// {@return whether a revision that was written after a time may belong to the act}
  boolean mayGoOn(long revision, Instant after) {
    Draft act = draft;
    Deed.Stamp stamp = last;
    if (act == null || stamp == null || deletesNamespace) {
      return false;
    }
    long pauseMillis = after.toEpochMilli() - stamp.best().byMillis();
    return helm.isRunning(act)
        ? pauseMillis <= HelmRuns.MAX_PAUSE_MILLIS
        : isClose(pauseMillis, revision - stamp.revision(), stamp.best());
  }

  private static boolean isClose(long pauseMillis, long revisions, WriteTime seen) {
    return pauseMillis <= (revisions == 1 ? ADJACENT_PAUSE_MILLIS : Lanes.MAX_PAUSE_MILLIS)
        && (seen.isExact() || revisions <= Deed.Stamp.MAX_PAUSE_REVISIONS);
  }

  /// {@return a gap in which the act may begin or go on}
  Optional<Gap> findLack() {
    return lack;
  }

  /// {@return the revisions of a script of which the act may be only a part}
  Optional<Span> findScript() {
    return script;
  }

  /// Takes the news that the saved rows have ended. {@return the act, as far as it is saved}
  Optional<Draft> endSavedRows() {
    Optional<Draft> act = Optional.ofNullable(draft);
    savedKeyCount = act.map(Draft::selectedCount).orElse(Long.MAX_VALUE);
    return act;
  }

  /// {@return when the act's last deed was done}
  WriteTime lastSeen() {
    return last == null ? WriteTime.NEVER : last.seen();
  }

  /// {@return whether unsaved rows have added a key to the act} A further write of a key that it
  /// has already shows as a conflict.
  boolean hasGrown() {
    return draft != null && draft.selectedCount() > savedKeyCount;
  }
}
