package io.fireweed.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three machines open a plan on a store without conditional writes. A seed orders their requests.
@Tag("restore")
class OpeningTurnPropertyTest {
  private static final int SEEDS = 40;
  private static final int MAX_REQUESTS = 10_000;

  private final Map<String, Bytes> files = new TreeMap<>();
  private final Semaphore waiting = new Semaphore(0);
  private boolean mayDelete = true;
  private boolean takesTurns = true;

  private record Machine(Semaphore turn, FutureTask<String> plan) {}

  @Test
  void allFollowOnePlanAndLeaveNoBid() throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      files.clear();
      requireOnePlan(seed);
      assertThat(files.keySet()).as("seed %s", seed).noneMatch(name -> name.contains("bid"));
    }
  }

  @Test
  void withoutTurnsSomeOrderOpensTwoPlans() {
    takesTurns = false;
    assertThatThrownBy(this::allFollowOnePlanAndLeaveNoBid).hasMessageContaining("-open.txt");
  }

  /// The names are those of the members `m0` and `m9`, as every release must recognize them.
  @ParameterizedTest
  @ValueSource(strings = {"plans/slot-prod-1-bid.6d30.box", "plans/slot-prod-1-bid.6d39.box"})
  void theBidOfAMachineThatHasDiedOnlyDelaysTheOthers(String bid) throws Exception {
    files.put(bid, Bytes.EMPTY);
    assertThat(requireOnePlan(0)).as("requests").isGreaterThan(80);
  }

  @Test
  void credentialsThatMayNotDeleteAreEnough() throws Exception {
    mayDelete = false;
    for (int seed = 0; seed < 3; seed++) {
      files.clear();
      requireOnePlan(seed);
    }
  }

  /// {@return the number of requests}
  private int requireOnePlan(int seed) throws Exception {
    List<Machine> machines = new ArrayList<>();
    for (String name : List.of("m1", "m2", "m3")) {
      machines.add(start(name));
      awaitRequestOrEnd();
    }
    Random random = new Random(seed);
    int count = 0;
    for (; !machines.stream().allMatch(one -> one.plan().isDone()); count++) {
      assertThat(count).as("seed %s", seed).isLessThan(MAX_REQUESTS);
      List<Machine> busy = machines.stream().filter(one -> !one.plan().isDone()).toList();
      busy.get(random.nextInt(busy.size())).turn().release();
      awaitRequestOrEnd();
    }
    for (Machine machine : machines) {
      assertThat(files.keySet())
          .as("seed %s", seed)
          .filteredOn(name -> name.endsWith("-open.txt"))
          .containsExactly("plans/plan-" + machine.plan().get() + "-open.txt");
    }
    return count;
  }

  private void awaitRequestOrEnd() throws InterruptedException {
    assertThat(waiting.tryAcquire(2, TimeUnit.MINUTES)).isTrue();
  }

  private Machine start(String name) {
    Semaphore turn = new Semaphore(0);
    Runnable awaitTurn =
        () -> {
          waiting.release();
          turn.acquireUninterruptibly();
        };
    FutureTask<String> plan =
        new FutureTask<>(() -> {
          Plans plans = new Plans(new Repository(store(awaitTurn), Keys.NONE), "prod");
          return takesTurns
              ? new OpeningTurn(plans, definition(), name, "box").open(_ -> {}).id()
              : plans.open(definition(), Optional.of(name)).id();
        });
    Thread.ofVirtual()
        .start(() -> {
          plan.run();
          waiting.release();
        });
    return new Machine(turn, plan);
  }

  private static PlanDefinition definition() {
    List<Peer> members = List.of(new Peer("m1", 1, List.of("http://m1:2380"), List.of()));
    return new PlanDefinition(
        HistoryRecord.newId(),
        "prod",
        1,
        Instant.EPOCH,
        HistoryRecord.newId(),
        PlanDefinition.Scope.NAMED_HISTORY,
        Optional.empty(),
        List.of(1L),
        members,
        List.of(),
        List.of(),
        Peer.toBeMade(members),
        PlanDefinition.Choice.AS_THEY_WERE,
        Optional.empty(),
        Optional.empty());
  }

  private ObjectStore store(Runnable awaitTurn) {
    return (ObjectStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ObjectStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("location")) {
                return "s3://memory";
              }
              awaitTurn.run();
              return answer(method.getName(), (String) arguments[0], arguments);
            });
  }

  private Object answer(String request, String name, Object[] arguments) throws IOException {
    return switch (request) {
      case "list" ->
          files.keySet().stream()
              .map(file -> new ObjectStore.Entry(file, 0, ObjectStore.Tier.ONLINE))
              .toList();
      case "exists" -> files.containsKey(name);
      case "open" ->
          new ByteArrayInputStream(
              Optional.ofNullable(files.get(name))
                  .orElseThrow(() -> new NotFoundException(name))
                  .toArray());
      case "delete" -> {
        if (!mayDelete) {
          throw new RefusedException("the store answered 403 AccessDenied");
        }
        yield files.remove(name) != null;
      }
      default -> {
        files.put(name, (Bytes) arguments[1]);
        yield true;
      }
    };
  }
}
