package io.fireweed.backup;

import io.fireweed.api.rpc.MoveLeaderRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A cluster of real etcd members that can be lost and brought back at its old addresses, with its
/// old id.
final class EtcdSite implements AutoCloseable {
  /// A machine that is busy with other tests may need this long for what takes a second.
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /// The limit of a call that is repeated until it succeeds.
  private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

  private final EtcdPrograms programs;
  private final ClusterPlan plan;
  private final Path folder;
  private final List<String> flags = new ArrayList<>(List.of("--pre-vote", "--bcrypt-cost=4"));
  private final Map<Integer, RealEtcd> members = new TreeMap<>();
  private final Set<Integer> frozen = new HashSet<>();
  private EtcdClient client;

  /// Starts a cluster, or skips the test if the release of etcd is not installed.
  EtcdSite(Path folder, String release, int size, String... more) throws IOException {
    this.programs = EtcdPrograms.assume(release);
    this.plan = ClusterPlan.of(size);
    this.folder = Files.createTempDirectory(folder, "site");
    if (size == 1) {
      flags.addAll(List.of("--heartbeat-interval=10", "--election-timeout=50"));
    }
    flags.addAll(List.of(more));
    start();
  }

  void start() {
    client = EtcdClient.open(options(0));
    try {
      indexes().forEach(this::launch);
      members().forEach(member -> member.awaitReady(PATIENCE));
    } catch (RuntimeException | AssertionError failure) {
      close();
      throw failure;
    }
  }

  /// Starts one member, and does not wait for it.
  ///
  /// @param more flags for this start alone
  void launch(int index, String... more) {
    ClusterPlan.Member place = plan.members().get(index);
    List<String> all = Stream.concat(flags.stream(), Stream.of(more)).toList();
    members.put(index, RealEtcd.launch(programs, plan, place, folder.resolve(place.name()), all));
  }

  /// Ends all members, and deletes their data.
  void lose() throws IOException {
    close();
    for (RealEtcd member : members()) {
      new LocalDisk().deleteTree(member.dataDirectory());
    }
  }

  /// {@return a copy of the only member's data directory} The member is restarted for it.
  Path copyDisk() throws IOException {
    close();
    Path copy = Files.createTempDirectory(folder, "copy").resolve("data");
    copyTree(member(0).dataDirectory(), copy);
    start();
    return copy;
  }

  /// Restarts the only member on a copy of its data directory.
  void runOn(Path disk) throws IOException {
    close();
    copyTree(disk, member(0).dataDirectory());
    start();
  }

  /// Replaces a folder with a copy of another.
  static void copyTree(Path source, Path target) throws IOException {
    new LocalDisk().deleteTree(target);
    ProgramRun.of(List.of("cp", "-a", source.toString(), target.toString()), Map.of(), PATIENCE)
        .requireSuccess();
  }

  List<RealEtcd> members() {
    return List.copyOf(members.values());
  }

  RealEtcd member(int index) {
    return members().get(index);
  }

  List<String> urls() {
    return plan.members().stream().map(ClusterPlan.Member::clientUrl).toList();
  }

  ClientOptions options(int index) {
    return ClientOptions.of(urls().get(index)).withCallLimit(PATIENCE);
  }

  /// {@return a client of the first member}
  EtcdClient client() {
    return client;
  }

  void etcdctl(String words) {
    member(0).etcdctl(words.split(" ", -1)).requireSuccess();
  }

  /// {@return the revision of the put}
  long put(String key, String value) {
    return client.put(Bytes.ofUtf8(key), Bytes.ofUtf8(value));
  }

  long revision() {
    return client.range(EtcdClient.SMALLEST_READ).getHeader().getRevision();
  }

