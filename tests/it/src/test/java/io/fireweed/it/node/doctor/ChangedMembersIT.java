package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.MemberUpdateRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What `doctor` says after the member list was changed by hand. Each configuration names only its
/// own member, as under kubeadm, so no endpoint gives a mistake away.
@Tag("operation")
@Tag("release")
class ChangedMembersIT extends Scenarios {
  private static final String TWO_LEFT = "m2, m3 can still form a quorum";
  private static final String ALL_RIGHT = "found their settings right";

  @BeforeEach
  void begin() {
    site.clusterSettings = ", learn-members: on";
    site.every = "1h";
    site.all().forEach(box -> box.listed = Optional.of(List.of(box)));
    site.begin();
    site.backup(m2);
  }

  private void forceTheFirst() {
    m1.noteCommitted();
    site.kill(site.all());
    m1.force();
    m1.put("forced");
    m1.kill();
    m1.start();
    m1.header();
  }

  private static void requireNoAlarm(Box box) {
    assertThat(box.fireweed("doctor").ends(0).text())
        .doesNotContain(Code.FORCED_MEMBER.tag(), Code.WRONG_SETTING.tag());
  }

  @Test
  @Tag("soak")
  void theMembersThatAForcedOneHasLeftAreNamedUntilTooFewAreLeftForAQuorum() {
    forceTheFirst();
    m1.fireweed("doctor").ends(3, Code.FORCED_MEMBER, TWO_LEFT, "fireweed node join");
    site.backup(m1);
    m1.fireweed("doctor").ends(3, Code.FORCED_MEMBER, TWO_LEFT);

    m2.wipe();
    m2.listed = Optional.of(List.of(m1, m2));
    m2.node("join --peer-urls " + m2.peerUrl).ends(0);
    requireNoAlarm(m1);

    site.backup(m1);
    m1.removeMember(m2.header().getMemberId());
    m2.kill();
    requireNoAlarm(m1);
  }

  @Test
  void aForcedMemberThatStaysAloneIsWarnedOfAfterADayAndAcceptedAfterAMonth() {
    forceTheFirst();
    site.backup(m1);

    site.backup(m1);
    site.clock.pass(site.now().plus(Duration.ofHours(25)));
    site.backup(m1);
    m1.fireweed("doctor").ends(0, Code.FORCED_MEMBER, TWO_LEFT);

    site.clock.pass(site.now().plus(Duration.ofDays(30)));
    site.backup(m1);
    requireNoAlarm(m1);
  }

  @Test
  @Tag("soak")
  void theDayOfFailingBeginsWhenABackupSeesTheForcing() {
    site.backup(m1);
    forceTheFirst();
    site.clock.pass(site.now().plus(Duration.ofDays(3)));
    m1.fireweed("doctor").ends(3, Code.FORCED_MEMBER, TWO_LEFT);
    for (int run = 0; run < 2; run++) {
      site.backup(m1);
      assertThat(m1.fireweed("doctor").ends(3).text()).containsPattern("FAILED.*" + TWO_LEFT);
    }
  }

  @Test
  void aPlannedRemovalOfAllOthersIsNoAlarm() {
    for (Box box : List.of(m3, m2)) {
      m1.removeMember(box.header().getMemberId());
      box.kill();
    }
    requireNoAlarm(m1);
    site.backup(m1);
    requireNoAlarm(m1);
  }

  private void listTheThirdAt(String url) {
    MemberUpdateRequest update =
        MemberUpdateRequest.newBuilder().setID(m3.header().getMemberId()).addPeerURLs(url).build();
    m1.ask(client -> client.ask(Rpc.MEMBER_UPDATE, update));
    site.all().forEach(Box::header);
  }

  @Test
  void aWrongPeerUrlIsFoundOnEveryMachineUntilTheMemberListensThere() {
    String moved = "http://127.0.0.1:" + FreePorts.one();
    site.backup(m3);
    listTheThirdAt(moved);
    m3.fireweed("backup").ends(0, Code.WRONG_SETTING, moved);
    List.of(m1, m2).forEach(site::backup);
    for (Box box : List.of(m1, m3)) {
      assertThat(box.fireweed("doctor").ends(3, Code.WRONG_SETTING, moved, "member update").text())
          .doesNotContain(ALL_RIGHT);
    }

    // etcd ignores --initial-advertise-peer-urls by now, so that flag may stay as it was.
    m3.kill();
    m3.peerListen = Optional.of(moved);
    m3.start();
    site.all().forEach(Box::header);
    site.all().forEach(site::backup);
    for (Box box : List.of(m1, m3)) {
      assertThat(box.fireweed("doctor").ends(0, ALL_RIGHT).text()).doesNotContain(moved);
    }
  }

  @Test
  void aPeerUrlWithTheClientPortOrTheWrongSchemeIsFound() {
    site.all().forEach(site::backup);
    listTheThirdAt(m3.clientUrl);
    m1.fireweed("doctor").ends(3, Code.WRONG_SETTING, "peer URL " + m3.clientUrl);

    String secure = m3.peerUrl.replace("http", "https");
    listTheThirdAt(secure);
    site.all().forEach(site::backup);
    m3.fireweed("doctor").ends(3, Code.WRONG_SETTING, secure);
    assertThat(m1.fireweed("doctor").says(secure).text()).doesNotContain(ALL_RIGHT);
  }
}
