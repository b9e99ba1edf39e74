package io.fireweed.agent.maintenance;

import io.fireweed.agent.maintenance.ClusterState.MemberState;
import io.fireweed.agent.maintenance.ClusterState.Role;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.settings.MaintenanceSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Members, a store and real [Defragmenter]s in simulated time. Each agent has a thread, which runs
/// only from one of its calls to the next, in an order that the seed decides.
///
/// Agents are killed and stall at any call, and their clocks differ. Calls time out and take effect
/// later, listings are outdated, and NOSPACE comes and goes. Each agent is told that only its own
/// member is fragmented, so the order of the members protects nothing.
final class DefragWorld implements AutoCloseable {
  /// A safeguard to take away, so that the model shows that it would notice.
  enum Flaw {
    NONE,
    SEPARATE_STORES,
    BUSY_MEMBERS_LOOK_HEALTHY,
    CALLS_OUTLAST_CLAIMS
  }

  private record Later(long second, Runnable effect) {}

  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  private final Random random;
  private final Flaw flaw;
  private final List<ModelAgent> agents = new ArrayList<>();
  private final List<Later> pending = new ArrayList<>();
  private final Semaphore scheduler = new Semaphore(0);
  private final long[] busyUntil;
  private int running;
  private long second;
  private long leader;
  private boolean isFull;
  private boolean isCalm;
  private boolean isOver;
  final List<String> violations = new ArrayList<>();
  final Set<Integer> defragmented = new HashSet<>();

  DefragWorld(Random random, int size, Flaw flaw) {
    this.random = random;
    this.flaw = flaw;
    this.busyUntil = new long[size];
    TurnStore shared = new FaultyStore();
    for (int id = 0; id < size; id++) {
      agents.add(new ModelAgent(id, flaw == Flaw.SEPARATE_STORES ? new FaultyStore() : shared));
    }
    agents.forEach(agent -> Thread.ofVirtual().start(agent::live));
  }

  void step() {
    second += mishap(60) ? random.nextInt(100) : random.nextInt(2);
    List<Later> due = pending.stream().filter(later -> later.second() <= second).toList();
    pending.removeAll(due);
    due.forEach(later -> later.effect().run());
    isFull ^= mishap(100);
    leader = mishap(100) ? random.nextInt(agents.size()) : leader;
    ModelAgent agent = agents.get(random.nextInt(agents.size()));
    agent.isKilled |= mishap(100);
    if (mishap(100)) {
      agent.stalledUntil = second + random.nextInt(400);
    }
    if (agent.stalledUntil <= second) {
      resume(agent);
    }
  }

  /// Ends all mishaps.
  void calmDown() {
    isCalm = true;
    defragmented.clear();
  }

  private void resume(ModelAgent agent) {
    running = agent.id;
    agent.turn.release();
    scheduler.acquireUninterruptibly();
  }

  private boolean mishap(int oneIn) {
    return !isCalm && random.nextInt(oneIn) == 0;
  }

  private void begin(int member) {
    for (int other = 0; other < busyUntil.length; other++) {
      if (other != member && busyUntil[other] > second) {
        violations.add("m" + member + " and m" + other + " at once, in second " + second);
      }
    }
    busyUntil[member] = second + 1 + random.nextInt(mishap(4) ? 600 : 20);
    defragmented.add(member);
  }

  @Override
  public void close() {
    isOver = true;
    agents.forEach(this::resume);
  }

  private final class FaultyStore extends TurnStore {
    @Override
    void request(Runnable change) {
      agents.get(running).pause();
      if (mishap(30)) {
        pending.add(new Later(second + random.nextInt(600), change));
        throw new UnavailableException("the store did not answer in time");
      }
      change.run();
    }

    @Override
    int lag() {
      agents.get(running).pause();
      return mishap(5) ? random.nextInt(6) : 0;
    }
  }

  private final class ModelAgent implements MemberCalls, Defragmenter.OwnMachine {
    private final int id;
    private final TurnStore store;
    private final Semaphore turn = new Semaphore(0);
    private boolean isKilled;
    private long stalledUntil;

    ModelAgent(int id, TurnStore store) {
      this.id = id;
      this.store = store;
    }

    void live() {
      turn.acquireUninterruptibly();
      while (!isOver) {
        try {
          runUntilKilled();
        } catch (Killed killed) {
          isKilled = false;
        } catch (IOException | RuntimeException | AssertionError defect) {
          violations.add(defect.toString());
        }
      }
      scheduler.release();
    }

    private void runUntilKilled() throws IOException {
      long skew = random.nextInt(100_000);
      Defragmenter defragmenter =
          new Defragmenter(
              new MaintenanceSettings.Defragment(
                  "dbSizeFree > 0", Optional.empty(), Duration.ofSeconds(30), Duration.ZERO),
              this,
              new DefragTurns(store, "prod", () -> TimeUnit.SECONDS.toNanos(second + skew)),
              this,
              () -> Instant.ofEpochSecond(second + skew),
              _ -> {});
      while (!isOver) {
        try {
          boolean _ = defragmenter.run(lookClosely());
        } catch (Fault blocked) {
          pause();
        }
      }
    }

    void pause() {
      scheduler.release();
      turn.acquireUninterruptibly();
      if (isKilled || isOver) {
        throw new Killed();
      }
    }

    @Override
    public ClusterState lookClosely() {
      List<MemberState> members = new ArrayList<>();
      List<String> unhealthy = new ArrayList<>();
      for (int one = 0; one < busyUntil.length; one++) {
        members.add(
            new MemberState(
                one,
                "m" + one,
                one == leader ? Role.LEADER : Role.FOLLOWER,
                "3.5.30",
                new DbSizes(one == id ? 1000 : 100, 100, 1000),
                true));
        if (busyUntil[one] > second && flaw != Flaw.BUSY_MEMBERS_LOOK_HEALTHY) {
          unhealthy.add("m" + one);
        }
        pause();
      }
      return new ClusterState(
          1,
          members,
          unhealthy,
          List.of(),
          isFull ? Set.of(EtcdAlarm.Type.NOSPACE) : Set.of(),
          100,
          0);
    }

    @Override
    public void handOver(long from, long successor) {
      pause();
      leader = successor;
    }

    @Override
    public void defragment(long member) {
      if (member != id) {
        violations.add("the agent of m" + id + " defragments m" + member);
      }
      if (mishap(3)) {
        long delay = DefragTurns.ABANDONED.minus(DefragTurns.START_LIMIT).toSeconds();
        pending.add(
            new Later(
                second + random.nextLong(flaw == Flaw.CALLS_OUTLAST_CLAIMS ? 20 * delay : delay),
                () -> begin(id)));
        throw new UnavailableException("the call timed out on its way");
      }
      begin(id);
      while (busyUntil[id] > second) {
        pause();
        if (mishap(30)) {
          throw new UnavailableException("the call timed out at the member");
        }
      }
    }

    @Override
    public boolean runs(ClusterState cluster, MemberState member) {
      return member.id() == id;
    }

    @Override
    public void requireReady(ClusterState cluster, MemberState member) {
      pause();
    }
  }
}
