package io.fireweed.undo.changes;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.LaterLeases;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.undo.changes.Deletion.Beginning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One reading of a timeline, which leaves what is to be shown in a spool.
final class Scan implements RowListener, AutoCloseable {
  /// How much came before the period.
  enum Lead {
    /// Nothing: so it gives up at the first deletion.
    NONE,
    /// A base, and there is an earlier one: so it gives up at a deletion that began before.
    SOME,
    ALL
  }

  private final ChangeFilter filter;
  private final long after;
  private final Lead lead;
  private final ChangeSpool spool;
  private final LeaseEnds leaseEnds;
  private final Grouping grouping;
  private final LongTable states;
  private final KeyValueView view = new KeyValueView();
  private final Origin where = new Origin("a row", 0);
  private final List<Gap> gaps = new ArrayList<>();
  private final Activity activity = new Activity();
  private final SeenRoots roots = new SeenRoots();
  private long revision;
  private long putCount;
  private long hiddenCount;
  private boolean hasMetDeletion;

  /// The last revision before the last gap; 0 if there was none.
  private long beforeGap;

  /// @param after the last revision before the period
  Scan(ChangeFilter filter, long after, Lead lead, ChangeSpool spool, Scratch scratch)
      throws IOException {
    this.filter = filter;
    this.after = after;
    this.lead = lead;
    this.spool = spool;
    this.states = new LongTable(scratch.fresh("states"), KeyState.LONGS);
    this.leaseEnds = new LeaseEnds(scratch);
    this.grouping = new Grouping(filter, spool, leaseEnds, scratch);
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
    boolean isWanted = isSelected && !isKept && revision > after;
    putCount += row.isTombstone() ? 0 : 1;
    boolean isHidden = object.filter(filter::hides).isPresent();
    if (isWanted && !(isHidden && row.isTombstone())) {
      activity.count(row.isTombstone() ? Activity.Kind.DELETE : Activity.Kind.WRITE, seen);
    }
    if (isHidden) {
      hiddenCount += isWanted && (row.isTombstone() || showsPuts()) ? 1 : 0;
      return;
    }
    long hash = LongTable.hash(key);
    Step step =
        new Step(revision, seen, key, object, KeyState.of(states.get(hash)), isSelected, isWanted);
    KeyState next = row.isTombstone() ? delete(step, isKept) : put(step, isKept);
    // Of a plain key without a lease, only a write that a burst could have preceded is of interest.
    if (row.isTombstone() || (isKept && object.isEmpty() && next.lease() == 0)) {
      states.remove(hash);
    } else {
      states.put(hash, next.toLongs());
    }
  }

  private KeyState delete(Step step, boolean isKept) throws IOException {
    hasMetDeletion |= step.isWanted();
    if (!isKept || step.state().isTerminating()) {
      grouping.delete(step);
    }
    return KeyState.NONE;
  }

  private KeyState put(Step step, boolean isKept) throws IOException {
    Optional<Metadata> metadata = step.object().flatMap(_ -> Metadata.find(Bytes.of(view.value())));
    KeyState last = step.state();
    KeyState next = KeyState.of(view, metadata, step.object());
    if (next.lease() != 0) {
      leaseEnds.attach(next.lease(), step.seen());
    }
    boolean isTerminating = metadata.filter(Metadata::isTerminating).isPresent();
    boolean goesOn = isTerminating && last.isTerminating() && last.uid() == next.uid();
    if (last.isTerminating() && !goesOn) {
      grouping.spare(step);
    }
    if (!isTerminating) {
      if (next.uid() != 0 && last.uid() != next.uid()) {
        grouping.revive(next.uid());
      }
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
      return next;
    }
    hasMetDeletion |= step.isWanted();
    KeyState marked = next.writtenAt(last.written());
    if (goesOn) {
      grouping.touch(step);
      return marked.terminatingAs(last);
    }
    Step marking = step.with(marked);
    boolean isFirst = !isKept && next.version() == last.version() + 1;
    return marked.terminatingIn(
        isFirst
            ? grouping.mark(marking, revision - 1, Beginning.SEEN)
            : beforeGap > 0
                ? grouping.mark(marking, beforeGap, Beginning.IN_GAP)
                : grouping.mark(marking, revision - 1, Beginning.UNKNOWN));
  }

  private boolean showsPuts() {
    return filter.events() == ChangeFilter.Events.PUTS_AND_DELETIONS;
  }

  private void settle() throws IOException {
    grouping.settle(putCount);
    putCount = 0;
  }

  @Override
  public void gap(Gap gap) throws IOException {
    settle();
    grouping.interrupt();
    beforeGap = gap.span().first() - 1;
    if (gap.span().last() > after) {
      gaps.add(gap);
      spool.add(new Change.Missing(gap));
    }
  }

  @Override
  public void restored(Restoration restoration) throws IOException {
    settle();
    grouping.interrupt();
    spool.add(new Change.Restored(restoration));
  }

  @Override
  public boolean wantsMore() {
    return switch (lead) {
      case NONE -> !hasMetDeletion;
      case SOME -> !grouping.lacksBeginning();
      case ALL -> true;
    };
  }

  /// Ends the reading. {@return whether the spool is right, or more must come before the period}
  boolean finish() throws IOException {
    settle();
    grouping.finish();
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
    return hiddenCount + grouping.hiddenCount();
  }

  @Override
  public void close() {
    try (grouping;
        leaseEnds) {
      states.close();
    }
  }
}
