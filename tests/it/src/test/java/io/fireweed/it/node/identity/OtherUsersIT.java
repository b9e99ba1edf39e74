package io.fireweed.it.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.AuthUserChangePasswordRequest;
import io.fireweed.api.rpc.AuthUserListRequest;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.format.fault.Code;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Old copies that lack a change of users, and have made as many other changes since, or more.
@Tag("guards")
@Tag("release")
class OtherUsersIT extends Scenarios {
  private static final String TOLD = "changes of users or roles";

  private static void setPassword(Box box, String password) {
    AuthUserChangePasswordRequest request =
        AuthUserChangePasswordRequest.newBuilder().setName("fired").setPassword(password).build();
    box.ask(client -> client.ask(Rpc.USER_CHANGE_PASSWORD, request));
  }

  private void hireTwo() {
    List.of("one", "two").forEach(m2::addUser);
  }

  private void fireAndSave() {
    m1.deleteUser("fired");
    site.backup(m1);
  }

  /// Leaves `m1` stopped with one change, and the others running on older copies with another.
  private void part(Runnable truly, Runnable inCopies) {
    site.begin();
    m1.addUser("fired");
    site.backup();
    List<Path> images = copiesOfTheOthers();
    truly.run();
    m1.noteCommitted();
    startOldCopies(images);
    inCopies.run();
    // Their log wins by its term, and has passed the saved raft index.
    for (long term = m2.header().getRaftTerm(); m2.header().getRaftTerm() < term + 3; ) {
      List.of(m2, m3).forEach(Box::kill);
      List.of(m2, m3).forEach(Box::start);
    }
    IntStream.range(0, 60).forEach(_ -> m2.noteCommitted());
  }

  private List<Call> recoverAll() throws IOException {
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    return site.all().stream().map(box -> box.node("recover")).toList();
  }

