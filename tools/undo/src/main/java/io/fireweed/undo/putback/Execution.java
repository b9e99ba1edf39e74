package io.fireweed.undo.putback;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.kubernetes.meta.Ownership;
import io.fireweed.kubernetes.revival.Manner;
import io.fireweed.kubernetes.revival.Volumes;
import io.fireweed.kubernetes.revival.Workloads;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Runs a plan: removes the gates that are in the way, writes stage by stage, gives orphans their
/// owners back, wakes the controllers, writes the pods that had to wait, and reads everything.
final class Execution {
  private static final int MAX_ATTACH_ATTEMPTS = 20;

  private final PlanFile plan;
  private final LivingKeys living;
  private final Transactions transactions;
  private final OngoingDeletion deletion;
  private final Pace pace;
  private final Tally tally;
  private final long total;

  /// By their place in the plan.
  private final BitSet unwritten = new BitSet();

  private final Set<String> unwrittenUids = new HashSet<>();

  private int doneCount;
  private int stage;
  private long stageCount;
  private boolean isCheckedForGates;

  Execution(
      PlanFile plan,
      long total,
      LivingKeys living,
      Transactions transactions,
      Pace pace,
      Tally tally) {
    this.plan = plan;
    this.total = total;
    this.living = living;
    this.transactions = transactions;
    this.deletion = new OngoingDeletion(living);
    this.pace = pace;
    this.tally = tally;
  }

  void run() {
    batches(this::remove)
        .finish(
            plan.wishes(PlanFile.Order.FORWARDS),
            wish -> wish.isWritten(Manner.GATE) && wish.seenRevision() > 0);
    awaitRemovals();
    batches(
            workloads -> {
              Map<Bytes, Verdict> _ = paced(deletion.removalsOfStuck(workloads));
            })
        .finish(
            plan.wishes(PlanFile.Order.FORWARDS),
            wish ->
                wish.isWritten(Manner.RESCUED)
                    && wish.findObject().filter(Workloads::mayBeStuck).isPresent());
    awaitRemovals();
    batches(this::write)
        .finish(
            plan.wishes(PlanFile.Order.FORWARDS), wish -> !wish.isWritten(Manner.AFTER_SHUTDOWN));
    if (tally.count(Verdict.HELD_BACK) == 0) {
      batches(this::attach)
          .finish(plan.wishes(PlanFile.Order.BACKWARDS), wish -> wish.isWritten(Manner.ORPHANED));
    }
    if (stage != 0 && stageCount > 0) {
      Pace.pause(pace.afterLastStage(stageCount));
    }
    if (isCheckedForGates && !isHeldBack()) {
      forEachWritten(this::wake);
    }
    batches(this::writeAfterShutdown)
        .finish(
            plan.wishes(PlanFile.Order.FORWARDS), wish -> wish.isWritten(Manner.AFTER_SHUTDOWN));
    readBack();
  }

  private void awaitRemovals() {
    if (stageCount > 0) {
      Pace.pause(pace.afterRemoval());
      stageCount = 0;
    }
  }

  private Batches batches(Consumer<List<Wish>> sink) {
    long rate = pace.keysPerSecond();
    return new Batches(rate == 0 ? Batches.MAX_KEYS : (int) Math.min(rate, Batches.MAX_KEYS), sink);
  }

  /// One that has changed stays, and is found so when it is to be written.
  private void remove(List<Wish> gates) {
    Map<Bytes, Verdict> _ = transactions.write(deletion.removalsOfGates(gates));
    stageCount += gates.size();
  }

  private void write(List<Wish> wishes) {
    enter(wishes.getFirst().stage());
    if (!isCheckedForGates && wishes.stream().anyMatch(wish -> wish.isWritten(Manner.GATE))) {
      isCheckedForGates = true;
      int gateStage = stage;
      forEachWritten(this::writeAgain);
      enter(gateStage);
    }
    writeUnless(deletion.catchUp(wishes), wish -> isHeldBack() || lacksItsClaim(wish));
  }

  /// A namespace or CRD stays absent if something before it has changed, and so does all after it.
  private boolean isHeldBack() {
    return isCheckedForGates && tally.count(Verdict.CHANGED) > 0;
  }

  private boolean lacksItsClaim(Wish volume) {
    return !unwrittenUids.isEmpty()
        && volume
            .findObject()
            .flatMap(name -> Volumes.findVitalClaim(name, volume.value()))
            .filter(unwrittenUids::contains)
            .isPresent();
  }

  /// Controllers have failed while the namespace was absent. A new revision of the same value makes
  /// them try again at once.
  private void wake(List<Wish> wishes, Map<Bytes, KeyValue> rows) {
    Map<Bytes, Verdict> _ =
        paced(
            wishes.stream()
                .filter(wish -> wish.findObject().filter(Workloads::needsWaking).isPresent())
                .flatMap(wish -> Stream.ofNullable(rows.get(wish.key())))
                .map(row ->
                    Wish.plain(
                        row.key(),
                        Optional.of(Wish.Content.of(row)),
                        new Wish.Condition.Seen(row.modRevision())))
                .toList());
  }

  private void writeAfterShutdown(List<Wish> pods) {
    if (isHeldBack()) {
      writeUnless(pods, _ -> true);
      return;
    }
    Set<Bytes> stopping = deletion.awaitShutdown(pods, pace.beyondGracePeriod(), tally.progress());
    // A kubelet forgets a pod a few seconds after it is gone.
    Pace.pause(pace.afterRemoval());
    writeUnless(pods, pod -> stopping.contains(pod.key()));
  }

