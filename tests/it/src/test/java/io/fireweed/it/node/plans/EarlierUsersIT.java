package io.fireweed.it.node.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.rows.Users;
import io.fireweed.fixtures.Eventually;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Going back to before a change of users: `app` gets a new password, and `bob` is deleted.
@Tag("recovery")
@Tag("release")
class EarlierUsersIT extends Scenarios {
  private static final String ROOT = " --user root:x";
  private static final String[] CHANGES = {"[users-differ]", "user bob was deleted", "user app "};

  private void beginWithUsers(Kind kind, int size) {
    site.size = size;
    site.all().forEach(box -> box.kind = kind);
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: root, password: x";
    site.begin();
    m1.etcdctl("role add root").requireSuccess();
    for (String user : List.of("root", "app", "bob")) {
      m1.addUser(user);
      m1.etcdctl("user grant-role %s root".formatted(user)).requireSuccess();
    }
  }

  private void pin() {
    site.backup();
    m1.fireweed("pin " + site.repository + "@latest --name good").ends(0);
  }

  private void pinAndChangeUsers(Kind kind, int size) {
    beginWithUsers(kind, size);
    m1.etcdctl("auth enable").requireSuccess();
    pin();
    for (String change :
        List.of(
            "user delete bob",
            "user delete app",
            "user add app:new",
            "user grant-role app root",
            "put /undone x")) {
      m1.etcdctl(change + ROOT).requireSuccess();
    }
    site.backup();
  }

  private static List<String> loginsOn(Box box) {
    Eventually.within(
        Site.PATIENCE,
        () -> box.name + " to answer",
        () -> box.etcdctl("get base" + ROOT).exitCode() == 0);
    assertThat(box.etcdctl("get /undone" + ROOT).requireSuccess().out()).isEmpty();
    return Stream.of("app:x", "app:new", "bob:x")
        .filter(login -> box.etcdctl("get base --user " + login).exitCode() == 0)
        .toList();
  }

  private String restore(String members, String directory) {
    return "restore %s@pin:good --members %s --output-dir %s"
        .formatted(site.repository, members, site.folder.resolve(directory));
  }

  private String extract(String file) {
    return "extract %s@pin:good --output %s".formatted(site.repository, site.folder.resolve(file));
  }

  private void startOn(String directory) {
    m1.kill();
    m1.putBack(site.folder.resolve(directory + "/m1"));
    m1.start();
  }

  @Test
  void everyWayBackAsksAndWritesNothing() throws IOException {
    pinAndChangeUsers(Kind.GO_FROM_3_5, 1);
    for (String words :
        List.of(
            "recover --at pin:good",
            "recover --at pin:good --dry-run",
            restore(site.initialCluster(m1), "a"),
            restore(site.initialCluster(m1), "a") + " --bump none",
            extract("a"))) {
      Call call = m1.fireweed(words).ends(4, CHANGES);
      assertThat(call.text())
          .contains("app has another password", "--users newest", "--users then")
          .doesNotContain("user root");
    }
    assertThat(site.folder.resolve("a")).doesNotExist();
    assertThat(site.plans().all()).isEmpty();
    assertThat(site.catalog().restores()).isEmpty();

    m1.fireweed("recover --at pin:good --users oldest").ends(2, "newest, then");
    m1.fireweed(extract("part.db") + " --prefix base").ends(0);
    m1.fireweed(restore(site.initialCluster(m1), "b").replace("pin:good", "now")).ends(0);
  }

