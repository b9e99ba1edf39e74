package io.fireweed.recovery.putback;

import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.Waiting;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.meta.Metadata;
import io.fireweed.kubernetes.meta.Ownership;
import io.fireweed.kubernetes.revival.Manner;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs a plan: removes the gates that are in the way, writes stage by stage, gives orphans their
/// owners back, and reads everything.
final class Execution {
  private static final int MAX_ATTACH_ATTEMPTS = 20;

  private final PlanFile plan;
  private final LivingKeys living;
  private final Transactions transactions;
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
    this.pace = pace;
    this.tally = tally;
  }

  void run() {
    batches(this::remove)
        .finish(
            plan.wishes(PlanFile.Order.FORWARDS),
            wish -> wish.isWritten(Manner.GATE) && wish.seenRevision() > 0);
    if (stageCount > 0) {
      pause(pace.afterRemoval());
      stageCount = 0;
    }
    batches(this::write).finish(plan.wishes(PlanFile.Order.FORWARDS), _ -> true);
    if (tally.count(Verdict.HELD_BACK) == 0) {
      batches(this::attach)
          .finish(plan.wishes(PlanFile.Order.BACKWARDS), wish -> wish.isWritten(Manner.ORPHANED));
    }
    if (stage != 0 && stageCount > 0) {
      pause(pace.afterLastStage(stageCount));
    }
    readBack();
  }

  private Batches batches(Consumer<List<Wish>> sink) {
    long rate = pace.keysPerSecond();
    return new Batches(
        rate == 0 ? LivingKeys.MAX_OPERATIONS : (int) Math.min(rate, LivingKeys.MAX_OPERATIONS),
        sink);
  }

  /// One that has changed stays, and is found so when it is to be written.
  private void remove(List<Wish> gates) {
    Map<Bytes, Verdict> _ =
        transactions.write(
            gates.stream()
                .map(gate -> Wish.plain(gate.key(), Optional.empty(), gate.condition()))
                .toList());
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
    boolean isHeldBack = isCheckedForGates && tally.count(Verdict.CHANGED) > 0;
    Map<Bytes, Verdict> missed =
        isHeldBack
            ? wishes.stream()
                .collect(Collectors.toMap(Wish::key, _ -> Verdict.HELD_BACK, (one, _) -> one))
            : paced(wishes.stream().map(Execution::asWritten).toList());
    for (Wish wish : wishes) {
      Verdict verdict = missed.get(wish.key());
      if (verdict != null) {
        unwritten.set(doneCount);
        Metadata.find(wish.value()).ifPresent(metadata -> unwrittenUids.add(metadata.uid()));
        tally.add(wish.key(), verdict, "");
      }
      doneCount++;
    }
    tally.progress().update("writing", doneCount, total, Progress.Unit.ITEMS);
  }

  /// A controller that lags may have taken an object for an orphan. What goes a second time, such
  /// as a finished Job, would have gone anyway.
  private void writeAgain(List<Wish> wishes, Map<Bytes, KeyValue> rows) {
    List<Wish> gone =
        wishes.stream()
            .filter(
                wish ->
                    wish.stage() != 0 && wish.target().isPresent() && !rows.containsKey(wish.key()))
            .toList();
    if (!gone.isEmpty()) {
      enter(gone.getFirst().stage());
      Map<Bytes, Verdict> _ = paced(gone.stream().map(wish -> asWritten(wish.seenAt(0))).toList());
    }
  }

  private static Wish asWritten(Wish wish) {
    return switch (wish.target().isEmpty() ? Manner.PLAIN : wish.manner()) {
      case PLAIN -> wish;
      case GATE -> wish.seenAt(0);
      case ORPHANED ->
          Wish.plain(
              wish.key(),
              wish.target()
                  .map(
                      target ->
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
                  .flatMap(
                      wish ->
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
        .filter(
            metadata ->
                metadata.owners().stream()
                    .map(Metadata.Owner::uid)
                    .noneMatch(unwrittenUids::contains))
        .isPresent();
  }

  private static Optional<Wish> findAttachment(Wish wish, KeyValue row) {
    return Ownership.findRestored(row.value(), wish.value())
        .map(
            value ->
                Wish.plain(
                    wish.key(),
                    Optional.of(new Wish.Content(value, row.lease())),
                    new Wish.Condition.Seen(row.modRevision())));
  }

  private Map<Bytes, Verdict> paced(List<Wish> wishes) {
    long began = System.nanoTime();
    Map<Bytes, Verdict> missed = transactions.write(wishes);
    stageCount += wishes.size();
    pause(pace.of(wishes.size()).minusNanos(System.nanoTime() - began));
    return missed;
  }

  /// Stage 0 is of keys that no controller waits for.
  private void enter(int next) {
    if (next != stage) {
      if (stage != 0 && stageCount > 0) {
        pause(pace.afterStage(stageCount));
      }
      stage = next;
      stageCount = 0;
    }
  }

  private void readBack() {
    AtomicLong count = new AtomicLong();
    forEachWritten(
        (wishes, rows) -> {
          wishes.forEach(
              wish ->
                  tally.add(
                      wish.key(), judge(wish, Optional.ofNullable(rows.get(wish.key()))), ""));
          tally
              .progress()
              .update("reading back", count.addAndGet(wishes.size()), total, Progress.Unit.ITEMS);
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
      return Verdict.WRITTEN;
    }
    if (wish.target().isEmpty()) {
      return Verdict.CHANGED_SINCE;
    }
    boolean isObject =
        ObjectKey.find(wish.key()).isPresent() && Metadata.find(wish.value()).isPresent();
    boolean isThere =
        row.map(KeyValue::value)
            .filter(
                now ->
                    !isObject
                        || (Metadata.isOneObject(now, wish.value())
                            && !Metadata.find(now).orElseThrow().isTerminating()))
            .isPresent();
    return isThere ? Verdict.CHANGED_SINCE : Verdict.GONE_AGAIN;
  }

  private static void pause(Duration time) {
    try {
      if (time.isPositive()) {
        Waiting.pause(time);
      }
    } catch (InterruptedIOException interrupted) {
      throw new UncheckedIOException(interrupted);
    }
  }
}
