package io.fireweed.it.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A recovery has left two of three members out. Each configuration names only its own member, as
/// under kubeadm, so only the plan shows that the cluster is too small.
@Tag("operation")
@Tag("release")
class MissingMembersIT extends Scenarios {
  private static final String ONE_OF_THREE = "the cluster has 1 of 3 members";

  private void loseTwo() throws IOException {
    site.clusterSettings = ", learn-members: on";
    site.all().forEach(box -> box.listed = Optional.of(List.of(box)));
    site.begin();
    site.all().forEach(site::backup);
    site.lose(m2, m3);
    site.awaitStaleBackup();
  }

  private void recoverAlone() throws IOException {
    loseTwo();
    m1.node("recover --lost m2,m3 --without m2,m3").ends(0, ONE_OF_THREE);
    site.backup(m1);
  }

  private Box replacementOf(Box old) throws IOException {
    Box fresh = site.add(old.name);
    fresh.listed = Optional.of(List.of(fresh));
    fresh.founding = fresh.listed;
    return fresh;
  }

  private void requireNoneMissing(Box box) {
    site.backup(box);
    assertThat(
            box.fireweed("status").says("covered").text() + box.fireweed("doctor").ends(0).text())
        .doesNotContain(Code.MEMBER_LEFT_OUT.tag(), "problem  ");
  }

  @Test
  void theyAreMissedUntilTheClusterHasHadItsFormerSize() throws IOException {
    recoverAlone();
    m1.fireweed("doctor").says("problem  recovery-missed: " + ONE_OF_THREE).says("node join");
    m1.fireweed("status").ends(3, Code.MEMBER_LEFT_OUT, ONE_OF_THREE, "node join");

    Box second = replacementOf(m2);
    second.node("join --peer-urls " + second.peerUrl).ends(0);
    site.backup(m1);
    m1.fireweed("status").ends(3, "the cluster has 2 of 3 members: m3 was left out");

    m3.node("join").ends(0);
    requireNoneMissing(m1);

    m1.removeMember(m3.header().getMemberId());
    m3.kill();
    requireNoneMissing(m1);
    requireNoneMissing(second);
  }

  @Test
  void theOperatorMayKeepTheClusterSmaller() throws IOException {
    recoverAlone();
    m1.follow(m1.fireweed("doctor").ends(0), "recover stay-smaller").ends(0);
    requireNoneMissing(m1);
  }

  @Test
  void plansThatCannotBeReadAreAnAlarmUntilTheyCan() throws IOException {
    recoverAlone();
    Path step =
        new LocalDisk()
            .list(site.store().resolve("plans")).stream()
                .filter(file -> file.toString().endsWith("-built.m1.txt"))
                .findFirst()
                .orElseThrow();
    byte[] whole = Files.readAllBytes(step);
    Files.writeString(step, "damaged");
    m1.fireweed("backup").ends(0, Code.CHECK_SKIPPED, "lacks members", ONE_OF_THREE);

    Files.write(step, whole);
    assertThat(m1.fireweed("backup").ends(0).text()).doesNotContain("lacks members");
  }

  @Test
  void aSecondRecoveryDoesNotForgetThem() throws IOException {
    recoverAlone();
    site.lose(m1);
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    site.backup(m1);
    m1.fireweed("status").ends(3, Code.MEMBER_LEFT_OUT, ONE_OF_THREE);
  }

  @Test
  void newMachinesJoinASeedMemberWhileItsPlanIsOpen() throws IOException {
    loseTwo();
    m1.node("restore --lost m2,m3").ends(0);
    m1.fireweed("recover stay-smaller").ends(4, Code.RECOVERY_IN_PROGRESS);
    List<Box> fresh = List.of(replacementOf(m2), replacementOf(m3));
    fresh.forEach(box -> box.node("join --peer-urls " + box.peerUrl).ends(0));
    assertThat(site.plan().state(site.now())).isEqualTo(Plan.State.FINISHED);
    site.requireRecovered(List.of(m1, fresh.getFirst(), fresh.getLast()));
    requireNoneMissing(m1);
  }
}
