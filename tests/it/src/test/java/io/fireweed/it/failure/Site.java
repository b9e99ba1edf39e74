package io.fireweed.it.failure;

import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.MoveLeaderRequest;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.cluster.Cluster;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.durability.LoopDisk;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/// A cluster, and the machines that it runs on.
final class Site implements AutoCloseable {
  private final Path folder;
  private final Row row;
  private final Cluster cluster;
  private final List<Host> hosts = new ArrayList<>();
  private final List<LoopDisk> disks = new CopyOnWriteArrayList<>();

  Site(Path folder, Row row, Mix mix) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.row = row;
    List<ClusterPlan.Member> places = new ArrayList<>();
    for (int i = 1; i <= row.size(); i++) {
      hosts.add(new Host());
      places.add(hosts.getLast().place("m" + i));
    }
    // Pre-vote is the default of all but 3.4.
    List<String> flags =
        new ArrayList<>(
            row.needs().contains(Row.Need.SHORT_LOGS)
                ? List.of("--snapshot-count=30", "--experimental-snapshot-catchup-entries=10")
                : List.of("--snapshot-count=500", "--pre-vote"));
    if (row.isControl()) {
      // Otherwise a member with a planted fault ends before the checkers can find that fault.
      flags.add("--feature-gates=InitialCorruptCheck=false");
    }
    cluster = Cluster.planned(new ClusterPlan("faults", places), folder, flags);
    for (int i = 0; i < row.size(); i++) {
      Member member = cluster.place(mix.kind(i));
      member.runThrough(programs -> onItsHost(member, programs));
    }
  }

  void start() throws IOException {
    for (Member member : members()) {
      if (row.needs().contains(Row.Need.DISKS)) {
        disks.add(LoopDisk.assume(LoopDisk.Kind.EXT4, member.directory()));
      }
      setClock(member, Duration.ZERO);
      member.start(cluster.present(), "new");
    }
    cluster.awaitReady();
  }

  private EtcdPrograms onItsHost(Member member, EtcdPrograms programs) {
    String clock =
        row.needs().contains(Row.Need.CLOCKS) && member.kind() == Kind.OURS
            ? "LD_PRELOAD=$(ls /usr/lib/*/faketime/libfaketime.so.1) FAKETIME_CACHE_DURATION=1"
                + " FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0"
                + " FAKETIME_TIMESTAMP_FILE='%s'".formatted(clock(member))
            : "";
    Path script = folder.resolve(member.name() + ".sh");
    String text =
        "#!/bin/sh\nexec %s env %s '%s' \"$@\"\n"
            .formatted(host(member).enter(), clock, programs.etcd());
    // Written by another process: a file that this one holds open while it starts others is busy.
    ProgramRun.reading(
            text, List.of("install", "/dev/stdin", script.toString()), Map.of(), Member.PATIENCE)
        .requireSuccess();
    return new EtcdPrograms(programs.version(), script, programs.etcdctl(), programs.etcdutl());
  }

  private Path clock(Member member) {
    return folder.resolve(member.name() + ".clock");
  }

  void setClock(Member member, Duration ahead) throws IOException {
    Path next = Files.writeString(folder.resolve("clock"), "%+d\n".formatted(ahead.toSeconds()));
    Files.move(next, clock(member), StandardCopyOption.ATOMIC_MOVE);
  }

  Path folder() {
    return folder;
  }

  Cluster cluster() {
    return cluster;
  }

  List<Member> members() {
    return cluster.members();
  }

  List<Member> without(List<Member> some) {
    return members().stream().filter(member -> !some.contains(member)).toList();
  }

  List<LoopDisk> disks() {
    return disks;
  }

  Host host(Member member) {
    return hosts.get(members().indexOf(member));
  }

  /// Lets each of `some` treat each of `others` in that way.
  void oneWay(List<Member> some, List<Member> others, BiConsumer<Host, Host> treat) {
    some.forEach(one -> others.forEach(other -> treat.accept(host(one), host(other))));
  }

  void bothWays(List<Member> some, List<Member> others, BiConsumer<Host, Host> treat) {
    oneWay(others, some, treat);
    oneWay(some, others, treat);
  }

  void heal() {
    hosts.forEach(Host::heal);
  }

  /// Moves leadership there, again if an election comes between.
  void makeLeader(Member next) {
    Eventually.within(
        Member.PATIENCE,
        next::lastWords,
        () -> {
          Member leader = cluster.awaitLeader();
          if (leader != next) {
            try (Client client = leader.connect()) {
              long id = next.status().getHeader().getMemberId();
              client.call(
                  MaintenanceGrpc.getMoveLeaderMethod(),
                  MoveLeaderRequest.newBuilder().setTargetID(id).build());
            }
          }
          return leader == next;
        });
  }

  @Override
  public synchronized void close() throws IOException {
    cluster.close();
    hosts.forEach(Host::close);
    while (!disks.isEmpty()) {
      disks.removeLast().close();
    }
  }
}
