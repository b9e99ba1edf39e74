package io.fireweed.it.cluster;

import static io.fireweed.it.cluster.Kind.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.PutResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.served.Client;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Clusters with more to do than they can, for as long as it takes to see what that does to them.
/// `-Dminutes=N` for another length than ten minutes.
@Tag("cluster")
@Tag("soak")
@Isolated
class HeavyLoadIT {
  private static final int CLIENTS = 24;
  private static final int KEYS = 2000;
  private static final int COMPACT_AFTER = 20_000;
  private static final long MINUTES = Long.getLong("minutes", TestTier.rounds(10, 10));
  private static final int BIG_VALUE = 1 << 20;
  private static final int BIG_VALUES = 1100;

  @TempDir Path temporary;

  /// At default timeouts: 100 ms for heartbeats, 1 s for an election.
  @Test
  void nobodyElseLeadsWhileTheLoadLasts() {
    try (Cluster cluster = Cluster.found(temporary, List.of(OURS, OURS, OURS))) {
      long term = cluster.awaitLeader().status().getRaftTerm();
      long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES);
      AtomicLong writes = new AtomicLong();
      List<Thread> clients = work(cluster, () -> System.nanoTime() - end >= 0, writes);
      join(clients);

      assertThat(writes.get()).isGreaterThan(MINUTES * COMPACT_AFTER / 10);
      assertThat(cluster.awaitLeader().status().getRaftTerm())
          .as("term after %d writes in %d minutes", writes.get(), MINUTES)
          .isEqualTo(term);
      assertThat(cluster.agree()).isPositive();
    }
  }

  @Test
  void anEmptyMemberJoinsAGibibyteUnderLoad() {
    String quota = "--quota-backend-bytes=" + (8L << 30);
    try (Cluster cluster =
        Cluster.found(temporary, List.of(OURS, OURS, OURS), quota, "--snapshot-count=1000")) {
      fillBig(cluster);
      cluster.fill("small/", 7000); // The log keeps 5,000 entries for members that are behind.
      long term = cluster.awaitLeader().status().getRaftTerm();
      AtomicLong writes = new AtomicLong();
      AtomicBoolean over = new AtomicBoolean();
      List<Thread> clients = work(cluster, over::get, writes);
      Member joiner = cluster.place(OURS);
      cluster.insist("member", "add", joiner.name(), "--peer-urls=" + joiner.place().peerUrl());
      cluster.startAdded(joiner);
      joiner.running().awaitReady(Duration.ofMinutes(15));
      long meanwhile = writes.get();
      over.set(true);
      join(clients);

      assertThat(meanwhile).as("writes while the member joined").isPositive();
      assertThat(cluster.agree()).isPositive();
      assertThat(cluster.awaitLeader().status().getRaftTerm()).as("term").isEqualTo(term);
      assertThat(joiner.status().getDbSize()).isGreaterThan(1L << 30);
      assertThat(cluster.awaitLeader().running().logText()).contains("sent database snapshot");
    }
  }

  private static void fillBig(Cluster cluster) {
    byte[] value = new byte[BIG_VALUE];
    Random random = new Random(1);
    try (Client client = cluster.awaitLeader().connect()) {
      var keys = KVGrpc.newBlockingStub(client.patientFor(Duration.ofMinutes(1)).channel());
      for (int i = 0; i < BIG_VALUES; i++) {
        random.nextBytes(value);
        PutResponse _ =
            keys.put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("big/" + i))
                    .setValue(ByteString.copyFrom(value))
                    .build());
      }
    }
  }

  private static List<Thread> work(Cluster cluster, BooleanSupplier isOver, AtomicLong writes) {
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      Member member = cluster.members().get(i % cluster.members().size());
      Random random = new Random(i);
      clients.add(Thread.ofPlatform().daemon().start(() -> work(member, random, isOver, writes)));
    }
    return clients;
  }

  /// Small values and large ones, reads of everything, and compactions. What is refused under such
  /// a load is refused.
  private static void work(
      Member member, Random random, BooleanSupplier isOver, AtomicLong writes) {
    try (Client client = member.connect()) {
      var keys = KVGrpc.newBlockingStub(client.channel());
      while (!isOver.getAsBoolean()) {
        try {
          if (random.nextInt(200) == 0) {
            var _ =
                keys.range(
                    RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .build());
            continue;
          }
          byte[] value = new byte[random.nextInt(20) == 0 ? 50_000 : 300];
          random.nextBytes(value);
          PutResponse put =
              keys.put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("k" + random.nextInt(KEYS)))
                      .setValue(ByteString.copyFrom(value))
                      .build());
          long revision = put.getHeader().getRevision();
          if (writes.incrementAndGet() % COMPACT_AFTER == 0) {
            var _ =
                keys.compact(CompactionRequest.newBuilder().setRevision(revision - 100).build());
          }
        } catch (StatusRuntimeException refused) {
          Thread.onSpinWait();
        }
      }
    }
  }

  private static void join(List<Thread> clients) {
    for (Thread client : clients) {
      try {
        client.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
  }
}
