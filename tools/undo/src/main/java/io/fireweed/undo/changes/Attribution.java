package io.fireweed.undo.changes;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.kubernetes.key.HelmRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides to which [Act] each write belongs, if to any.
///
/// An object that went because the [Grouping] has a cause for it follows that cause. Of the other
/// rows, [ObjectDeeds] and [KeyDeeds] keep those that somebody made. The first such row of a
/// revision joins one of the [HelmRuns], [Lanes] or [KeyLanes], and the rest of the revision
/// follows it.
///
/// Invariant: which rows an act has depends neither on the filter nor on the period, except for
/// [SteadyKeys].
final class Attribution implements AutoCloseable {
  private static final int ACT = 0;
  private static final int DETAIL = 1;

  private final ChangeFilter filter;
  private final ChangeSpool spool;
  private final LeaseEnds leases;
  private final Optional<WriteLog> log;
  private final KeyDeeds keys;
  private final ObjectDeeds objects;
  private final Drafts drafts;
  private final Lanes lanes;
  private final KeyLanes keyLanes;
  private final HelmRuns helm;
  private final ActEnds ends;

  /// By key, the last act that has put it, and its effect as a [#code].
  private final LongTable writers;

  /// By the uid of each object that an act has marked or deleted: that act, and 1 if the object is
  /// its own.
  private final LongTable removers;

  /// The first rows of the current revision. They wait until they show its [shape][KeyShapes].
  private final List<Edit> rows = new ArrayList<>();

  /// The act of the current revision, and whether one of its rows there is to be shown.
  private @Nullable Draft current;

  private boolean isCurrentWanted;
  private boolean isCurrentAlone;

  /// Whether the rows come from the cluster, and only show whether an act goes on.
  private boolean isUnsaved;

  private long baseRevision;
  private long baseMillis;
  private boolean lacksBeginning;
  private long noiseCount;
  private long routineCount;

  Attribution(
      Question question,
      ChangeSpool spool,
      LeaseEnds leases,
      Optional<WriteLog> log,
      Scratch scratch)
      throws IOException {
    this.filter = question.filter();
    this.spool = spool;
    this.leases = leases;
    this.log = log;
    this.keys = new KeyDeeds(leases, question.secrets(), scratch);
    this.objects = new ObjectDeeds(question.secrets(), scratch);
    this.drafts = new Drafts(spool);
    this.lanes = new Lanes(drafts);
    this.keyLanes = new KeyLanes(drafts);
    this.helm = new HelmRuns(drafts, lanes);
    this.ends = new ActEnds(question.only().orElse(0), helm);
    this.writers = new LongTable(scratch.fresh("writers"), 2);
    this.removers = new LongTable(scratch.fresh("removers"), 2);
  }

  /// Takes the news that the reading begins with a base, whose rows lack their exact times.
  void beginWithBase(long revision) {
    baseRevision = revision;
  }

  /// Takes a row that survived a compaction. It belongs to no act.
  void learn(Edit edit) throws IOException {
    noteTime(edit.step());
    skip(edit);
  }

  void take(Edit edit) throws IOException {
    noteTime(edit.step());
    if (!areRowsWaiting()) {
      attribute(edit);
      return;
    }
    rows.add(edit);
    if (!areRowsWaiting()) {
      attributeRows();
    }
  }

  private boolean areRowsWaiting() {
    return rows.size() <= KeyShapes.MAX_ROWS;
  }

  private void attributeRows() throws IOException {
    for (Edit row : rows) {
      attribute(row);
    }
  }

  private boolean isTransaction() {
    return rows.size() > 1;
  }