  @ParameterizedTest
  @CsvSource({
    "GO_3_4, newest, app:new",
    "GO_FROM_3_5, newest, app:new",
    "GO_FROM_3_5, then, app:x bob:x"
  })
  void aPlanGivesEveryMachineTheChosenUsers(@Kind.Named Kind kind, String choice, String logins)
      throws IOException {
    pinAndChangeUsers(kind, 3);
    m1.fireweed("recover --at pin:good --users " + choice).ends(0, "users     those of");
    m1.fireweed("recover status -w json").ends(0, "\"users\":\"" + choice + "\"");
    site.all().forEach(Box::kill);
    assertThat(site.recover()).doesNotContain("[users-differ]", "missing");

    for (Box box : site.all()) {
      assertThat(loginsOn(box)).containsExactly(logins.split(" "));
    }
    assertThat(site.plan().find(Step.OPEN, "").orElseThrow().format())
        .isEqualTo(choice.equals("newest") ? 4 : 1);
    assertThat(site.catalog().restores().values())
        .allMatch(record -> record.users().startsWith(choice))
        .isNotEmpty();
    Optional.ofNullable(System.getProperty("record"))
        .filter(_ -> kind == Kind.GO_FROM_3_5 && choice.equals("newest"))
        .ifPresent(to -> Site.run("cp", "-r", site.store(), to));
    site.backup();
    site.backup(m2);
    m1.fireweed("points --max-age 1h").ends(0);
  }

  @Test
  void restoreAndExtractGiveTheNewestUsersAndAFileKeepsItsOwn() {
    pinAndChangeUsers(Kind.GO_FROM_3_5, 1);
    String members = site.initialCluster(m1);
    m1.fireweed(extract("a.db") + " --users newest").ends(0);
    m1.fireweed(restore(members, "a") + " --users newest").ends(0, "those changes stay");
    String ofFile =
        restore(members, "b").replace(site.repository + "@pin:good", site.folder + "/a.db");
    m1.fireweed(ofFile + " --users newest").ends(2, "keeps its own users");
    m1.fireweed(ofFile).ends(0);

    for (String directory : List.of("b", "a")) {
      startOn(directory);
      assertThat(loginsOn(m1)).containsExactly("app:new");
    }
    site.backup();
  }

  @Test
  void aPointFromBeforeAuthEnableDoesNotOpenTheCluster() {
    beginWithUsers(Kind.GO_FROM_3_5, 1);
    pin();
    m1.fireweed("recover --at pin:good --dry-run").ends(0);
    m1.etcdctl("auth enable").requireSuccess();
    site.backup();
    m1.fireweed("recover --at pin:good").ends(4, "authentication was enabled");
    m1.fireweed("recover --at pin:good --users newest").ends(0);
    m1.kill();
    site.recover();

    assertThat(loginsOn(m1)).containsExactly("app:x", "bob:x");
    assertThat(m1.etcdctl("get base").exitCode()).isNotZero();
  }

  /// No backup shows whether the user was added before or after the revision.
  @Test
  void theNewestUsersLeaveNoDoubtAboutThoseOfThePoint() {
    beginWithUsers(Kind.GO_FROM_3_5, 1);
    site.backup();
    m1.put("/kept");
    String point = "rev:" + m1.header().getRevision();
    m1.put("/undone");
    m1.addUser("late");
    site.backup();
    site.expectLost("/undone");

    String restore =
        restore(site.initialCluster(m1), "a").replace("pin:good", point) + " --dry-run";
    m1.fireweed(restore + " --users then").ends(3, "users or roles changed");
    String said = m1.fireweed(restore + " --users newest").ends(0).text();
    said +=
        m1.fireweed(extract("a.db").replace("pin:good", point) + " --users newest").ends(0).text();
    said += m1.fireweed("recover --users newest --at " + point).ends(0).text();
    m1.kill();
    assertThat(said + site.recover()).doesNotContain("users or roles changed");
  }

  @Test
  @Tag("soak")
  void aChangeThatWasTakenBackRaisesNoQuestion() {
    beginWithUsers(Kind.GO_FROM_3_5, 1);
    pin();
    m1.addUser("guest");
    site.backup();
    m1.deleteUser("guest");
    site.backup();
    assertThat(m1.fireweed("recover --at pin:good --dry-run").ends(0).text())
        .doesNotContain("users");
  }

