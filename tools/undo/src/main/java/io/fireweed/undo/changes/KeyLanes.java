package io.fireweed.undo.changes;

import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the act of a write of plain keys, so that a steady writer absorbs nobody else's work.
///
/// The first rule that fits decides. A pause is one of more than [Lanes#MAX_PAUSE_MILLIS].
///
/// | the write | its act |
/// |---|---|
/// | puts one of the [SteadyKeys] | that of the key |
/// | repeats a key or a [shape][KeyShapes] without a pause | that of the earlier write |
/// | has a new shape | one that has gained a shape since the last pause, and has it in its scope |
/// | is in no scope | one in its top folder whose scope has widened since the last pause |
///
/// The scope of an act is the folder of its keys, and the kinds of its writes, such as the deletion
/// of one key. So an act of a few writes stays together, and so does a script, but an act that only
/// repeats itself is closed to others. A write whose key or shape has kept recurring is routine,
/// and does not begin to share an act with one that is not.
final class KeyLanes {
  /// So many times at even intervals make a routine.
  private static final int ROUTINE_TIMES = 5;

  /// Keys that have recurred so often have shapes of their own, apart from their neighbours.
  private static final int KEY_TIMES = 3;

  /// Where no agent has watched, so many repetitions in an act stand for a pause.
  private static final int MAX_REPETITIONS = 4;

  private static final int MAX_LANES_A_PLACE = 8;

  /// Noise has lanes of its own, so that showing it renames no other act.
  private record Place(Bytes topFolder, boolean isNoise, boolean isRoutine) {}

  private record Kind(Act.Effect effect, boolean isTransaction) {}

  /// When a lane last gained something new.
  ///
  /// @param writeCount how many writes it had by then
  private record Gain(Deed.Stamp stamp, long writeCount) {}

  private static final class Lane {
    final long act;

    /// The number of the five minutes in which its writes began without a pause.
    final long firstCut;

    /// Its scope: the kinds of its writes, and the folder that has their keys.
    final Set<Kind> kinds = new HashSet<>();

    Bytes folder;

    long writeCount;
    Gain shape;
    Gain scope;

    Lane(long act, Deed.Stamp first, Bytes folder) {
      this.act = act;
      this.firstCut = Lanes.cut(first);
      this.folder = folder;
      this.shape = new Gain(first, 0);
      this.scope = shape;
    }

    /// Goes on with another act.
    Lane(long act, Lane before) {
      this.act = act;
      this.firstCut = before.firstCut;
      this.kinds.addAll(before.kinds);
      this.folder = before.folder;
      this.writeCount = before.writeCount;
      this.shape = before.shape;
      this.scope = before.scope;
    }

    void widen(Kind kind, Bytes other) {
      Bytes shared = Cover.common(folder, other);
      folder = shared.slice(0, Bursts.directoryLength(shared));
      kinds.add(kind);
      scope = shape;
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

  /// The lanes that have lately gained a shape in each place.
  private final SequencedMap<Place, List<Lane>> gaining = new LinkedHashMap<>(16, 0.75f, true);

  KeyLanes(Drafts drafts) {
    this.drafts = drafts;
    this.steady = new SteadyKeys(drafts);
  }

  /// {@return the act of the first deed of a revision}
  ///
  /// @param rows as for [KeyShapes#of]
  /// @param barred the acts that it must not join
  Draft join(Deed deed, List<Edit> rows, Set<Long> barred) throws IOException {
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
      salt += key.hasRecurred(KEY_TIMES) ? 2 : 0;
    }
    Optional<Draft> cut = Optional.empty();
    if (repeated.isEmpty()) {
      Habits.Habit<Trail> shape = shapes.extend(KeyShapes.of(rows) + salt, edit.step());
      repeated = findNear(shape, deed).filter(last -> !barred.contains(last.lane().act));
      cut =
          findCut(shape, deed)
              .filter(act -> habits.stream().noneMatch(key -> key.note.acts.contains(act.name)));
      habits.add(shape);
    }
    Lane lane =
        repeated.isPresent()
            ? goOn(repeated.get().lane(), repeated.get().stamp(), deed)
            : gain(deed, rows.size() > 1, habits.stream().anyMatch(KeyLanes::isRoutine), barred);
    habits.forEach(habit -> habit.note.add(lane, deed.stamp()));
    Draft draft = drafts.find(lane.act).orElseThrow();
    if (repeated.isEmpty() && cut.isPresent()) {
      draft.script = cut.get().script;
    }
    return draft;
  }

  /// {@return the act of a script that a deed may continue, although a backup lies between them}
  private Optional<Draft> findCut(Habits.Habit<Trail> shape, Deed deed) {
    Step step = deed.edit().step();
    return Optional.ofNullable(shape.note.last)
        .filter(last ->
            !step.seen().isExact()
                && last.lane().writeCount >= MAX_REPETITIONS
                && step.earliestMillis() - last.stamp().seen().byMillis() <= Lanes.MAX_PAUSE_MILLIS
                && step.revision() - last.stamp().revision() <= Deed.Stamp.MAX_PAUSE_REVISIONS)
        .flatMap(last -> drafts.find(last.lane().act));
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
        ? new Lane(drafts.begin(deed).name, lane)
        : lane;
  }

  /// {@return the lane of a deed that repeats nothing}
  private Lane gain(Deed deed, boolean isTransaction, boolean isRoutine, Set<Long> barred)
      throws IOException {
    Deed.Stamp stamp = deed.stamp();
    Bytes key = deed.edit().step().key();
    Bytes folder = key.slice(0, Bursts.directoryLength(key));
    Kind kind = new Kind(deed.effect(), isTransaction);
    List<Lane> recent =
        gaining.computeIfAbsent(
            new Place(Bursts.topFolder(key), deed.isNoise(), isRoutine), _ -> new ArrayList<>());
    recent.removeIf(lane -> !isOpen(lane) || !lane.isRecent(lane.shape, stamp));
    List<Lane> allowed = recent.stream().filter(lane -> !barred.contains(lane.act)).toList();
    Optional<Lane> alike =
        allowed.stream()
            .filter(lane -> lane.kinds.contains(kind) && folder.startsWith(lane.folder))
            .max(Comparator.comparingInt(lane -> lane.folder.length()));
    Optional<Lane> near =
        alike.or(
            () -> allowed.stream().filter(lane -> lane.isRecent(lane.scope, stamp)).findFirst());
    near.ifPresent(recent::remove);
    Lane lane =
        near.isPresent()
            ? goOn(near.get(), near.get().shape.stamp(), deed)
            : new Lane(drafts.begin(deed).name, stamp, folder);
    lane.shape = new Gain(stamp, lane.writeCount);
    if (alike.isEmpty()) {
      lane.widen(kind, folder);
    }
    recent.add(lane);
    if (recent.size() > MAX_LANES_A_PLACE) {
      recent.removeFirst();
    }
    if (gaining.size() > Lanes.MAX_LANES) {
      gaining.pollFirstEntry();
    }
    return lane;
  }

  /// No act goes on across a gap or a restore.
  void clear() {
    steady.clear();
    keys.clear();
    shapes.clear();
    gaining.clear();
  }
}