  private void requireTheTrueDiskTold() throws IOException {
    m1.node("start --timeout 5s").ends(4, TOLD, "fireweed salvage");
    m1.node("join --timeout 5s").ends(4, TOLD, "fireweed salvage");
    List<Call> calls = recoverAll();
    calls.getFirst().ends(3, TOLD, "fireweed salvage");
    site.finish(calls.subList(1, 3), 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Tag("soak")
  void aDeletionThatOneDiskHasIsTold(int hiredCount) throws IOException {
    part(
        () -> m1.deleteUser("fired"),
        () -> IntStream.range(0, hiredCount).forEach(i -> m2.addUser("hired-" + i)));
    requireTheTrueDiskTold();
  }

  @Test
  @Tag("soak")
  void aPasswordThatOneDiskHasIsTold() throws IOException {
    part(() -> setPassword(m1, "true"), () -> setPassword(m2, "other"));
    requireTheTrueDiskTold();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRecoveryKeepsTheDeletionThatTheBackupsHave(int hiredCount) throws IOException {
    part(
        this::fireAndSave,
        () -> IntStream.range(0, hiredCount).forEach(i -> m2.addUser("hired-" + i)));
    List<Call> calls = recoverAll();
    calls.getFirst().ends(0);
    calls.subList(1, 3).forEach(call -> call.ends(3, TOLD));
    assertThat(
            m2.ask(client -> client.ask(Rpc.USER_LIST, AuthUserListRequest.getDefaultInstance()))
                .getUsersList())
        .isEmpty();
  }

  @Test
  void aBackupSeesThatMoreChangesDoNotExplainTheUsers() {
    part(this::fireAndSave, this::hireTwo);
    m1.fireweed("backup").ends(3, Code.CLUSTER_CONTRADICTS_BACKUPS, TOLD + " were gone");
    m1.fireweed("points --max-age 1h").ends(3);
  }

  @Test
  void aMemberThatOnlyMissedChangesStartsAndRecoversInPeace() throws IOException {
    site.begin();
    m1.addUser("fired");
    setPassword(m1, "first");
    site.backup();
    m1.kill();
    m2.header();
    hireTwo();
    m1.node("start").ends(0);
    m1.noteCommitted();
    m1.kill();
    m2.header();
    setPassword(m2, "second");
    site.write("newer");
    site.finish(recoverAll(), 0);
    site.requireRecovered();
  }

  @ParameterizedTest
  @CsvSource({
    "GO_3_4, auth enable, put a b",
    "GO_FROM_3_5, auth enable, put a b",
    "GO_3_4, user add alice:x, user add bob:x",
    "GO_FROM_3_5, user add alice:x, user add bob:x"
  })
  @ReleaseCases({1, 2, 3})
  void anOldCopyWithAsManyChangesIsNotTheSavedCluster(
      @Kind.Named Kind kind, String saved, String instead) {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: root, password: x";
    m1.kind = kind;
    site.begin();
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    site.backup();
    m1.kill();
    Path copy = m1.image("old");
    m1.start();
    m1.header();
    m1.etcdctl(saved).requireSuccess();
    m1.node("wait").ends(0);
    site.backup();
    m1.node("wait").ends(0);

    m1.putBack(copy);
    m1.start();
    IntStream.range(0, 100).forEach(_ -> m1.noteCommitted());
    m1.etcdctl(instead).requireSuccess();

    m1.node("wait --timeout 1s").ends(6, "changes of users or roles are gone");
  }

  @Test
  void usersOnADiskThatARestoreHasMissedAreToldInTheNextRecovery() throws IOException {
    site.begin();
    m3.addUser("alice");
    m3.noteCommitted();
    site.all().forEach(Box::kill);
    restore(site.repository, List.of(m1, m2));
    m1.put("new");
    site.backup(m1);
    site.all().forEach(Box::kill);
    planForAll();

    Call old = m3.node("recover");
    site.onEach(List.of(m1, m2), "recover", 0);
    old.ends(3, "changes of users or roles", "fireweed salvage");
  }

  @ParameterizedTest
  @CsvSource({"user add alice:x, 3", "auth enable, 3", "user add alice:x, 0"})
  void anOldCopyOfTheRepositoryLacksUsersUnlessADiskHasThem(String change, int exitCode) {
    site.size = 1;
    site.etcdFlags = "--bcrypt-cost 4";
    site.clusterSettings = ", user: root, password: x";
    site.begin();
    m1.addUser("root");
    m1.etcdctl("user grant-role root root").requireSuccess();
    site.backup();
    Site.run("cp", "-a", site.store(), site.folder.resolve("copy"));
    m1.etcdctl(change).requireSuccess();
    site.backup();
    m1.kill();
    if (exitCode == 3) {
      m1.wipe();
    }
    m1.otherRepository = Optional.of("file:" + site.folder.resolve("copy"));

    m1.node("recover").ends(exitCode, exitCode == 3 ? "has backed up changes of users" : "");
  }

  @ParameterizedTest
  @CsvSource({
    "GO_3_4, put a b",
    "GO_FROM_3_5, put a b",
    "GO_3_4, user add other:x",
    "GO_FROM_3_5, user add other:x"
  })
  @ReleaseCases({1, 3, 4})
  void aForcedMemberLacksTheUsersThatAnotherMachineHasSaved(
      @Kind.Named Kind kind, String meanwhile) {
    site.all().forEach(box -> box.kind = kind);
    site.begin();
    m1.addUser("fired");
    site.backup(m1);
    m1.kill();
    m2.header();
    m2.deleteUser("fired");
    site.backup(m2);
    site.all().forEach(Box::kill);
    m1.force();
    IntStream.range(0, 50).forEach(_ -> m1.noteCommitted());
    m1.etcdctl(meanwhile).requireSuccess();
    m1.node("wait --timeout 1s").ends(6, "changes of users or roles");

    m1.fireweed("backup").ends(3);

    List.of("one", "two").forEach(m1::addUser);
    m1.fireweed("backup").ends(3);
    m1.fireweed("points --max-age 1h").ends(3, "contradict");
    m1.fireweed("ls @latest").ends(4, "--history");
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  @Tag("soak")
  void copiesWithMoreChangesAreNotTakenOnAnyMachine(Kind kind) throws IOException {
    site.all().forEach(box -> box.kind = kind);
    part(this::fireAndSave, this::hireTwo);

    m2.node("wait --timeout 1s").ends(6, TOLD);
    m2.fireweed("doctor").ends(3, TOLD);
    m1.wipe();
    m1.node("join --timeout 5s").ends(4, TOLD);
    m3.kill();
    m3.node("start").ends(4, TOLD);
  }

  @Test
  void aBackupWithoutItsWorkDirectoryReadsTheUsersOfItsBase() throws IOException {
    part(this::fireAndSave, this::hireTwo);
    Files.move(m1.home.resolve("work"), site.folder.resolve("gone"));

    m1.fireweed("backup").ends(3, TOLD + " were gone");
  }

  @Test
  void aBaseThatCannotBeComparedIsToldAndReplaced() throws IOException {
    site.size = 1;
    site.begin();
    List.of("one", "two").forEach(m1::addUser);
    site.backup(m1);
    m1.addUser("three");
    Files.move(m1.home.resolve("work"), site.folder.resolve("gone"));
    try (Stream<Path> files = Files.walk(Path.of(site.repository.replace("file:", "")))) {
      for (Path base : files.filter(one -> one.toString().contains("/base-")).toList()) {
        Files.write(base, new byte[(int) Files.size(base)]);
      }
    }

    m1.node("wait").ends(0, "warning", "users or roles", "not compared");
    m1.fireweed("backup")
        .ends(0, "not compared with the last full snapshot", "a new full snapshot");
  }
}