  /// Ends a revision.
  ///
  /// @param isHiddenLeaseEnd whether its keys only went with their lease
  void settle(boolean isHiddenLeaseEnd) throws IOException {
    if (rows.size() == 1 && isHiddenLeaseEnd) {
      skip(rows.getFirst());
    } else if (areRowsWaiting()) {
      attributeRows();
    }
    Draft draft = current;
    if (draft != null && isCurrentWanted && !isHiddenLeaseEnd) {
      place(draft);
    }
    if (draft != null && isCurrentAlone) {
      drafts.retire(draft);
    }
    rows.clear();
    current = null;
    isCurrentWanted = false;
    isCurrentAlone = false;
  }

  private void noteTime(Step step) {
    ends.hear(step.seen());
    if (step.revision() <= baseRevision) {
      baseMillis = step.seen().byMillis();
    }
  }

  /// Remembers a row without asking whether it is a deed.
  private void skip(Edit edit) throws IOException {
    if (edit.step().object().isPresent()) {
      objects.learn(edit);
    } else {
      keys.learn(edit);
    }
    pass(edit);
  }

  /// Ends the work on a row.
  private void pass(Edit edit) throws IOException {
    if (edit.type() == Edit.Type.DELETE) {
      writers.remove(edit.hash());
    }
    if (log.isPresent()) {
      log.get().pass(edit);
    }
  }

  private void attribute(Edit edit) throws IOException {
    Step step = edit.step();
    if (edit.isRemoval() && step.object().isPresent() && followCause(edit)) {
      return;
    }
    Optional<Deed> deed =
        step.object().isPresent() ? objects.find(edit, isTransaction()) : keys.find(edit);
    if (deed.isEmpty()) {
      routineCount += step.isWanted() ? 1 : 0;
    } else if (deed.get().isNoise() && step.object().isEmpty() && filter.hidesEndedLeases()) {
      noiseCount += step.isWanted() ? 1 : 0;
    } else {
      add(deed.get());
    }
    pass(edit);
  }

  /// {@return whether an object went because of an earlier deletion}
  private boolean followCause(Edit edit) throws IOException {
    Step step = edit.step();
    boolean wasMarked = edit.type() == Edit.Type.DELETE && step.state().isTerminating();
    long[] own = wasMarked ? removers.get(edit.state().uid()) : new long[2];
    Optional<Draft> cause =
        drafts
            .find(own[ACT])
            .or(() -> findRemover(edit.cause().container()))
            .or(() -> findRemover(edit.cause().owner()));
    if (cause.isPresent()) {
      Draft draft = cause.get();
      if (own[ACT] == 0) {
        draft.addConsequence(step);
      }
      record(edit, draft, own[DETAIL] == 1 ? Write.Role.OWN : Write.Role.CONSEQUENCE);
      if (step.isWanted()) {
        place(draft);
      }
    } else if (wasMarked || edit.cause().owner() != 0) {
      routineCount += step.isWanted() ? 1 : 0;
    } else {
      // What goes with a namespace whose own deletion is not in the backups is shown by itself.
      return false;
    }
    skip(edit);
    return true;
  }

  private Optional<Draft> findRemover(long uid) {
    return uid == 0 ? Optional.empty() : drafts.find(removers.get(uid)[ACT]);
  }

  private void add(Deed deed) throws IOException {
    Edit edit = deed.edit();
    long[] last = writers.get(edit.hash());
    Draft draft = current == null ? choose(deed, last[ACT]) : current;
    current = draft;
    isCurrentWanted |= edit.step().isWanted();
    if (draft.helm.isEmpty() || edit.step().object().flatMap(HelmRecord::find).isEmpty()) {
      Optional<Act.Effect> earlier =
          last[ACT] == draft.name ? Optional.of(effect(last[DETAIL])) : Optional.empty();
      Act.Effect effect = draft.add(deed, earlier);
      if (!edit.isRemoval()) {
        writers.put(edit.hash(), draft.name, code(effect));
      }
    }
    ends.hear(deed, draft);
    record(edit, draft, Write.Role.OWN);
  }

  private static long code(Act.Effect putEffect) {
    return putEffect == Act.Effect.CREATED ? 1 : 0;
  }