  private void writeUnless(List<Wish> wishes, Predicate<Wish> mustWait) {
    Map<Bytes, Verdict> missed = new HashMap<>();
    wishes.stream().filter(mustWait).forEach(wish -> missed.put(wish.key(), Verdict.HELD_BACK));
    missed.putAll(
        paced(
            wishes.stream()
                .filter(wish -> !missed.containsKey(wish.key()))
                .map(Execution::asWritten)
                .toList()));
    for (Wish wish : wishes) {
      Verdict verdict = missed.get(wish.key());
      if (verdict != null) {
        unwritten.set(doneCount);
        Metadata.find(wish.value()).ifPresent(metadata -> unwrittenUids.add(metadata.uid()));
        tally.add(wish.key(), verdict, "");
      }
      doneCount++;
    }
    tally.progress().update("writing", Math.min(doneCount, total), total, Progress.Unit.ITEMS);
  }

  /// A controller that lags may have taken an object for an orphan. What goes a second time, such
  /// as a finished Job, would have gone anyway.
  private void writeAgain(List<Wish> wishes, Map<Bytes, KeyValue> rows) {
    List<Wish> gone =
        wishes.stream()
            .filter(wish ->
                wish.stage() != 0 && wish.target().isPresent() && !rows.containsKey(wish.key()))
            .toList();
    if (!gone.isEmpty()) {
      enter(gone.getFirst().stage());
      Map<Bytes, Verdict> _ = paced(gone.stream().map(wish -> asWritten(wish.seenAt(0))).toList());
    }
  }

  private static Wish asWritten(Wish wish) {
    return switch (wish.target().isEmpty() ? Manner.PLAIN : wish.manner()) {
      case PLAIN, RESCUED -> wish;
      case GATE, AFTER_SHUTDOWN -> wish.seenAt(0);
      case ORPHANED ->
          Wish.plain(
              wish.key(),
              wish.target()
                  .map(target ->
                      new Wish.Content(Ownership.without(target.value()), target.lease())),
              wish.condition());
    };
  }

  /// Owners come before their dependants, and controllers adopt most of them by themselves.
  private void attach(List<Wish> orphans) {
    enter(-1 - orphans.getFirst().stage());
    List<Wish> open = orphans.stream().filter(this::hasItsOwners).toList();
    for (int attempt = 0; attempt < MAX_ATTACH_ATTEMPTS && !open.isEmpty(); attempt++) {
      Map<Bytes, KeyValue> rows = living.rowsOf(open);
      Map<Bytes, Verdict> missed =
          paced(
              open.stream()
                  .flatMap(wish ->
                      Stream.ofNullable(rows.get(wish.key()))
                          .flatMap(row -> findAttachment(wish, row).stream()))
                  .toList());
      open = open.stream().filter(wish -> missed.containsKey(wish.key())).toList();
    }
  }

  /// With the name of an owner that is not there, it would be collected.
  private boolean hasItsOwners(Wish orphan) {
    return Metadata.find(orphan.value())
        .filter(metadata -> !unwrittenUids.contains(metadata.uid()))
        .filter(metadata ->
            metadata.owners().stream().map(Metadata.Owner::uid).noneMatch(unwrittenUids::contains))
        .isPresent();
  }

  private static Optional<Wish> findAttachment(Wish wish, KeyValue row) {
    return Ownership.findRestored(row.value(), wish.value())
        .map(value ->
            Wish.plain(
                wish.key(),
                Optional.of(new Wish.Content(value, row.lease())),
                new Wish.Condition.Seen(row.modRevision())));
  }

  private Map<Bytes, Verdict> paced(List<Wish> wishes) {
    long began = System.nanoTime();
    Map<Bytes, Verdict> missed = transactions.write(wishes);
    stageCount += wishes.size();
    Pace.pause(pace.of(wishes.size()).minusNanos(System.nanoTime() - began));
    return missed;
  }

  /// Stage 0 is of keys that no controller waits for.
  private void enter(int next) {
    if (next != stage) {
      if (stage != 0 && stageCount > 0) {
        Pace.pause(pace.afterStage(stageCount));
      }
      stage = next;
      stageCount = 0;
    }
  }

  private void readBack() {
    AtomicLong count = new AtomicLong();
    forEachWritten((wishes, rows) -> {
      wishes.forEach(wish ->
          tally.add(wish.key(), judge(wish, Optional.ofNullable(rows.get(wish.key()))), ""));
      tally
          .progress()
          .update(
              "reading back",
              Math.min(count.addAndGet(wishes.size()), total),
              total,
              Progress.Unit.ITEMS);
    });
  }

  /// Hands over what has been written so far, with the living rows by key.
  private void forEachWritten(BiConsumer<List<Wish>, Map<Bytes, KeyValue>> each) {
    AtomicInteger place = new AtomicInteger(-1);
    new Batches(wishes -> each.accept(wishes, living.rowsOf(wishes)))
        .finish(
            plan.wishes(PlanFile.Order.FORWARDS),
            _ -> place.incrementAndGet() < doneCount && !unwritten.get(place.get()));
  }

  private static Verdict judge(Wish wish, Optional<KeyValue> row) {
    if (wish.isMetBy(row)) {
      boolean isUntouched = row.filter(now -> now.modRevision() == wish.seenRevision()).isPresent();
      return isUntouched ? Verdict.SAME : Verdict.WRITTEN;
    }
    if (wish.target().isEmpty()) {
      return Verdict.CHANGED_SINCE;
    }
    boolean isObject = wish.findObject().isPresent() && Metadata.find(wish.value()).isPresent();
    boolean isThere =
        row.map(KeyValue::value)
            .filter(now ->
                !isObject
                    || (Metadata.isOneObject(now, wish.value())
                        && !Metadata.find(now).orElseThrow().isTerminating()))
            .isPresent();
    return isThere ? Verdict.CHANGED_SINCE : Verdict.GONE_AGAIN;
  }
}
