package io.fireweed.undo.changes;

import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// Remembers which keys or [shapes][KeyShapes] were written lately, and how often.
///
/// @param <T> what the caller keeps with each of them
final class Habits<T> {
  /// Writes that are closer than this count as one time, so that a script is no habit.
  private static final long MOMENT_MILLIS = 1000;

  /// Beyond so many, the habit that has been quiet for longest is forgotten.
  private static final int MAX_HABITS = 20_000;

  private final SequencedMap<Long, Habit<T>> habits = new LinkedHashMap<>(16, 0.75f, true);
  private final Supplier<T> notes;

  /// Writes without a pause of more than [Streaks#MAX_PAUSE_MILLIS].
  static final class Habit<T> {
    final T note;
    private final long firstMillis;
    private long lastMillis;
    private long countedMillis;
    private long count = 1;

    /// The last pause, and how many of the last times were about that far apart.
    private long pauseMillis;

    private long beatCount = 1;

    private Habit(T note, long millis) {
      this.note = note;
      this.firstMillis = millis;
      this.lastMillis = millis;
      this.countedMillis = millis;
    }

    /// Backups that are far apart do not show the pauses, so the mean pause must be short too.
    boolean hasRecurred(int times) {
      return count >= times && lastMillis - firstMillis <= count * Streaks.MAX_PAUSE_MILLIS;
    }

    /// {@return whether it has recurred at about even intervals, as the work of a program does}
    boolean hasBeat(int times) {
      return beatCount >= times && hasRecurred(times);
    }

    private void recur(Step step) {
      long pause = step.seen().byMillis() - countedMillis;
      boolean isEven =
          !step.seen().isExact()
              || Math.max(pause, pauseMillis) <= 2 * Math.min(pause, pauseMillis) + MOMENT_MILLIS;
      beatCount = isEven ? beatCount + 1 : 2;
      pauseMillis = pause;
      countedMillis = step.seen().byMillis();
      count++;
    }

    private boolean hasEndedBy(Step step) {
      return step.earliestMillis() - lastMillis > Streaks.MAX_PAUSE_MILLIS;
    }
  }

  Habits(Supplier<T> notes) {
    this.notes = notes;
  }

  /// Takes a write. Where no agent has watched, each write counts as one time.
  Habit<T> extend(long id, Step step) {
    long millis = step.seen().byMillis();
    Habit<T> habit = habits.get(id);
    if (habit == null || habit.hasEndedBy(step)) {
      habit = new Habit<>(notes.get(), millis);
      habits.put(id, habit);
    } else if (!step.seen().isExact() || millis - habit.countedMillis >= MOMENT_MILLIS) {
      habit.recur(step);
    }
    habit.lastMillis = millis;
    while (habits.size() > MAX_HABITS
        || (habits.size() > 1
            && Objects.requireNonNull(habits.firstEntry()).getValue().hasEndedBy(step))) {
      habits.pollFirstEntry();
    }
    return habit;
  }

  void clear() {
    habits.clear();
  }
}
