package io.fireweed.bench.member;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// A cluster in the contest. As a target it is called through all its members alike.
final class Team implements Target, AutoCloseable {
  private final EtcdPrograms programs;
  private final ClusterPlan plan;
  private final Path folder;
  private final Optional<Certified> tls;
  private final List<Contender> members = new ArrayList<>();

  private Team(EtcdPrograms programs, ClusterPlan plan, Path folder, Optional<Certified> tls) {
    this.tls = tls;
    this.programs = programs;
    this.plan = plan;
    this.folder = folder;
  }

  /// Starts the members, on the directories of their names in `folder` if those are there.
  static Team start(EtcdPrograms programs, ClusterPlan plan, Path folder, String... flags) {
    return start(new Team(programs, plan, folder, Optional.empty()), flags);
  }

  /// Starts new members that speak TLS.
  static Team startWithTls(EtcdPrograms programs, int memberCount, Path folder) throws IOException {
    return start(
        new Team(programs, Certified.plan(memberCount), folder, Optional.of(Certified.in(folder))));
  }

  private static Team start(Team team, String... flags) {
    for (ClusterPlan.Member member : team.plan.members()) {
      team.members.add(
          Contender.launch(
              team.programs, team.plan, member, team.directory(member), "new", team.tls, flags));
    }
    team.members.forEach(Contender::awaitReady);
    return team;
  }

  /// Starts a member that was added, and returns at once. It is the caller's to close.
  Contender launch(ClusterPlan.Member added) {
    List<ClusterPlan.Member> all = new ArrayList<>(plan.members());
    all.add(added);
    return Contender.launch(
        programs, new ClusterPlan(plan.token(), all), added, directory(added), "existing", tls);
  }

  Path directory(ClusterPlan.Member member) {
    return folder.resolve(member.name());
  }

  List<Contender> members() {
    return members;
  }

  Contender leader() throws IOException {
    for (Contender member : members) {
      StatusResponse status = member.status();
      if (status.getLeader() == status.getHeader().getMemberId()) {
        return member;
      }
    }
    throw new IOException(name() + ": nobody leads");
  }

  Target throughLeader() throws IOException {
    return new Part(this, leader().addresses());
  }

  Target throughFollowers() throws IOException {
    List<String> others = new ArrayList<>(addresses());
    others.removeAll(leader().addresses());
    return new Part(this, others);
  }

  private record Part(Team team, List<String> addresses) implements Target {
    @Override
    public String name() {
      return team.name();
    }

    @Override
    public Optional<SSLContext> tls() {
      return team.tls();
    }

    @Override
    public long cpuMicros() throws IOException {
      return team.cpuMicros();
    }
  }

  @Override
  public String name() {
    return programs.version();
  }

  @Override
  public Optional<SSLContext> tls() {
    return tls.map(Certified::client);
  }

  /// {@return what the largest member has resident}
  long residentBytes() throws IOException {
    long most = 0;
    for (Contender member : members) {
      most = Math.max(most, member.memoryBytes("VmRSS"));
    }
    return most;
  }

  @Override
  public List<String> addresses() {
    return members.stream().flatMap(member -> member.addresses().stream()).toList();
  }

  @Override
  public long cpuMicros() throws IOException {
    long micros = 0;
    for (Contender member : members) {
      micros += member.cpuMicros();
    }
    return micros;
  }

  @Override
  public void close() {
    members.forEach(Contender::close);
  }
}
