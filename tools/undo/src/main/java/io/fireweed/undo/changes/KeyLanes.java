package io.fireweed.undo.changes;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the act of a write of plain keys, so that a steady writer absorbs nobody else's work.
///
/// The first rule that fits decides. A pause is one of more than [Lanes#MAX_PAUSE_MILLIS].
///
/// | the write | its act |
/// |---|---|
/// | puts one of the [SteadyKeys] | that of the key |
/// | repeats a key or a [shape][KeyShapes] without a pause | that of the earlier write |
/// | has a new shape | one in its top folder that has gained a shape since the last pause |
/// | has a new effect | one in its top folder that has gained an effect since the last pause |
///
/// So an act of a few writes stays together, and so does a script, but an act that only repeats
/// itself is closed to others. A write whose key or shape has kept recurring is routine, and does
/// not begin to share an act with one that is not.
final class KeyLanes {
  /// So many times at even intervals make a routine.
  private static final int ROUTINE_TIMES = 5;

  /// A key that has recurred so often says more about its writer than its shape does.
  private static final int KEY_TIMES = 3;

  /// Where no agent has watched, so many repetitions in an act stand for a pause.
  private static final int MAX_REPETITIONS = 4;

  /// Noise has lanes of its own, so that showing it renames no other act.
  private record Place(Bytes folder, Act.Effect effect, boolean isNoise, boolean isRoutine) {
    Place of(Act.Effect other) {
      return new Place(folder, other, isNoise, isRoutine);
    }
  }

  /// When a lane last gained something new.
  ///
  /// @param writeCount how many writes it had by then
  private record Gain(Deed.Stamp stamp, long writeCount) {}

  private static final class Lane {
    final long act;

    /// The number of the five minutes in which its writes began without a pause.
    final long firstCut;

    long writeCount;
    Gain shape;
    Gain effect;

    Lane(long act, long firstCut, long writeCount, Gain shape, Gain effect) {
      this.act = act;
      this.firstCut = firstCut;
      this.writeCount = writeCount;
      this.shape = shape;
      this.effect = effect;
    }

    boolean isRecent(Gain gain, Deed.Stamp stamp) {
      return stamp.isWithin(Lanes.MAX_PAUSE_MILLIS, gain.stamp())
          && (stamp.seen().isExact() || writeCount - gain.writeCount() < MAX_REPETITIONS);
    }
  }

  /// Where the last writes of a key or shape went.
  private static final class Trail {
    final List<Long> acts = new ArrayList<>(1);
    @Nullable Last last;

    void add(Lane lane, Deed.Stamp stamp) {
      last = new Last(lane, stamp);
      if (acts.isEmpty() || acts.getLast() != lane.act) {
        acts.add(lane.act);
      }
      if (acts.size() > SteadyKeys.TIMES) {
        acts.removeFirst();
      }
    }
  }

  private record Last(Lane lane, Deed.Stamp stamp) {}

  private final Drafts drafts;
  private final SteadyKeys steady;
  private final Habits<Trail> keys = new Habits<>(Trail::new);
  private final Habits<Trail> shapes = new Habits<>(Trail::new);

  /// The lane that has last gained a shape in each place.
  private final SequencedMap<Place, Lane> gaining = new LinkedHashMap<>(16, 0.75f, true);

  KeyLanes(Drafts drafts) {
    this.drafts = drafts;
    this.steady = new SteadyKeys(drafts);
  }

  /// {@return the act of the first deed of a revision}
  ///
  /// @param rows as for [KeyShapes#of]
  Draft join(Deed deed, List<Edit> rows) throws IOException {
    Edit edit = deed.edit();
    long salt = deed.isNoise() ? 1 : 0;
    List<Habits.Habit<Trail>> habits = new ArrayList<>(2);
    Optional<Last> repeated = Optional.empty();
    if (rows.size() == 1 && !edit.isRemoval()) {
      Habits.Habit<Trail> key = keys.extend(edit.hash() + salt, edit.step());
      Optional<Draft> own =
          key.hasRecurred(SteadyKeys.TIMES) ? steady.join(deed, key.note.acts) : Optional.empty();
      if (own.isPresent()) {
        return own.get();
      }
      habits.add(key);
      repeated = findNear(key, deed);
    }
    if (repeated.isEmpty() && habits.stream().noneMatch(key -> key.hasRecurred(KEY_TIMES))) {
      habits.add(shapes.extend(KeyShapes.of(rows) + salt, edit.step()));
      repeated = findNear(habits.getLast(), deed);
    }
    Lane lane =
        repeated.isPresent()
            ? goOn(repeated.get().lane(), repeated.get().stamp(), deed)
            : gain(deed, habits.stream().anyMatch(KeyLanes::isRoutine));
    habits.forEach(habit -> habit.note.add(lane, deed.stamp()));
    return drafts.find(lane.act).orElseThrow();
  }

  private static boolean isRoutine(Habits.Habit<Trail> habit) {
    return habit.hasBeat(ROUTINE_TIMES) || habit.hasRecurred(SteadyKeys.TIMES);
  }

  private Optional<Last> findNear(Habits.Habit<Trail> habit, Deed deed) {
    return Optional.ofNullable(habit.note.last)
        .filter(last -> deed.stamp().isWithin(Lanes.MAX_PAUSE_MILLIS, last.stamp()))
        .filter(last -> isOpen(last.lane()));
  }

  private boolean isOpen(Lane lane) {
    return drafts.find(lane.act).filter(draft -> !draft.isOfSteadyKey).isPresent();
  }

  /// After a cut, each shape goes on by itself, so that readers who began at different bases agree.
  private Lane goOn(Lane lane, Deed.Stamp last, Deed deed) throws IOException {
    lane.writeCount++;
    return Lanes.isCut(lane.firstCut, last, deed.stamp())
        ? new Lane(drafts.begin(deed).name, lane.firstCut, lane.writeCount, lane.shape, lane.effect)
        : lane;
  }

  /// {@return the lane of a deed that repeats nothing}
  private Lane gain(Deed deed, boolean isRoutine) throws IOException {
    Deed.Stamp stamp = deed.stamp();
    Place place =
        new Place(
            Bursts.topFolder(deed.edit().step().key()), deed.effect(), deed.isNoise(), isRoutine);
    Optional<Lane> alike = find(place).filter(lane -> lane.isRecent(lane.shape, stamp));
    Optional<Lane> near =
        alike.or(() ->
            Stream.of(Act.Effect.values())
                .flatMap(effect -> find(place.of(effect)).stream())
                .filter(lane -> lane.isRecent(lane.effect, stamp))
                .findFirst());
    Gain first = new Gain(stamp, 0);
    Lane lane =
        near.isPresent()
            ? goOn(near.get(), near.get().shape.stamp(), deed)
            : new Lane(drafts.begin(deed).name, Lanes.cut(stamp), 0, first, first);
    lane.shape = new Gain(stamp, lane.writeCount);
    if (alike.isEmpty()) {
      lane.effect = lane.shape;
    }
    gaining.put(place, lane);
    if (gaining.size() > Lanes.MAX_LANES) {
      gaining.pollFirstEntry();
    }
    return lane;
  }

  private Optional<Lane> find(Place place) {
    return Optional.ofNullable(gaining.get(place)).filter(this::isOpen);
  }

  /// No act goes on across a gap or a restore.
  void clear() {
    steady.clear();
    keys.clear();
    shapes.clear();
    gaining.clear();
  }
}
