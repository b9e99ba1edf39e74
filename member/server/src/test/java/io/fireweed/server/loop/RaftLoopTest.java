package io.fireweed.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.Config;
import io.fireweed.raft.Limits;
import io.fireweed.raft.Node;
import io.fireweed.raft.ReadMode;
import io.fireweed.raft.Switch;
import io.fireweed.raft.trace.Trace;
import io.fireweed.server.log.CrashDisk;
import io.fireweed.server.log.DurableLog;
import io.fireweed.server.log.LogOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A loop with one voter on a durable log, under many clients and crashes.
@Tag("server")
class RaftLoopTest {
  private static final int CLIENTS = 16;
  private static final int CRASHES = TestTier.rounds(6, 12);
  private static final LogOptions OPTIONS =
      new LogOptions(Dialect.EXPLICIT_ZEROS, 16 << 10, 50, 2, 2);
  private static final MemberDir MEMBER = MemberDir.of(Path.of("/m"));

  @ParameterizedTest
  @EnumSource(CrashDisk.Crash.class)
  @GateCases(3)
  void nothingThatAClientWasToldIsLost(CrashDisk.Crash crash) throws Exception {
    CrashDisk disk = new CrashDisk();
    bootstrap(disk, MEMBER);
    ConcurrentLinkedQueue<Bytes> acknowledged = new ConcurrentLinkedQueue<>();
    for (int life = 0; life < CRASHES; life++) {
      disk.stopBefore(disk.eventCount() + 40 + 37 * life);
      live(disk, life, acknowledged);
      disk = disk.after(crash, new Random(life));
      Set<Bytes> lost = new HashSet<>(acknowledged);
      lost.removeAll(stored(disk));
      assertThat(lost).as("lost in life " + life).isEmpty();
    }
    assertThat(acknowledged).hasSizeGreaterThan(CRASHES);
  }

  @Test
  void proposalsThatWaitShareASynchronization() throws Exception {
    CrashDisk disk = new CrashDisk();
    bootstrap(disk, MEMBER);
    int before = disk.forceCount();
    int proposals = 500;
    try (DurableLog log = DurableLog.open(disk, MEMBER, OPTIONS).log()) {
      KeptEntries application = new KeptEntries();
      try (RaftLoop loop = start(log, application)) {
        application.leads.get(60, TimeUnit.SECONDS);
        for (int i = 0; i < proposals - 1; i++) {
          loop.offer(new Offered(Bytes.ofUtf8("p" + i), new CompletableFuture<>()));
        }
        Bytes last = Bytes.ofUtf8("last");
        CompletableFuture<Boolean> applied = application.await(last);
        loop.offer(new Offered(last, applied));
        applied.get(60, TimeUnit.SECONDS);
      }
    }
    assertThat(disk.forceCount() - before).isLessThan(proposals);
  }

  private static void live(CrashDisk disk, int life, ConcurrentLinkedQueue<Bytes> acknowledged)
      throws InterruptedException {
    try (DurableLog log = DurableLog.open(disk, MEMBER, OPTIONS).log()) {
      KeptEntries application = new KeptEntries();
      try (RaftLoop loop = start(log, application)) {
        loop.ended().whenComplete((_, _) -> application.leads.complete(false));
        run(
            CLIENTS,
            client -> {
              for (int i = 0; !loop.ended().isDone(); i++) {
                Bytes data = Bytes.ofUtf8("life " + life + " client " + client + " put " + i);
                put(loop, application, data);
                acknowledged.add(data);
              }
            });
      }
    } catch (IOException powerCut) {
      assertThat(powerCut).hasMessageContaining("power cut");
    }
  }

  private static void put(RaftLoop loop, KeptEntries application, Bytes data)
      throws InterruptedException, ExecutionException, TimeoutException {
    application.leads.get(60, TimeUnit.SECONDS);
    CompletableFuture<Boolean> applied = application.await(data);
    Offered offered = new Offered(data, applied);
    if (loop.offer(offered)) {
      CompletableFuture.anyOf(applied, loop.ended()).get(60, TimeUnit.SECONDS);
    }
    if (!applied.isDone()) {
      throw new TimeoutException("not applied");
    }
  }

  private record Offered(Bytes data, CompletableFuture<Boolean> applied) implements Proposal {
    @Override
    public void dropped() {
      applied.completeExceptionally(new IllegalStateException("dropped"));
    }

    @Override
    public void failed(Throwable cause) {
      applied.completeExceptionally(cause);
    }
  }

  private interface Client {
    void run(int number) throws InterruptedException, ExecutionException, TimeoutException;
  }

  private static void run(int clients, Client client) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      int number = i;
      threads.add(
          Thread.ofVirtual()
              .start(() -> {
                try {
                  client.run(number);
                } catch (InterruptedException | ExecutionException | TimeoutException gone) {
                  // The member has crashed; what it had not answered is not promised.
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private static Set<Bytes> stored(CrashDisk disk) throws IOException {
    Set<Bytes> data = new HashSet<>();
    try (DurableLog log = DurableLog.open(disk, MEMBER, OPTIONS).log()) {
      log.entries(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE)
          .forEach(entry -> data.add(entry.data()));
    }
    return data;
  }

  private static RaftLoop start(DurableLog log, KeptEntries application) {
    Config config =
        new Config(1, 10, 1, 0, Limits.NONE, ReadMode.SAFE, Set.of(Switch.ASYNC_STORAGE));
    Node node = new Node(config, log, bound -> bound / 2, Trace.SILENT);
    return RaftLoop.over(
            node, log, Peers.NONE, application, 0, Duration.ofMillis(2), System::nanoTime)
        .start();
  }

  private static void bootstrap(Disk disk, MemberDir member) throws IOException {
    ConfChange change = new ConfChange(0, ConfChangeType.ADD_NODE, 1, Bytes.EMPTY);
    Entry entry = new Entry(1, 1, EntryType.CONF_CHANGE, change.encode(Dialect.EXPLICIT_ZEROS));
    DurableLog.create(disk, member, new WalMetadata(1, 2), List.of(entry), OPTIONS).close();
  }
}