  private static Act.Effect effect(long code) {
    return code == 1 ? Act.Effect.CREATED : Act.Effect.CHANGED;
  }

  private Draft choose(Deed deed, long lastAct) throws IOException {
    // Only the end of the revision shows whether this is the ordinary end of a lease.
    isCurrentAlone = deed.edit().isRemoval() && leases.mayHaveEnded(deed.edit().state().lease());
    if (isCurrentAlone) {
      return drafts.begin(deed);
    }
    if (deed.edit().step().object().isEmpty()) {
      return keyLanes.join(deed, rows, actsOfDeletedKeys(deed));
    }
    Optional<Draft> ofHelm = isTransaction() ? Optional.empty() : helm.join(deed);
    return ofHelm.isPresent() ? ofHelm.get() : lanes.join(deed, lastAct);
  }

  /// {@return the acts whose puts the revision deletes} Within such an act, the deletion could not
  /// be undone. Only a single key that goes within a moment passes for a temporary one.
  private Set<Long> actsOfDeletedKeys(Deed deed) {
    return !deed.edit().isRemoval() || (!isTransaction() && deed.edit().step().seen().isExact())
        ? Set.of()
        : rows.stream()
            .filter(Edit::isRemoval)
            .map(row -> writers.get(row.hash())[ACT])
            .collect(Collectors.toSet());
  }

  private void record(Edit edit, Draft draft, Write.Role role) throws IOException {
    draft.lastRevision = edit.step().revision();
    draft.lastSeen = edit.step().seen();
    if (edit.isRemoval() && edit.state().uid() != 0) {
      draft.hasRemovedObjects = true;
      removers.put(edit.state().uid(), draft.name, role == Write.Role.OWN ? 1 : 0);
    }
    ChangeFilter.Events events = filter.events();
    if (isFollowed(draft) && (edit.isRemoval() ? events.hasDeletions() : events.hasPuts())) {
      spool.name(edit.step().revision(), draft.name);
    }
    if (log.isPresent() && !isUnsaved) {
      log.get().add(edit, draft, role);
    }
  }

  /// A listing of single writes needs only the acts of Helm, to which it refers.
  private boolean isFollowed(Draft draft) {
    return filter.events().hasActs() || draft.helm.isPresent();
  }

  private void place(Draft draft) throws IOException {
    if (!draft.isPlaced && isFollowed(draft)) {
      draft.isPlaced = true;
      lacksBeginning |= mayHaveBegunEarlier(draft.name, draft.seen);
      if (filter.events().hasActs()) {
        spool.reserveAct(draft.name);
      }
    }
  }

  /// No rule of grouping looks further back than the longest pause of Helm.
  private boolean mayHaveBegunEarlier(long revision, WriteTime seen) {
    return revision <= baseRevision || seen.byMillis() - baseMillis < HelmRuns.MAX_PAUSE_MILLIS;
  }

  /// No act goes on across a gap or a restore.
  void interrupt() {
    lanes.clear();
    keyLanes.clear();
    helm.clear();
  }

  /// {@return what is known of the ends of the one act that is asked for}
  ActEnds ends() {
    return ends;
  }

  /// Takes the news that further rows are not in the backups.
  void endSavedRows() throws IOException {
    isUnsaved = true;
    Optional<Draft> act = ends.endSavedRows();
    if (act.isPresent()) {
      drafts.freeze(act.get());
    }
  }

  void finish() throws IOException {
    drafts.finish();
  }

  /// {@return whether an act that is shown may have begun before the first row that was heard}
  boolean lacksBeginning() {
    return lacksBeginning;
  }

  /// {@return how many selected writes of plain keys in the period are hidden as noise}
  long noiseCount() {
    return noiseCount;
  }

  /// {@return how many selected writes of the period are status, a controller's, or no change}
  long routineCount() {
    return routineCount;
  }

  @Override
  public void close() {
    try (keys;
        objects;
        writers) {
      removers.close();
    }
  }
}