  /// Members with other users must never get one cluster id.
  @Test
  void aRepeatedRestoreHasTheUsersOfTheFirstCallOrIsRefused() throws IOException {
    pinAndChangeUsers(Kind.GO_FROM_3_5, 1);
    Function<String, String> two =
        directory -> restore("a=http://127.0.0.1:1,b=http://127.0.0.1:2", directory) + " --bump 9";
    m1.fireweed(two.apply("a") + " --users newest --token same").ends(0);
    m1.fireweed(two.apply("b") + " --users newest").ends(0);

    m1.fireweed(two.apply("c") + " --users then --token same").ends(4, "--users newest");
    m1.fireweed(two.apply("c") + " --users newest --token same").ends(0, "those changes stay");
    m1.fireweed(two.apply("d") + " --users then").ends(0, "will not form a cluster");
    try (DbFile db = DbFile.open(new LocalDisk(), site.folder.resolve("c/b/member/snap/db"));
        ReadTx rows = db.read()) {
      assertThat(Users.of(rows).users().keySet())
          .map(Bytes::toString)
          .containsExactly("app", "root");
    }

    m1.etcdctl("user delete app" + ROOT).requireSuccess();
    site.backup();
    Call late = m1.fireweed(two.apply("e") + " --users newest --token same").ends(4, "--token");
    assertThat(late.text()).doesNotContain("to join");
  }

  @Test
  @Tag("soak")
  void anEarlierRehearsalDoesNotHideLaterChanges() {
    beginWithUsers(Kind.GO_FROM_3_5, 1);
    pin();
    String two = "a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    m1.fireweed(restore(two, "a") + " --bump 9").ends(0);
    m1.deleteUser("bob");
    site.backup();
    m1.fireweed(restore(two, "b") + " --bump 9").ends(4, "user bob was deleted");
  }

  /// The status file knows of the change, and the snapshot that it caused is not there.
  @Test
  void aChangeAfterThePlanCountsWithoutItsSnapshot() throws IOException {
    beginWithUsers(Kind.GO_FROM_3_5, 1);
    pin();
    m1.fireweed("recover --at pin:good").ends(0);
    m1.deleteUser("bob");
    site.backup();
    m1.kill();
    Files.delete(newestBase());

    m1.node("recover").ends(4, "[users-differ]", "after it was written");
    m1.fireweed("recover cancel").ends(0);
    m1.fireweed("recover --at pin:good").ends(3, "old passwords may work again");
    m1.node("recover").ends(3, "old passwords may work again");
  }

  private Path newestBase() throws IOException {
    Folder folder = site.catalog().folders().getFirst();
    return site.store().resolve(folder.path() + folder.all(ObjectKind.BASE).getLast());
  }

  @Test
  void aDamagedNewestBackupStopsNothingAndIsALoss() throws IOException {
    pinAndChangeUsers(Kind.GO_FROM_3_5, 1);
    Path newest = newestBase();
    byte[] bytes = Files.readAllBytes(newest);
    bytes[bytes.length - 20] ^= 1;
    Files.delete(newest);
    Files.write(newest, bytes);

    String loss = "old passwords may work again";
    m1.fireweed(restore(site.initialCluster(m1), "a")).ends(3, loss);
    for (String repeated : List.of("b", "c")) {
      m1.fireweed(restore("a=http://127.0.0.1:1,b=http://127.0.0.1:2", repeated)).ends(3, loss);
    }
    m1.fireweed(extract("a.db")).ends(3, loss);
    assertThat(site.folder.resolve("a/m1")).exists();
    assertThat(site.folder.resolve("a.db")).exists();
    m1.fireweed(extract("b.db") + " --users then").ends(0);
    m1.fireweed("recover --at pin:good").ends(3, loss);
    m1.kill();
    m1.node("recover").ends(3, loss);
    assertThat(loginsOn(m1)).containsExactly("app:x", "bob:x");
  }
}
