package io.fireweed.it.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members come, go and restart, and nobody is alarmed or refused for that.
@Tag("guards")
@Tag("release")
class MemberChangesAreOrdinaryIT extends Scenarios {
  @Test
  void anAddedMemberIsNoChangeOfUsers() throws IOException {
    site.all().forEach(box -> box.kind = Kind.GO_FROM_3_5);
    site.begin();
    Box m4 = site.add("m4");
    m1.ask(client ->
        client.ask(
            Rpc.MEMBER_ADD,
            MemberAddRequest.newBuilder().addPeerURLs(m4.peerUrl).setIsLearner(true).build()));

    assertThat(m1.fireweed("backup").ends(0).text()).doesNotContain("users");
    m2.fireweed("backup").ends(0);
    assertThat(site.catalog().folders())
        .allMatch(folder -> folder.head().orElseThrow().findAuthRevision().isPresent());
  }

  @Test
  void noRecoveryWaitsForTheAddressOfARemovedMember() throws IOException {
    site.begin();
    site.backup(m3);
    m1.removeMember(m3.header().getMemberId());
    m3.kill();
    List.of(m3, m1).forEach(site::backup);
    m1.fireweed("status").ends(0);
    m1.fireweed("doctor").ends(0);

    for (int loss = 0; loss < 2; loss++) {
      site.lose(m1, m2);
      site.onEach(List.of(m1, m2), "recover --timeout 1m", 0);
      site.requireRecovered(List.of(m1, m2));
      site.backup(m1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noRecoveryWaitsForTheMembersOfAClusterThatWasShrunkToOne(boolean isEachStepSaved)
      throws IOException {
    site.begin();
    site.clock.pass(site.now().plus(Duration.ofMinutes(5)));
    List.of(m2, m3).forEach(site::backup);
    m1.removeMember(m3.header().getMemberId());
    m3.kill();
    if (isEachStepSaved) {
      List.of(m1, m2).forEach(site::backup);
    }
    m1.removeMember(m2.header().getMemberId());
    m2.kill();
    m1.listed = Optional.of(List.of(m1));
    site.write("alone");
    site.backup(m1);

    site.lose(m1);
    site.awaitStaleBackup();
    m1.node("recover --timeout 20s").ends(0);
    site.requireRecovered(List.of(m1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRecoveryStillWaitsForTheMembersThatAForcedOneHasLeft(boolean areEndpointsCorrected) {
    site.begin();
    site.backup(m2);
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    m1.force();
    if (areEndpointsCorrected) {
      m1.listed = Optional.of(List.of(m1));
    }
    site.backup(m1);
    site.lose(m1);

    m1.node("recover").says(Code.OLD_CLUSTER_MAY_BE_RUNNING).says("an answer from");
  }

  @Test
  void endpointsThatLackANewMemberAreAWarningAtFirstAndAnAlarmLater() throws IOException {
    site.begin();
    site.backup(m2);
    Box m4 = site.add("m4");
    m4.listed = Optional.of(List.of(m1, m2, m3, m4));
    m4.node("join --peer-urls " + m4.peerUrl).ends(0);

    m1.fireweed("backup").ends(0, "no address for m4");
    m1.fireweed("status").ends(0);
    m1.withClock("+11m", "backup").ends(0);
    m1.withClock("+11m", "status").ends(3, "no address for m4");
  }

  @Test
  void endpointsThatLackAChangedUrlAreAWarningAtFirstAndAnAlarmLater() {
    site.begin();
    site.backup(m2);
    String moved = "http://127.0.0.1:" + FreePorts.one();
    m3.kill();
    site.etcdFlags = "--listen-client-urls %s --advertise-client-urls %<s".formatted(moved);
    m3.start();
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () ->
            m1.ask(EtcdClient::members).stream()
                .anyMatch(member -> member.getClientURLsList().contains(moved)));

    m1.fireweed("backup").ends(0, "no address for m3");
    m1.fireweed("backup").ends(0, "no address for m3");
    m1.fireweed("status").ends(0);
    m1.withClock("+11m", "backup").ends(0);
    m1.withClock("+11m", "status").ends(3, Code.WRONG_SETTING, "no address for m3");
  }

  @Test
  void aMemberThatARecoveryLeftOutIsNoWrongSetting() throws IOException {
    site.begin();
    site.lose(m2, m3);
    site.onEach(List.of(m1, m2), "recover --lost m3 --without m3", 0);
    String second = "file:" + site.folder.resolve("second");
    m1.fireweed("init " + second).ends(0);
    site.second = Optional.of(second);

    for (Box box : List.of(m1, m1, m2, m3)) {
      assertThat(box.fireweed("backup").ends(0, Code.MEMBER_LEFT_OUT).text())
          .doesNotContain(Code.WRONG_SETTING.tag());
    }
    Call status = m1.fireweed("status").ends(3, Code.MEMBER_LEFT_OUT, "m3 was left out");
    Call doctor = m1.fireweed("doctor").ends(0, Code.MEMBER_LEFT_OUT, "fireweed node join");
    assertThat(status.text()).contains("Use that machine's own configuration");
    assertThat(status.text() + doctor.text()).doesNotContain(Code.WRONG_SETTING.tag());

    m2.listed = Optional.of(List.of(m1, m2, m3, site.add("stranger")));
    m2.fireweed("doctor").ends(3, Code.WRONG_SETTING, "cluster.endpoints lists");
    m2.listed = Optional.empty();

    m3.follow(status, "node join", Map.of(m1.configure().toString(), m3.configure().toString()))
        .ends(0);
    site.all().forEach(site::backup);
    m1.fireweed("status").ends(0);
  }

  @Test
  void theLearnerOfARecoveredClusterIsAMemberThatWasLeftOut() throws IOException {
    site.size = 1;
    m1.start();
    m1.header();
    m1.etcdctl("member add m2 --learner --peer-urls " + m2.peerUrl).requireSuccess();
    m2.founding = Optional.of(List.of(m1, m2));
    m1.listed = m2.founding;
    m2.listed = m2.founding;
    site.etcdFlags = "--initial-cluster-state existing";
    m2.start();
    m2.ask(client -> client.status(m2.endpoint()));
    site.write("base", List.of(m1));
    site.backup(m1);
    site.lose(m1, m2);
    site.onEach(List.of(m1, m2), "recover --timeout 1m", 0);

    assertThat(m1.fireweed("backup").ends(0, Code.MEMBER_LEFT_OUT, "m2 was left out").text())
        .doesNotContain(Code.WRONG_SETTING.tag());

    m2.node("join --peer-urls " + m2.peerUrl).ends(0);
    List.of(m1, m2).forEach(site::backup);
    m1.fireweed("status").ends(0);
  }

  @Test
  void aLearnerHasStartedOnceItHasCaughtUp() {
    site.size = 1;
    site.begin();
    m1.etcdctl("member add m2 --learner --peer-urls " + m2.peerUrl).requireSuccess();
    m2.founding = Optional.of(List.of(m1, m2));
    m2.listed = m2.founding;
    site.etcdFlags = "--initial-cluster-state existing";
    m2.start();
    m2.ask(client -> client.status(m2.endpoint()));
    assertThat(m1.fireweed("doctor").ends(0, "there is no recent backup from m2").text())
        .doesNotContain("no answer");
    site.backup(m2);
    m2.node("stop").ends(0);
    assertThat(m1.fireweed("doctor").ends(0, "no answer from the learner m2").text())
        .doesNotContain("no recent backup");
    long missed = site.write("missed");

    m2.node("start --timeout 15s").ends(0, "this member is a learner");

    StatusResponse status = m2.ask(client -> client.status(m2.endpoint()));
    assertThat(status.getIsLearner()).isTrue();
    assertThat(status.getHeader().getRevision()).isEqualTo(missed);
    m2.node("wait --timeout 1s").ends(6, Code.MEMBER_NOT_READY, "to vote");

    m1.wipe();
    m1.fireweed("doctor").ends(3, "node recover", "if m2 is a learner, run the recovery there too");
  }

  @Test
  void aJoinSaysWhatToDoAboutAnotherLearner() {
    site.size = 1;
    site.begin();
    m1.etcdctl("member add m2 --learner --peer-urls " + m2.peerUrl).requireSuccess();
    m2.founding = Optional.of(List.of(m1, m2));
    site.etcdFlags = "--initial-cluster-state existing";
    m2.start();
    long learner = m2.ask(client -> client.status(m2.endpoint())).getHeader().getMemberId();
    String promotion = "member promote " + Long.toHexString(learner);
    m3.listed = Optional.of(List.of(m1, m2, m3));

    Call join = m3.node("join --peer-urls " + m3.peerUrl).says("too many learner");

    assertThat(join.text()).contains("etcdctl " + promotion);
    Eventually.within(Site.PATIENCE, site::lastWords, () -> m1.etcdctl(promotion).exitCode() == 0);
    join.ends(0);
  }

  @Test
  void theComplaintsOfARetiredMachineEndWithItsBackups() throws IOException {
    site.begin();
    site.backup(m2);
    m3.memberSettings = ", founder: nobody";
    site.backup(m3);
    m1.fireweed("status").ends(3, "member.founder");
    m1.removeMember(m3.header().getMemberId());
    m3.kill();
    site.awaitStaleBackup();

    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> {
          site.backup(m1);
          return m1.fireweed("status").exitCode() == 0;
        });
    assertThat(m1.fireweed("doctor").ends(0).text()).doesNotContain(m3.id);
  }

  /// Go's etcd binds its peer port before it reads its db, and answers there only afterwards.
  @Test
  void aMemberThatIsStartingIsNotWarnedOf() throws IOException {
    site.begin();
    m3.kill();
    try (ServerSocket _ =
        new ServerSocket(Endpoint.parse(m3.peerUrl).port(), 50, InetAddress.getLoopbackAddress())) {
      List<Call> calls = List.of(m1.fireweed("backup"), m2.node("start"));
      assertThat(site.finish(calls, 0)).doesNotContain("may have later writes");
    }
  }
}