  /// Takes a step for each character: a letter puts that key, `.` only lengthens the raft log, and
  /// `!` compacts.
  void write(String steps) {
    for (char step : steps.toCharArray()) {
      switch (step) {
        case '.' -> client.delete(Bytes.ofUtf8("none"));
        case '!' -> client.compact(revision());
        default -> put(String.valueOf(step), "1");
      }
    }
  }

  StatusResponse status(int index) {
    return ask(index, Rpc.STATUS, StatusRequest.getDefaultInstance());
  }

  long id(int index) {
    return status(index).getHeader().getMemberId();
  }

  /// {@return the index of the member that all running members follow}
  int leader() {
    List<Integer> found = new ArrayList<>();
    Eventually.within(
        PATIENCE,
        () -> "one leader",
        () -> {
          List<Integer> awake =
              indexes().filter(i -> member(i).isAlive() && !frozen.contains(i)).boxed().toList();
          List<Long> leaders = awake.stream().map(i -> status(i).getLeader()).distinct().toList();
          awake.stream().filter(i -> leaders.equals(List.of(id(i)))).forEach(found::add);
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  /// Makes a member the leader.
  void lead(int index) {
    Eventually.within(
        PATIENCE,
        member(index)::logText,
        () -> {
          int leader = leader();
          if (leader != index) {
            ask(
                leader,
                Rpc.MOVE_LEADER,
                MoveLeaderRequest.newBuilder().setTargetID(id(index)).build());
          }
          return leader == index;
        });
  }

  /// Suspends a member, so that its connections stay and no answer comes.
  void freeze(int index) {
    frozen.add(index);
    member(index).process().signal("STOP");
  }

  void thaw(int index) {
    member(index).process().signal("CONT");
    frozen.remove(index);
  }

  /// Waits until a member has applied all that is committed by now.
  void catchUp(int index) {
    Eventually.within(
        PATIENCE,
        member(index)::logText,
        () -> ask(index, Rpc.RANGE, EtcdClient.SMALLEST_READ).hasHeader());
  }

  /// Starts a member that has ended, and waits until it serves.
  void restart(int index) {
    launch(index);
    member(index).awaitReady(PATIENCE);
    // A member is healthy a moment before it lets clients in.
    Eventually.within(PATIENCE, member(index)::logText, () -> status(index).hasHeader());
  }

  /// Removes a member other than the first, and adds it again as a learner.
  void turnIntoLearner(int index) throws IOException {
    lead(0);
    String remove = Long.toHexString(id(index));
    // etcd refuses a change of members during the first seconds.
    Eventually.within(
        PATIENCE,
        member(0)::logText,
        () -> member(0).etcdctl("member", "remove", remove).exitCode() == 0);
    member(index).close();
    new LocalDisk().deleteTree(member(index).dataDirectory());
    ClusterPlan.Member place = plan.members().get(index);
    etcdctl("member add " + place.name() + " --learner --peer-urls=" + place.peerUrl());
    launch(index, "--initial-cluster-state=existing");
    Eventually.within(PATIENCE, member(index)::logText, () -> status(index).getIsLearner());
  }

  /// Changes the bucket `key` of a member behind its back.
  void change(int index, Consumer<WriteBucket> change) throws IOException {
    catchUp(index);
    member(index).stop();
    Path file = member(index).dataDirectory().resolve("member/snap/db");
    try (Db db = Db.open(new LocalDisk(), file, DbOptions.existing());
        WriteTx tx = db.begin()) {
      change.accept(tx.requireBucket(EtcdBucket.KEY.bytes()));
      tx.commit();
    }
    restart(index);
  }

  private <Q, A> A ask(int index, Rpc<Q, A> rpc, Q request) {
    try (EtcdClient own = EtcdClient.open(options(index))) {
      return own.askOnce(own.endpoints().getFirst(), rpc, request, CALL_LIMIT);
    }
  }

  private IntStream indexes() {
    return IntStream.range(0, plan.members().size());
  }

  @Override
  public void close() {
    client.close();
    members().forEach(RealEtcd::close);
  }
}
