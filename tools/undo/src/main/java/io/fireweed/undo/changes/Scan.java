package io.fireweed.undo.changes;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.LaterLeases;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.undo.changes.Deletion.Beginning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One reading of a timeline, which leaves what is to be shown in a spool.
final class Scan implements RowListener, AutoCloseable {
  /// How much came before the period.
  enum Lead {
    /// Nothing: so it gives up at the first deletion, or at the first write if acts are wanted.
    NONE,
    /// A base, and there is an earlier one: so it gives up at what may have begun before.
    SOME,
    ALL
  }

  private final ChangeFilter filter;
  private final long after;
  private final Lead lead;
  private final ChangeSpool spool;
  private final LeaseEnds leaseEnds;
  private final Grouping grouping;
  private final Optional<WriteLog> log;
  private final Attribution attribution;
  private final LongTable states;
  private final KeyValueView view = new KeyValueView();
  private final Origin where = new Origin("a row", 0);
  private final List<Gap> gaps = new ArrayList<>();
  private final Activity activity = new Activity();
  private final SeenRoots roots = new SeenRoots();
  private long revision;
  private long savedRevision = Long.MAX_VALUE;
  private long putCount;
  private long hiddenCount;
  private boolean needsEarlierRows;

  /// The last revision before the last gap; 0 if there was none.
  private long beforeGap;

  /// @param after the last revision before the period
  Scan(Question question, long after, Lead lead, ChangeSpool spool, Scratch scratch)
      throws IOException {
    this.filter = question.filter();
    this.after = after;
    this.lead = lead;
    this.spool = spool;
    this.needsEarlierRows = question.wantsWrites();
    this.states = new LongTable(scratch.fresh("states"), KeyState.LONGS);
    this.leaseEnds = new LeaseEnds(scratch);
    this.grouping = new Grouping(filter, spool, leaseEnds, scratch);
    this.log =
        question.wantsWrites()
            ? Optional.of(new WriteLog(scratch, after, question.only(), spool))
            : Optional.empty();
    this.attribution = new Attribution(question, spool, leaseEnds, log, scratch);
  }

  @Override
  public void row(Row row, WriteTime seen) throws IOException {
    take(row, seen, /* isKept= */ false);
  }

  @Override
  public void kept(Row row, WriteTime seen) throws IOException {
    take(row, seen, /* isKept= */ true);
  }

  @Override
  public void leases(LaterLeases leases) throws IOException {
    leaseEnds.know(leases);
  }

  @Override
  public void allKeysFollow(long baseRevision, long compactRevision) {
    attribution.beginWithBase(baseRevision);
  }

  private void take(Row row, WriteTime seen, boolean isKept) throws IOException {
    if (row.main() != revision) {
      settle();
      revision = row.main();
    }
    MemorySegment encoded = row.value();
    view.require(encoded, 0, encoded.byteSize(), where);
    Bytes key = Bytes.of(view.key());
    Optional<ObjectKey> object =
        row.isTombstone() ? roots.find(key) : roots.learn(key, view.value());
    boolean isSelected = filter.selects(key, object);
    boolean isWanted = isSelected && !isKept && revision > after && revision <= savedRevision;
    putCount += row.isTombstone() ? 0 : 1;
    boolean isHidden = filter.hides(key, object);
    if (isWanted && !(isHidden && row.isTombstone())) {
      activity.count(row.isTombstone() ? Activity.Kind.DELETE : Activity.Kind.WRITE, seen);
    }
    if (isHidden) {
      hiddenCount += isWanted && (row.isTombstone() || showsPuts() || showsActs()) ? 1 : 0;
      return;
    }
    long hash = LongTable.hash(key);
    Step step =
        new Step(revision, seen, key, object, KeyState.of(states.get(hash)), isSelected, isWanted);
    needsEarlierRows |= isWanted && showsActs();
    Edit edit = row.isTombstone() ? delete(step, hash, isKept) : put(step, hash, isKept);
    KeyState next = edit.state();
    if (lead != Lead.NONE && (showsActs() || object.isPresent())) {
      if (isKept) {
        attribution.learn(edit);
      } else {
        attribution.take(edit);
      }
    }
    // Of a plain key without a lease, only a write that a burst could have preceded is of interest.
    if (row.isTombstone() || (isKept && object.isEmpty() && next.lease() == 0)) {
      states.remove(hash);
    } else {
      states.put(hash, next.toLongs());
    }
  }

  private Edit delete(Step step, long hash, boolean isKept) throws IOException {
    needsEarlierRows |= step.isWanted();
    Edit.Cause cause = grouping.cause(step);
    if (!isKept || step.state().isTerminating()) {
      grouping.delete(step);
    }
    KeyValue row = KeyValue.tombstone(step.key());
    return new Edit(step, hash, Edit.Type.DELETE, row, step.state(), cause, /* isRevived= */ false);
  }

