package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.PutResponse;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Members that were started for each other.
public final class Cluster implements AutoCloseable {
  /// Members that may join later. Their ports are chosen with the others: nobody else gets them.
  static final int LATER_MAX = 8;

  private static final int FILL_AT_ONCE = 200;

  private final ClusterPlan plan;
  private final Path folder;
  private final List<String> flags;
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private int placesUsed;

  private Cluster(ClusterPlan plan, Path folder, List<String> flags) {
    this.plan = plan;
    this.folder = folder;
    this.flags = List.copyOf(flags);
  }

  /// {@return a cluster without members so far, which will be at the places of that plan}
  public static Cluster planned(ClusterPlan plan, Path folder, List<String> flags) {
    return new Cluster(plan, folder, flags);
  }

  /// Starts a new cluster, all members at once, and waits until it serves.
  static Cluster found(Path folder, List<Kind> kinds, String... flags) {
    return found(ClusterPlan.of(kinds.size() + LATER_MAX), folder, kinds, flags);
  }

  /// The same with TLS between the members, for which the flags must name certificates.
  static Cluster foundWithTls(Path folder, List<Kind> kinds, String... flags) {
    return found(ClusterPlan.of(kinds.size() + LATER_MAX).withTlsPeers(), folder, kinds, flags);
  }

  private static Cluster found(ClusterPlan plan, Path folder, List<Kind> kinds, String... flags) {
    Cluster cluster = new Cluster(plan, folder, List.of(flags));
    cluster.begin(kinds, kinds.size());
    return cluster;
  }

  /// A cluster whose last founder has not begun yet.
  ///
  /// @param last one of the founders in `cluster`, and not among its members
  record Incomplete(Cluster cluster, Member last, ClusterPlan founders) {
    /// {@return what `--initial-cluster` says to one more member}
    ClusterPlan with(Member joining) {
      return new ClusterPlan(
          founders.token(),
          Stream.concat(founders.members().stream(), Stream.of(joining.place())).toList());
    }

    /// The last one comes.
    void complete() {
      cluster.members.add(last);
      last.start(founders, "new");
    }
  }

  /// Starts a new cluster without the last of its founders, and waits until it serves.
  static Incomplete foundWithoutLast(Path folder, List<Kind> kinds, String... flags) {
    Cluster cluster = new Cluster(ClusterPlan.of(kinds.size() + LATER_MAX), folder, List.of(flags));
    return cluster.begin(kinds, kinds.size() - 1);
  }

