package io.fireweed.it.node.starts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Site;
import io.fireweed.it.node.site.SuccessorScenarios;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The guard refuses an old copy of a member's directory, and nothing that only looks like one.
@Tag("guards")
@Tag("release")
class OldCopyGuardIT extends SuccessorScenarios {
  private static void requireAllowed(Box box) {
    assertThat(box.node("guard").ends(0).text()).isEmpty();
  }

  private static void requireRefused(Box box) {
    box.node("guard").ends(4, Code.DATA_DIR_OUTDATED, "old copy");
  }

  private void saveTenKeys(List<Box> running) {
    IntStream.range(0, 10).forEach(i -> m1.put("later-" + i));
    running.forEach(Box::header);
    site.backup(m1);
  }

  private void beginAlone() {
    site.size = 1;
    site.begin();
  }

  /// Leaves the only member stopped, on a directory from before ten keys that were backed up.
  private void rollBackTheOnlyMember() {
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    saveTenKeys(List.of(m1));
    m1.putBack(image);
    site.expectLost("later-.*");
  }

  @Test
  void anOldCopyIsRefusedUnlessAQuorumServes() {
    site.begin();
    List<Path> images = copiesOfTheOthers();
    saveTenKeys(site.all());
    m2.putBack(images.getFirst());
    requireAllowed(m2);

    m3.putBack(images.getLast());
    List.of(m2, m3).forEach(OldCopyGuardIT::requireRefused);
    m1.kill();
    requireRefused(m2);
    requireAllowed(m1);
    assertThat(m2.fireweed("doctor -w json").ends(3).text())
        .doesNotContain("would let this member start")
        .containsPattern("\"part\":\"guard\",\"state\":\"failed\",\"message\":\"[^\"]*old copy");
  }

  @Test
  void bothCommandsCallAnOldCopyOfARestoredOnlyMemberOutdated() {
    beginAlone();
    restore(site.repository, List.of(m1));
    site.write("restored");
    rollBackTheOnlyMember();

    requireRefused(m1);
    m1.node("start").ends(4, Code.DATA_DIR_OUTDATED);
  }

  @Test
  void anOldCopyOfARecoveredMemberIsRefusedAlsoIfItsFilesHaveNewTimes() throws IOException {
    beginAlone();
    site.lose(m1);
    site.awaitStaleBackup();
    m1.node("recover").ends(0);
    rollBackTheOnlyMember();
    Site.run("find", m1.data, "-exec", "touch", "-d", "1 hour", "{}", "+");

    requireRefused(m1);
  }

  @Test
  void aMemberThatLagsStarts() {
    site.begin();
    m3.kill();
    saveTenKeys(List.of(m1, m2));
    site.kill(site.all());

    site.all().forEach(OldCopyGuardIT::requireAllowed);
  }

  /// etcd syncs its log at each write, and its db only later.
  @Test
  void aWholeClusterStartsAfterAPowerCutThatHasLeftTheLastWritesOnlyInTheLogs() throws IOException {
    site.begin();
    site.all().forEach(Box::awaitWritesInDb);
    site.kill(site.all());
    for (Box box : site.all()) {
      Files.copy(box.db(), box.home.resolve("synced.db"));
      box.start();
    }
    saveTenKeys(site.all());
    site.kill(site.all());
    for (Box box : site.all()) {
      Files.copy(box.home.resolve("synced.db"), box.db(), StandardCopyOption.REPLACE_EXISTING);
    }

    site.all().forEach(OldCopyGuardIT::requireAllowed);
    site.all().forEach(Box::start);
    assertThat(m1.keys()).containsKey("later-9");
  }

