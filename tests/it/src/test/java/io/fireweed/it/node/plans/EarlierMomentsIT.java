package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Scenarios;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A plan with `--at` gives what a restore of that point gives. A revision alone does not name it.
@Tag("recovery")
@Tag("release")
class EarlierMomentsIT extends Scenarios {
  /// {@return a time at which the pin `good` was the newest point}
  private String beginWithRoot() {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: root, password: x";
    site.begin();
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    site.backup();
    m1.fireweed("pin " + site.repository + "@latest --name good").ends(0);
    String time = site.now().toString();
    site.backup();
    return time;
  }

  private void changeAndSave(String words) {
    m1.etcdctl(words).requireSuccess();
    site.backup();
  }

  private void recoverWithRootAlone() {
    m1.kill();
    m1.node("recover").ends(0);
    assertThat(m1.etcdctl("user list").requireSuccess().out()).isEqualTo("root\n");
  }

  @ParameterizedTest
  @CsvSource({
    "GO_3_4, pin:good, user add later:x",
    "GO_3_5, pin:good, auth enable",
    "GO_3_4, TIME, auth enable",
    "GO_3_5, TIME, user add later:x"
  })
  @Tag("soak")
  void aPlanHasTheUsersOfItsMoment(Kind kind, String at, String change) {
    m1.kind = kind;
    String time = beginWithRoot();
    changeAndSave(change);

    m1.fireweed("recover --at " + at.replace("TIME", time) + " --users then").ends(0);

    recoverWithRootAlone();
    site.requireRecovered();
    site.requireBackupsGoOn();
    m1.fireweed("points --max-age 1h").ends(0);
  }

  @Test
  void anOpenPlanThatGoesBackShowsInTheStatusAndInAPlainRecovery() throws IOException {
    site.size = 1;
    site.begin();
    m1.fireweed("recover").ends(0);
    assertThat(m1.fireweed("status").ends(0).text()).doesNotContain("plan ");
    m1.fireweed("recover cancel").ends(0);

    m1.fireweed("recover --at rev:5").ends(0);
    String id = site.plan().id();
    String told = "[plan-goes-back] the open plan " + id;
    m1.fireweed("status").ends(0, "warning   " + told, "revision 5", "fireweed recover cancel");
    m1.fireweed("status " + site.repository + " -w json")
        .ends(0, "\"plans_going_back\":[{\"id\":\"" + id + "\",\"revision\":5,");

    m1.kill();
    m1.node("recover").ends(0, "warning: " + told, "revision 5", "fireweed recover cancel");
    assertThat(m1.fireweed("status").ends(0).text()).doesNotContain(told);
    site.forgetAllBut(Map.of("base", "base", "last", "base"));
  }

  @Test
  void usersThatChangeWhileThePlanIsOpenNeedANewPlan() {
    beginWithRoot();
    m1.fireweed("recover --at pin:good").ends(0);
    changeAndSave("user add later:x");
    m1.kill();
    m1.node("recover").ends(4, "[users-differ]", "fireweed recover cancel", "--at pin:good");
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover --at pin:good --users then").ends(0);
    m1.fireweed("pin " + site.repository + " --remove good").ends(0);
    recoverWithRootAlone();
  }

  @Test
  void usersThatWereUndoneDoNotComeBackWithTheNextOutage() {
    beginWithRoot();
    changeAndSave("user add later:x");
    m1.fireweed("recover --at pin:good --users then").ends(0);
    recoverWithRootAlone();
    m1.wipe();

    m1.fireweed("ls @latest").ends(3, "@pin:good");
    m1.node("recover").ends(4, "--at pin:good --users then");
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover --at pin:good --users then").ends(0);
    recoverWithRootAlone();
  }

  @Test
  void aPlanWhoseBaseHasExpiredIsRefused() {
    m1.fireweed("recover --at " + beginWithRoot()).ends(0);
    m1.fireweed("pin " + site.repository + " --remove good").ends(0);
    changeAndSave("user add later:x");
    m1.fireweed("expire --keep-last 1 --confirm --now").ends(0);
    m1.kill();

    m1.node("recover").ends(3, "expired", "recover cancel");
    assertThat(m1.findPid()).isEmpty();
  }

  @Test
  void aTimeInAHoleIsNoMoreWholeInAPinOrPlanThanInARestore() {
    site.size = 1;
    site.begin();
    m1.put("before", "also-before");
    Instant time = site.now();
    m1.put("after", "also-after");
    m1.compact();
    site.backup();
    String loss = "may lie among them";

    m1.fireweed("ls @" + time).ends(3, loss);
    m1.follow(m1.fireweed("pin @" + time + " --name then").ends(4, loss), "pin")
        .ends(0, "revision 9");
    m1.fireweed("recover --at " + time).ends(0, loss);
    m1.kill();
    m1.node("recover").ends(3, loss);
  }

  @Test
  void aTimeAfterARestoreDoesNotHaveTheUsersThatItUndid() {
    beginWithRoot();
    changeAndSave("user add later:x");
    m1.kill();
    restorePoint("@pin:good --users then", List.of(m1));
    m1.header();
    Instant time = site.now();
    site.backup();

    m1.fireweed("ls @" + time).ends(3, "a cluster that was replaced");
  }

  @ParameterizedTest
  @CsvSource({"user add later:x, 3", "get base, 0"})
  void anUpgradeHidesNoChangeOfUsers(String change, int exitCode) {
    site.size = 1;
    m1.kind = Kind.GO_3_4;
    site.begin();
    m1.etcdctl(change).requireSuccess();
    Instant time = site.now();
    m1.kill();
    m1.kind = Kind.GO_3_5;
    m1.id = "upgraded";
    m1.start();
    site.backup();

    m1.fireweed("ls @" + time).ends(exitCode, exitCode == 3 ? "users or roles" : "segment");
  }
}
