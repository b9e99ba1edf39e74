package io.fireweed.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.Config;
import io.fireweed.raft.Limits;
import io.fireweed.raft.Node;
import io.fireweed.raft.ReadMode;
import io.fireweed.raft.Switch;
import io.fireweed.raft.log.LogPosition;
import io.fireweed.raft.trace.Trace;
import io.fireweed.server.log.DurableLog;
import io.fireweed.server.log.LogOptions;
import io.fireweed.server.state.LiveState;
import io.fireweed.server.state.StateOptions;
import io.fireweed.storage.apply.ApplyRules;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.auth.BcryptHasher;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.mvcc.RangeQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three members in one process, with their own logs and states.
@Tag("server")
@Tag("gate")
class ThreeMembersTest {
  private static final int COUNT = 3;
  private static final long PATIENCE_SECONDS = 120;

  @TempDir Path temporary;

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<Long, Part> parts = new HashMap<>();

  /// A member with what it stands on.
  private record Part(DurableLog log, LiveState state, LiveMember member, MemberClock clock) {
    void stop() throws IOException {
      clock.close();
      member.close();
      state.close();
      log.close();
    }
  }

  private void start(long id) throws IOException {
    LocalDisk disk = new LocalDisk();
    MemberDir places = MemberDir.of(temporary.resolve("m" + id));
    if (!disk.exists(places.walDir())) {
      List<Entry> first = new ArrayList<>();
      for (long each = 1; each <= COUNT; each++) {
        MemberRow row =
            MemberRow.voter(new MemberId(each), List.of("http://127.0.0.1:" + each), "m" + each);
        ConfChange change = new ConfChange(0, ConfChangeType.ADD_NODE, each, row.value());
        first.add(new Entry(1, each, EntryType.CONF_CHANGE, change.encode(Dialect.EXPLICIT_ZEROS)));
      }
      DurableLog.create(disk, places, new WalMetadata(id, 9), first, LogOptions.DEFAULT).close();
    }
    DurableLog log = DurableLog.open(disk, places, LogOptions.DEFAULT).log();
    LiveState state =
        LiveState.open(
            disk,
            places.db(),
            ApplyRules.of(new EtcdVersion(3, 7, 1)),
            new BcryptHasher(new SecureRandom(), 4),
            StateOptions.DEFAULT);
    log.beginAt(new LogPosition(0, state.appliedIndex()), state.confState());
    Config core =
        new Config(
            id,
            10,
            1,
            state.appliedIndex(),
            new Limits(1 << 20, 64 << 20, 1L << 30, 512, 0),
            ReadMode.SAFE,
            Set.of(Switch.ASYNC_STORAGE, Switch.CHECK_QUORUM, Switch.PRE_VOTE));
    LiveMember member =
        LiveMember.over(
            new LiveMember.Ground(
                log, state, network.of(id), System::nanoTime, System.currentTimeMillis()),
            new Node(core, log, new Random(id)::nextInt, Trace.SILENT),
            MemberLimits.DEFAULT);
    network.join(id, member);
    member.start();
    parts.put(id, new Part(log, state, member, MemberClock.start(member)));
  }

  private void stop(long id) throws IOException {
    network.leave(id);
    Part part = parts.remove(id);
    if (part != null) {
      part.stop();
    }
  }

  @AfterEach
  void stopAll() throws IOException {
    for (long id = 1; id <= COUNT; id++) {
      stop(id);
    }
  }

  private long awaitLeader() {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (System.nanoTime() < end) {
      for (Part part : parts.values()) {
        long leader = part.member().cluster().leader();
        Part leading = parts.get(leader);
        if (leading != null && leading.member().cluster().leader() == leader) {
          return leader;
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
    throw new AssertionError("no leader");
  }

  /// A busy machine may have an election at any time, and a call that meets one fails.
  private static void insist(Supplier<Future<?>> call) {
    Eventually.within(
        Duration.ofSeconds(PATIENCE_SECONDS),
        () -> "an answer",
        () -> {
          call.get().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
          return true;
        });
  }

  private void put(long id, String key, String value) {
    InternalRaftRequest.Builder request =
        InternalRaftRequest.newBuilder()
            .setPut(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setValue(ByteString.copyFromUtf8(value)));
    Part part = parts.get(id);
    insist(() -> part.member().propose(request.clone(), Caller.NOBODY));
  }

  private long count(long id) throws Exception {
    Part part = parts.get(id);
    insist(() -> part.member().readBarrier());
    return part.state().range(RangeQuery.of(new KeyRange.From(Bytes.ofUtf8("k")), 0)).count();
  }

  @Test
  void eachTakesWritesAndReadsWhatTheOthersTook() throws Exception {
    for (long id = 1; id <= COUNT; id++) {
      start(id);
    }
    long leader = awaitLeader();
    int written = 0;
    for (int i = 0; i < 30; i++) {
      put(1 + i % COUNT, "k" + written++, "v");
      assertThat(count(1 + (i + 1) % COUNT)).isEqualTo(written);
    }
    stop(leader);
    long next = awaitLeader();
    assertThat(next).isNotEqualTo(leader);
    for (int i = 0; i < 20; i++) {
      put(next, "k" + written++, "v");
    }
    start(leader);
    assertThat(count(leader)).isEqualTo(written);
    for (long id = 1; id <= COUNT; id++) {
      stop(id);
    }
    for (long id = 1; id <= COUNT; id++) {
      start(id);
    }
    awaitLeader();
    for (long id = 1; id <= COUNT; id++) {
      assertThat(count(id)).isEqualTo(written);
    }
  }

  @Test
  void leadershipIsHandedOver() throws Exception {
    for (long id = 1; id <= COUNT; id++) {
      start(id);
    }
    long leader = awaitLeader();
    long target = leader % COUNT + 1;
    insist(() -> parts.get(awaitLeader()).member().moveLeader(target));
    put(leader, "k", "v");
    assertThat(count(target)).isEqualTo(1);
  }
}