  /// With the first token, etcd's tool gives the cluster and its members their old ids again.
  @Test
  void aRestoreByHandStartsBeforeAndAfterItsFirstRunAndItsFirstBackup() {
    site.begin();
    Path file = site.folder.resolve("old.db");
    m1.etcdctl("snapshot save " + file).requireSuccess();
    saveTenKeys(site.all());
    site.expectLost("later-.*");
    long id = m1.header().getClusterId();
    restoreDirectoriesByEtcd(file, FIRST_TOKEN, site.all());
    // The directories may have been prepared while the old cluster was still being backed up.
    Site.run("find", m2.data, "-exec", "touch", "-d", "-1 hour", "{}", "+");
    site.all().forEach(OldCopyGuardIT::requireAllowed);

    site.all().forEach(Box::start);
    site.all().forEach(box -> assertThat(box.header().getClusterId()).isEqualTo(id));
    site.kill(site.all());
    site.all().forEach(OldCopyGuardIT::requireAllowed);

    site.all().forEach(Box::start);
    site.all().forEach(Box::header);
    m1.fireweed("backup").ends(3);
    site.kill(site.all());
    site.all().forEach(OldCopyGuardIT::requireAllowed);
  }

  @Test
  void aRestoreOfAnEarlierPointByFireweedStarts() {
    beginAlone();
    saveTenKeys(List.of(m1));
    m1.kill();
    restoreDirectories(site.repository + "@rev:5", List.of(m1));

    requireAllowed(m1);
  }

  @Test
  @Tag("soak")
  void anAcceptedStartIsAllowedFromThenOnAndALaterRollbackIsNot() {
    beginAlone();
    rollBackTheOnlyMember();
    m1.follow(m1.node("guard").ends(4), "node start --accept-other-history").ends(0);
    m1.kill();
    requireAllowed(m1);

    m1.start();
    m1.header();
    m1.fireweed("backup").ends(3);
    m1.kill();
    requireAllowed(m1);

    m1.start();
    m1.header();
    m1.fireweed("accept --confirm").ends(0);
    m1.kill();
    requireAllowed(m1);

    m1.start();
    m1.header();
    rollBackTheOnlyMember();
    requireRefused(m1);
  }

  /// systemd runs the guard inside `member.start`.
  @Test
  void aStartIsAcceptedBeforeTheGuardRunsAlsoIfAnotherMachinesClockIsAhead() throws IOException {
    beginAlone();
    m1.kill();
    Path image = m1.image("image");
    m1.start();
    saveTenKeys(List.of(m1));
    site.clock.pass(site.now().plus(Duration.ofHours(1)));
    m1.fireweed("backup --machine-id ahead").ends(0);
    site.clock.goBack(Duration.ZERO);
    m1.putBack(image);
    site.expectLost("later-.*");
    requireRefused(m1);

    m1.launcher = "false";
    Call start = m1.node("start --accept-other-history").says("starting m1");
    requireAllowed(m1);
    start.abandon();

    // Later releases must read this file.
    Path accepted =
        new LocalDisk()
            .list(m1.home.resolve("work")).stream()
                .filter(file -> file.getFileName().toString().matches("node-.*\\.accepted"))
                .findFirst()
                .orElseThrow();
    Files.writeString(accepted, "4000000000000\n");
    requireAllowed(m1);
    Files.writeString(accepted, "1000000000000\n");
    requireRefused(m1);
  }

  @Test
  @Tag("soak")
  void aMachineThatCannotReachTheRepositoryInTimeStarts() throws IOException {
    beginAlone();
    rollBackTheOnlyMember();
    requireRefused(m1);

    // The share is not mounted.
    Files.move(site.store(), site.folder.resolve("away"));
    Files.createDirectory(site.store());
    m1.node("guard").ends(0);

    Site.assumeProgram("rclone");
    Path pipe = site.folder.resolve("pipe");
    Site.run("mkfifo", pipe);
    site.repository = "rclone:silent:etcd";
    site.settings = "environment: {RCLONE_CONFIG: '" + pipe + "'}";
    // rclone reads its configuration for as long as this end is open.
    try (RandomAccessFile _ = new RandomAccessFile(pipe.toFile(), "rw")) {
      assertThat(m1.node("guard").ends(0).text()).containsOnlyOnce("no answer within 5 s");
      Files.delete(pipe);
    }
  }
}