  private Incomplete begin(List<Kind> kinds, int atOnce) {
    kinds.forEach(Kind::programs);
    try {
      kinds.forEach(this::place);
      ClusterPlan founders = present();
      Member last = members.getLast();
      members.subList(atOnce, members.size()).clear();
      members.forEach(member -> member.start(founders, "new"));
      awaitReady();
      return new Incomplete(this, last, founders);
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  /// {@return one more member, which is neither started nor known to the others}
  public Member place(Kind kind) {
    ClusterPlan.Member place = plan.members().get(placesUsed++);
    Member member = new Member(place, folder.resolve(place.name()), kind, flags);
    members.add(member);
    return member;
  }

  /// Ends a member for good.
  void forget(Member member) {
    member.close();
    members.remove(member);
  }

  /// {@return those who belong to it now, in the order in which they came}
  public List<Member> members() {
    return members;
  }

  /// {@return what `--initial-cluster` says of the present members}
  public ClusterPlan present() {
    return new ClusterPlan(plan.token(), members.stream().map(Member::place).toList());
  }

  public void awaitReady() {
    try {
      members.forEach(Member::awaitReady);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + lastWords(), e);
    }
  }

  /// {@return the member that all running ones follow}
  public Member awaitLeader() {
    List<Member> found = new ArrayList<>();
    Eventually.within(
        Member.PATIENCE,
        () -> "one leader\n" + lastWords(),
        () -> {
          Map<Member, StatusResponse> told = new LinkedHashMap<>();
          members.stream()
              .filter(Member::isAwake)
              .forEach(member -> told.put(member, member.status()));
          List<Long> leaders =
              told.values().stream().map(StatusResponse::getLeader).distinct().toList();
          told.entrySet().stream()
              .filter(entry -> leaders.equals(List.of(entry.getValue().getHeader().getMemberId())))
              .forEach(entry -> found.add(entry.getKey()));
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  /// Waits until every member serves, follows the one leader and holds the same as the others.
  ///
  /// @return the revision that was compared
  public long agree() {
    awaitReady();
    awaitLeader();
    long revision = members.getFirst().catchUp();
    Map<String, String> hashes = new LinkedHashMap<>();
    for (Member member : members) {
      Eventually.within(
          Member.PATIENCE,
          () -> member.name() + " has revision " + revision + "\n" + lastWords(),
          () -> {
            try (Client client = member.connect()) {
              HashKVResponse answer = client.hashKv(revision);
              hashes.put(
                  member.name() + " " + member.kind(),
                  Integer.toUnsignedString(answer.getHash()) + "/" + answer.getCompactRevision());
              return true;
            }
          });
    }
    assertThat(hashes.values().stream().distinct())
        .as("hashes at revision %d: %s", revision, hashes)
        .hasSize(1);
    return revision;
  }

  /// Runs the etcdctl of the first member, with the endpoints of all that run.
  ProgramRun etcdctl(String... words) {
    List<String> all = new ArrayList<>(List.of("--endpoints=" + endpoints()));
    all.addAll(List.of(words));
    return members.getFirst().kind().programs().etcdctl(all);
  }

  /// {@return the id of a member, as etcdctl wants it}
  String idOf(Member member) {
    return insist("member", "list")
        .out()
        .lines()
        .filter(line -> line.contains(member.place().peerUrl()))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow(() -> new AssertionError(member.name() + " is not listed"));
  }

  /// Runs an etcdctl command until it is done: right after a change of the members, etcd refuses
  /// the next one for some seconds.
  ProgramRun insist(String... words) {
    ProgramRun[] last = new ProgramRun[1];
    Eventually.within(
        Member.PATIENCE,
        () -> "etcdctl " + String.join(" ", words) + ": " + last[0] + "\n" + lastWords(),
        () -> {
          last[0] = etcdctl(words);
          return last[0].exitCode() == 0 || wasDone(String.join(" ", words), last[0]);
        });
    return last[0];
  }

  /// {@return whether a change was refused because an earlier try made it, whose answer got lost}
  public static boolean wasDone(String command, ProgramRun run) {
    return (command.contains("member add") && run.err().contains("Peer URLs already exists"))
        || (command.contains("member remove") && run.err().contains("member not found"))
        || (command.contains("member promote") && run.err().contains("promote a learner member\n"));
  }

  /// Moves leadership there, again if an election comes between.
  ProgramRun makeLeader(Member next) {
    String id = idOf(next);
    ProgramRun[] last = new ProgramRun[1];
    Eventually.within(
        Member.PATIENCE,
        () -> next.name() + " leads: " + last[0] + "\n" + lastWords(),
        () -> {
          last[0] = etcdctl("move-leader", id);
          return last[0].exitCode() == 0 && awaitLeader() == next;
        });
    return last[0];
  }

  /// Starts a member that was added, once all know of it: it ends if it asks one that does not.
  public void startAdded(Member member) {
    members.stream().filter(Member::isAwake).forEach(Member::catchUp);
    member.start(present(), "existing");
  }

  /// Adds a member to the cluster, starts it and waits until it serves.
  Member join(Kind kind) {
    Member member = place(kind);
    insist("member", "add", member.name(), "--peer-urls=" + member.place().peerUrl());
    startAdded(member);
    awaitReady();
    return member;
  }

  /// Removes a member from the cluster, and waits until it ends: it must by itself.
  void leave(Member member) {
    insist("member", "remove", idOf(member));
    awaitEnd(member);
    if (member.kind() == Kind.OURS) {
      assertThat(member.running().exitCode()).as(member::lastWords).isZero();
    }
    forget(member);
  }

  public void awaitEnd(Member member) {
    Eventually.within(
        Member.PATIENCE,
        () -> member.name() + " ends, since it was removed\n" + member.lastWords(),
        () -> !member.isRunning());
  }

  /// Puts that many keys, hundreds at a time. What is refused is put again: a member that has just
  /// started on a busy machine may not do all of them in the time of one call.
  void fill(String prefix, int count) {
    fill(prefix, count, FILL_AT_ONCE);
  }

  void fill(String prefix, int count, int atOnce) {
    try (Client client = awaitLeader().connect()) {
      Deque<Integer> left = new ArrayDeque<>();
      IntStream.range(0, count).forEach(left::add);
      Eventually.within(
          Member.PATIENCE,
          () -> left.size() + " of " + count + " keys are still to put\n" + lastWords(),
          () -> {
            while (!left.isEmpty()) {
              putSome(client, prefix, left, atOnce);
            }
            return true;
          });
    }
  }

  /// Takes away what was put.
  private static void putSome(Client client, String prefix, Deque<Integer> left, int atOnce)
      throws Exception {
    Map<Integer, ListenableFuture<PutResponse>> answers = new LinkedHashMap<>();
    while (!left.isEmpty() && answers.size() < atOnce) {
      int key = left.remove();
      answers.put(
          key,
          ClientCalls.futureUnaryCall(
              client.channel().newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT),
              Ask.put(prefix + key, "value of " + key).build()));
    }
    for (Map.Entry<Integer, ListenableFuture<PutResponse>> answer : answers.entrySet()) {
      try {
        answer.getValue().get();
      } catch (ExecutionException refused) {
        left.add(answer.getKey());
      }
    }
  }

  String endpoints() {
    return members.stream()
        .filter(Member::isAwake)
        .map(member -> member.place().clientUrl())
        .collect(Collectors.joining(","));
  }

  private String lastWords() {
    return members.stream().map(Member::lastWords).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    members.forEach(Member::close);
  }
}
