package io.fireweed.it.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.state.agent.UserWatch;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// An agent notices changed users between its runs. The next regular run is an hour away here.
@Tag("guards")
@Tag("release")
class UserChangesIT extends Scenarios {
  private void begin(Kind kind) {
    site.size = 1;
    site.every = "1h";
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: root, password: x";
    m1.kind = kind;
    m1.start();
    site.write("base");
    List.of("root", "fired", "retired").forEach(m1::addUser);
    asRoot("user grant-role root root");
  }

  private String asRoot(String words) {
    return m1.etcdctl(words + " --user root:x --command-timeout 60s --dial-timeout 60s")
        .requireSuccess()
        .out();
  }

  private RunningAgent startAgent() throws IOException {
    RunningAgent agent = m1.agent().awaitWatching(m1.header().getRevision());
    agent.awaitLog("; watching");
    return agent;
  }

  private Folder saved() throws IOException {
    return site.catalog().folders().getFirst();
  }

  private void awaitHead(RunningAgent agent, Predicate<Head> condition) {
    Eventually.within(
        Site.PATIENCE, agent::log, () -> saved().head().filter(condition).isPresent());
  }

  private void changeAndAwaitSnapshot(RunningAgent agent, String change) throws IOException {
    ObjectName before = saved().head().orElseThrow().base();
    asRoot(change);
    awaitHead(agent, head -> !head.base().equals(before));
  }

  @ParameterizedTest
  @EnumSource
  @ReleaseCases({2, 6})
  void aDeletedUserStaysDeletedWhenTheDiskIsLost(Kind kind) throws IOException {
    begin(kind);
    asRoot("auth enable");
    try (RunningAgent agent = startAgent()) {
      changeAndAwaitSnapshot(agent, "user delete fired");
      agent.await(RunningAgent.stored(site.write("secret")));
      site.lose(m1);
    }
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    assertThat(asRoot("user list")).contains("retired").doesNotContain("fired");
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  void enablingAuthenticationIsAChangeToo(Kind kind) throws IOException {
    begin(kind);
    try (RunningAgent agent = startAgent()) {
      changeAndAwaitSnapshot(agent, "auth enable");
    }
  }

  @ParameterizedTest
  @EnumSource
  @ReleaseCases(6)
  void agentsThatLookAtAnIdleClusterAddNothingToItsLog(Kind kind) throws IOException {
    begin(kind);
    site.backup();
    Head head = saved().head().orElseThrow();
    ClientOptions options = m1.settings().clusters().getFirst().client();
    try (EtcdClient client = EtcdClient.open(options);
        Workspace workspace = new Workspace(m1.home.resolve("looks"))) {
      AnsweringMember member =
          new AnsweringMember(client, m1.endpoint(), client.status(m1.endpoint()));
      List<UserWatch> agents =
          List.of(new UserWatch(options, workspace), new UserWatch(options, workspace));
      long before = member.status().getRaftIndex();
      for (int round = 0; round < 5; round++) {
        m1.noteCommitted();
        for (UserWatch agent : agents) {
          assertThat(agent.look(member, head)).isEqualTo(UserWatch.Result.NOTHING_NEW);
        }
      }
      assertThat(member.status().getRaftIndex()).as("with five leases").isEqualTo(before + 5);

      asRoot("user delete fired");
      Eventually.within(
          Site.PATIENCE,
          m1::log,
          () -> agents.getFirst().look(member, head) == UserWatch.Result.CHANGED);
      assertThat(agents.getFirst().look(member, head)).isEqualTo(UserWatch.Result.NOTHING_NEW);
    }
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  void aSecondChangeIsRecordedAndWaitsForTheNextRun(Kind kind) throws IOException {
    begin(kind);
    asRoot("auth enable");
    try (RunningAgent agent = startAgent()) {
      changeAndAwaitSnapshot(agent, "user delete retired");
      asRoot("user delete fired");
      long revision = site.write("secret");
      awaitHead(agent, head -> !head.accountsSeen().equals(head.accounts()));
      agent.await(RunningAgent.stored(revision).and(RunningAgent.raising()));
      site.lose(m1);
    }
    assertThat(saved().all(ObjectKind.BASE)).hasSize(2);
    m1.fireweed("get @latest secret").ends(3, "users or roles changed");
    site.awaitStaleBackup();
    m1.node("recover").ends(3, "users or roles changed");
  }
}
