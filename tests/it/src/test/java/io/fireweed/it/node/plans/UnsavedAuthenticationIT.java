package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Authentication was enabled, and the backups had no login. No recovery may open the cluster to
/// everybody unless the operator allows that.
@Tag("recovery")
@Tag("release")
class UnsavedAuthenticationIT extends Scenarios {
  private static final String FLAG = "--allow-open-cluster";

  private void lockTheBackupsOut() {
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    m1.etcdctl("auth enable").requireSuccess();
    m1.fireweed("backup").ends(4, Code.LOGIN_REFUSED);
    site.clusterSettings = ", user: root, password: x";
    m1.noteCommitted();
    m1.header();
  }

  private void begin(int size) {
    site.size = size;
    site.etcdFlags = "--bcrypt-cost 4";
    site.begin();
  }

  private static void requireLogin(Box box) {
    assertThat(box.etcdctl("get base").err()).contains("user name is empty");
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  void theOnlyMemberIsNotStartedOpenWithoutTheFlag(Kind kind) throws IOException {
    m1.kind = kind;
    begin(1);
    lockTheBackupsOut();
    site.lose(m1);

    m1.node("recover").ends(4, Code.AUTHENTICATION_NOT_SAVED, FLAG);
    assertThat(m1.findPid()).isEmpty();
    assertThat(site.plans().all()).isEmpty();

    m1.node("recover " + FLAG).ends(3, "authentication may be off");
    site.requireRecovered();
  }

  @Test
  void allMachinesRefuseUntilOneGivesTheFlag() throws IOException {
    begin(3);
    lockTheBackupsOut();
    site.lose(m1, m2, m3);

    assertThat(site.onEach(site.all(), "recover", 4)).contains(FLAG).doesNotContain("stopping");
    assertThat(site.plan().having(Step.REPORT)).isEmpty();

    m1.fireweed("recover " + FLAG).ends(0);
    site.onEach(site.all(), "recover", 3);
    site.requireRecovered();
  }

  @Test
  void machinesWithoutADiskWaitForTheOneThatHasTheUsers() {
    begin(3);
    lockTheBackupsOut();
    site.lose(m2, m3);
    m1.kill();

    m2.node("recover --timeout 1s").ends(6, "authentication");
    m3.node("recover --lost m1 --without m1").ends(4, FLAG);
    site.onEach(site.all(), "recover", 0);
    site.requireRecovered();
    requireLogin(m2);
  }

  @Test
  void aDiskFromBeforeTheChangeDoesNotCount() {
    begin(3);
    site.write("newer");
    m3.kill();
    lockTheBackupsOut();
    site.lose(m1, m2);

    assertThat(site.onEach(site.all(), "recover", 4)).contains(FLAG);
  }

  @Test
  void goingBackUsesNoDiskAndSoNeedsTheFlag() throws IOException {
    begin(1);
    lockTheBackupsOut();
    m1.kill();
    site.awaitStaleBackup();
    m1.fireweed("recover --at rev:5").says("plan");

    m1.node("recover").ends(4, FLAG);
    assertThat(m1.kept()).isEmpty();
  }
}
