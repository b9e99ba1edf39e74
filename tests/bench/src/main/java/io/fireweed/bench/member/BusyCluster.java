package io.fireweed.bench.member;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Go's etcd under writes, and what it spends while something else is done to it.
public final class BusyCluster implements AutoCloseable {
  public static final int WRITES_PER_SECOND = SteadyWriter.PER_SECOND;

  private static final MethodDescriptor<byte[], byte[]> PUT = Driver.unary("KV/Put");
  private static final MethodDescriptor<byte[], byte[]> TXN = Driver.unary("KV/Txn");
  private static final String SENT = "etcd_network_client_grpc_sent_bytes_total ";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /// A member that is 5,000 entries behind refuses puts.
  private static final int MAX_UNDER_WAY = 500;

  /// With one more value of 1 MB, a request stays below etcd's limit.
  private static final int TXN_BYTES = 400_000;

  private static final int MAX_TXN_PUTS = 1_000;

  private final ClusterPlan plan;
  private final Team team;

  /// Starts the members, on the directories of their names in `folder` if those are there.
  public BusyCluster(EtcdPrograms programs, ClusterPlan plan, Path folder, String... flags) {
    this.plan = plan;
    this.team = Team.start(programs, plan, folder, flags);
  }

  public String endpoints() {
    return plan.endpoints();
  }

  public String followerAddress() throws IOException {
    return team.throughFollowers().addresses().getFirst();
  }

  public long dbBytes() throws IOException {
    return team.leader().status().getDbSize();
  }

  /// {@return user and system time of all members so far}
  public Duration cpu() throws IOException {
    return Duration.of(team.cpuMicros(), ChronoUnit.MICROS);
  }

  /// {@return what all members have sent to clients so far, by their own count}
  public long sentBytes() throws IOException {
    return sumOf(SENT);
  }

  /// {@return how often the members have scanned their dbs for a HashKV}
  public long scanCount() throws IOException {
    return sumOf("etcd_mvcc_hash_rev_duration_seconds_count ");
  }

  public long term() throws IOException {
    return team.leader().status().getRaftTerm();
  }

  public long revision() throws IOException {
    return team.leader().status().getHeader().getRevision();
  }

  private long sumOf(String metric) throws IOException {
    double sum = 0;
    for (ClusterPlan.Member member : plan.members()) {
      try (InputStream in = URI.create(member.metricsUrl() + "/metrics").toURL().openStream()) {
        String line =
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(one -> one.startsWith(metric))
                .findFirst()
                .orElseThrow();
        sum += Double.parseDouble(line.substring(metric.length()));
      }
    }
    return (long) sum;
  }

  /// Sends exactly `count` puts at the steady rate, to all members in turn, and awaits them.
  ///
  /// @return how long the slowest hundredth waited from when they were due, in microseconds
  public double write(int count, Supplier<PutRequest> puts) {
    return write(count, WRITES_PER_SECOND, puts, _ -> {});
  }

  /// The same at another rate.
  ///
  /// @param answers hears each answer when it comes
  public double write(
      int count, int perSecond, Supplier<PutRequest> puts, Consumer<byte[]> answers) {
    return send(count, perSecond, puts, answers).micros(0.99);
  }

  /// Writes likewise. {@return how long the slowest put waited, in microseconds}
  public double longestPut(int count, int perSecond, Supplier<PutRequest> puts) {
    return send(count, perSecond, puts, _ -> {}).micros(1);
  }

  private Latencies send(
      int count, int perSecond, Supplier<PutRequest> puts, Consumer<byte[]> answers) {
    Latencies latencies = new Latencies();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Semaphore underWay = new Semaphore(MAX_UNDER_WAY);
    long start = System.nanoTime();
    for (int i = 0; i < count && !done.isDone(); i++) {
      byte[] request = puts.get().toByteArray();
      long due = start + TimeUnit.SECONDS.toNanos(i) / perSecond;
      LockSupport.parkNanos(due - System.nanoTime());
      underWay.acquireUninterruptibly();
      Driver driver = team.members().get(i % team.members().size()).driver();
      driver.call(
          0,
          PUT,
          request,
          (status, answer) -> {
            if (status.isOk()) {
              answers.accept(answer);
            }
            latencies.add(System.nanoTime() - due);
            underWay.release();
            if (!status.isOk()) {
              done.completeExceptionally(status.asRuntimeException());
            } else if (latencies.count() == count) {
              done.complete(true);
            }
          });
    }
    done.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    return latencies;
  }

  /// Writes `count` puts in few transactions, which costs a member far less than single puts do.
  public void writeInBulk(int count, Supplier<PutRequest> puts) throws IOException {
    Driver driver = team.leader().driver();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    Set<ByteString> keys = new HashSet<>();
    int sizeBytes = 0;
    for (int i = 0; i < count; i++) {
      PutRequest put = puts.get();
      // A transaction may put a key only once.
      if (sizeBytes > TXN_BYTES || keys.size() == MAX_TXN_PUTS || keys.contains(put.getKey())) {
        byte[] _ = driver.ask(TXN, txn.build().toByteArray());
        txn.clear();
        keys.clear();
        sizeBytes = 0;
      }
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      keys.add(put.getKey());
      sizeBytes += put.getSerializedSize();
    }
    byte[] _ = driver.ask(TXN, txn.build().toByteArray());
  }

  /// Compacts all history, and waits until the leader has removed it.
  public void compact() throws IOException {
    compact(revision());
  }

  public void compact(long revision) throws IOException {
    team.leader()
        .etcdctl(
            List.of("compaction", "--physical", "--command-timeout=5m", Long.toString(revision)),
            LIMIT);
  }

  @Override
  public void close() {
    team.close();
  }
}