  private Edit put(Step step, long hash, boolean isKept) throws IOException {
    // A listing of single writes spares the value of a plain key its copy.
    Bytes value = showsActs() || step.object().isPresent() ? Bytes.of(view.value()) : Bytes.EMPTY;
    KeyValue row =
        new KeyValue(
            step.key(),
            view.createRevision(),
            view.modRevision(),
            view.version(),
            value,
            view.lease());
    Optional<Metadata> metadata = step.object().flatMap(_ -> Metadata.find(value));
    KeyState last = step.state();
    KeyState next = KeyState.of(row, metadata, step.object());
    if (next.lease() != 0) {
      leaseEnds.attach(next.lease(), step.seen());
    }
    boolean isTerminating = metadata.filter(Metadata::isTerminating).isPresent();
    boolean goesOn = isTerminating && last.isTerminating() && last.uid() == next.uid();
    if (last.isTerminating() && !goesOn) {
      grouping.spare(step);
    }
    if (!isTerminating) {
      boolean isRevived =
          last.uid() == next.uid()
              ? last.isTerminating()
              : next.uid() != 0 && grouping.revive(next.uid());
      if (last.version() == 0 || last.isTerminating() || last.uid() != next.uid()) {
        grouping.reappear(step.with(next));
      }
      if (step.isWanted() && showsPuts()) {
        spool.add(
            new Change.Put(
                revision,
                step.seen(),
                step.key(),
                next.version(),
                next.lease(),
                view.valueLength()));
      }
      return new Edit(step, hash, Edit.Type.PUT, row, next, Edit.Cause.NONE, isRevived);
    }
    needsEarlierRows |= step.isWanted();
    KeyState marked = next.writtenAt(last.written());
    if (goesOn) {
      grouping.touch(step);
      KeyState same = marked.terminatingAs(last);
      return new Edit(
          step, hash, Edit.Type.TOUCH, row, same, Edit.Cause.NONE, /* isRevived= */ false);
    }
    Step marking = step.with(marked);
    boolean isFirst = !isKept && next.version() == last.version() + 1;
    Edit.Cause cause = grouping.cause(marking);
    Group group =
        isFirst
            ? grouping.mark(marking, revision - 1, Beginning.SEEN)
            : beforeGap > 0
                ? grouping.mark(marking, beforeGap, Beginning.IN_GAP)
                : grouping.mark(marking, revision - 1, Beginning.UNKNOWN);
    return new Edit(
        step,
        hash,
        Edit.Type.MARK,
        row,
        marked.terminatingIn(group),
        cause,
        /* isRevived= */ false);
  }

  private boolean showsPuts() {
    return filter.events().hasPuts();
  }

  private boolean showsActs() {
    return filter.events().hasActs();
  }

  private void settle() throws IOException {
    attribution.settle(grouping.settle(putCount));
    putCount = 0;
  }

  private void interrupt() {
    grouping.interrupt();
    attribution.interrupt();
  }

  @Override
  public void gap(Gap gap) throws IOException {
    settle();
    attribution.ends().hear(gap);
    interrupt();
    beforeGap = gap.span().first() - 1;
    if (gap.span().last() > after) {
      gaps.add(gap);
      spool.add(new Change.Missing(gap));
    }
  }

  @Override
  public void restored(Restoration restoration) throws IOException {
    settle();
    interrupt();
    spool.add(new Change.Restored(restoration));
  }

  @Override
  public boolean wantsMore() {
    return switch (lead) {
      case NONE -> !needsEarlierRows;
      case SOME -> !grouping.lacksBeginning() && !attribution.lacksBeginning();
      case ALL -> true;
    };
  }

  /// Hears the rows after the end of the backups, as if they had followed the act that is asked for
  /// without a pause.
  ///
  /// @return whether they may belong to that act
  boolean goesOnIn(UnsavedRows unsaved, Timeline timeline) throws IOException {
    settle();
    ActEnds ends = attribution.ends();
    if (!wantsMore() || !ends.mayGoOn(timeline.upTo() + 1, timeline.reached())) {
      return false;
    }
    savedRevision = timeline.upTo();
    attribution.endSavedRows();
    WriteTime seen = ends.lastSeen();
    boolean isRead =
        unsaved.read(
            savedRevision,
            row -> {
              try {
                row(row, seen);
              } catch (IOException failure) {
                throw new UncheckedIOException(failure);
              }
              return !ends.hasGrown();
            });
    settle();
    return !isRead || ends.hasGrown();
  }

  /// {@return what is known of the ends of the act that is asked for}
  ActEnds ends() {
    return attribution.ends();
  }

  /// Ends the reading. {@return whether the spool is right, or more must come before the period}
  boolean finish() throws IOException {
    settle();
    grouping.finish();
    attribution.finish();
    return wantsMore();
  }

  /// {@return those within the period}
  List<Gap> gaps() {
    return List.copyOf(gaps);
  }

  SeenRoots roots() {
    return roots;
  }

  Activity activity() {
    return activity;
  }

  long hiddenCount() {
    // Where single puts are listed, those of leased keys are among them.
    return hiddenCount + grouping.hiddenCount() + (showsPuts() ? 0 : attribution.noiseCount());
  }

  long routineCount() {
    return attribution.routineCount();
  }

  Optional<WriteLog> log() {
    return log;
  }

  @Override
  public void close() throws IOException {
    try (WriteLog _ = log.orElse(null);
        attribution;
        grouping;
        leaseEnds) {
      states.close();
    }
  }
}
