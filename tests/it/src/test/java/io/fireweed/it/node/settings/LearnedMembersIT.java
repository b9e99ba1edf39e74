package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Machines whose configuration lists only their own member, as `init --discover` writes it.
@Tag("recovery")
@Tag("release")
class LearnedMembersIT extends Scenarios {
  @BeforeEach
  void begin() {
    site.clusterSettings = ", learn-members: on";
    site.all().forEach(box -> box.listed = Optional.of(List.of(box)));
    site.begin();
    List.of(m2, m3).forEach(site::backup);
  }

  @Test
  void aChangeOfMembersNeedsNoEdit() throws IOException {
    m1.removeMember(m3.header().getMemberId());
    m3.wipe();
    Box m4 = site.add("m4");
    m4.listed = Optional.of(List.of(m4));
    m4.node("join --peer-urls " + m4.peerUrl).ends(0);
    List<Box> members = List.of(m1, m2, m4);
    site.write("later", members);
    members.forEach(site::backup);
    m1.fireweed("doctor").ends(0, "[m1, m2, m4] answer");

    site.lose(m1, m2, m4);
    site.onEach(members, "recover", 0);
    site.requireRecovered(members);
  }

  @Test
  void theOthersAreAskedWhetherAStoppedMemberWasRemovedOrAddedAnew() {
    long id = m2.header().getMemberId();
    m2.kill();
    m1.removeMember(id);
    m2.node("start --timeout 5s").ends(4, Code.DATA_DIR_OUTDATED, "no longer lists");

    m2.wipe();
    m2.node("guard").ends(4, Code.DATA_DIR_EMPTY);
    m1.ask(client ->
        client.ask(
            Rpc.MEMBER_ADD,
            MemberAddRequest.newBuilder().addPeerURLs(m2.peerUrl).setIsLearner(true).build()));
    m2.node("guard").ends(0);
  }

  @Test
  void machinesThatHaveEachRestoredOnlyThemselvesDoNotStart() {
    site.all().forEach(Box::wipe);
    List.of(m1, m2).forEach(box -> restoreDirectories(site.repository + "@latest", List.of(box)));

    m2.node("start").ends(4, Code.FORCED_MEMBER, "was restored from the same backups");
    assertThat(m2.findPid()).isEmpty();
  }
}
