package io.fireweed.it.node.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Directories, plans and backups that a command does not build on, and that still tell something.
@Tag("recovery")
@Tag("release")
class UnreadEvidenceIT extends Scenarios {
  @ParameterizedTest
  @EnumSource(names = {"POINT", "BUILT"})
  void aDamagedStepOfAnOldPlanKeepsNoMemberDown(Step step) throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    site.recover();
    m1.node("wait --all").ends(0);
    site.write("later");
    site.backup();
    Files.writeString(
        site.store().resolve(site.plan().path(step, step == Step.POINT ? "" : "m1")), "damaged");
    m1.kill();

    m1.node("start").ends(0);
    site.all().forEach(Box::wipe);
    site.awaitStaleBackup();
    site.recover();
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @ParameterizedTest
  @ValueSource(strings = {"at", "ignored", "moved"})
  void silentMembersThatOnlyAnUnusedDirectoryListsCountAsAlive(String how) throws IOException {
    site.size = 1;
    site.etcdFlags = "--backend-batch-limit 1";
    site.begin();
    growFromOne();
    List.of(m1, m2, m3).forEach(Box::kill);
    site.awaitStaleBackup();
    if (how.equals("at")) {
      m1.fireweed("recover --at rev:5").ends(0);
      site.expectLost("segment");
    } else if (how.equals("moved")) {
      Site.run("mv", m1.data, m1.data + ".lost");
    }
    String recover = how.equals("ignored") ? "recover --directory ignore" : "recover";

    m1.node(recover + " --timeout 10s").ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "no answer from");
    String lost = how.equals("at") ? "m2,m3 --without m2,m3" : m2.clientUrl + "," + m3.clientUrl;
    m1.node(recover + " --lost " + lost).ends(0);
  }

  @Test
  @Tag("soak")
  void aPlanThatGoesBackLearnsOfRemovedMembers() throws IOException {
    site.begin();
    for (Box box : List.of(m3, m2)) {
      m1.removeMember(box.header().getMemberId());
    }
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m2.fireweed("recover --at rev:5").ends(0);
    site.expectLost("segment");
    Call third = m3.node("recover --without m1");

    m2.node("recover --without m1 --timeout 20s")
        .ends(4, Code.OLD_CLUSTER_MAY_BE_RUNNING, "from m1, which");
    m2.node("recover --without m1 --lost m1").ends(0);
    third.ends(0);
  }

  @Test
  void aRebuiltHostDoesNotRestoreItsOtherCluster() throws IOException {
    site.size = 1;
    site.begin();
    m2.cluster = "events";
    m2.founding = Optional.of(List.of(m2));
    m2.listed = m2.founding;
    m2.start();
    m2.put("event");
    site.expectLost("event");
    site.backup(m2);
    List.of(m1, m2).forEach(Box::wipe);
    Site.run("rm", "-r", m1.settings().workDir().orElseThrow());
    m1.id = "rebuilt";
    m1.cluster = "events";
    m1.configuredName = "m2";
    site.awaitStaleBackup();

    m1.node("recover --lost m2," + m1.clientUrl).ends(4, "prod was backed up there");
    m1.cluster = "prod";
    m1.configuredName = "m1";
    m1.node("recover").ends(0);
    assertThat(m1.keys()).isEqualTo(site.acknowledged);
  }

  @Test
  @Tag("sample")
  void aRebuiltMachineWithAMistypedNameDoesNotStartEmpty() throws IOException {
    site.size = 1;
    site.begin();
    m1.wipe();
    Site.run("rm", "-r", m1.settings().workDir().orElseThrow());
    m1.cluster = "prd";

    Call refused = m1.node("start").ends(4, "prod was backed up at cluster.endpoints");
    m1.follow(refused, "node start --accept-other-history").ends(0);
    site.expectLost("base|segment");
    m1.node("wait --timeout 1s").ends(6, "prod was backed up");
    site.backup();
    m1.node("wait").ends(0);
  }

  /// With 70 MB, the backup takes two segments, and the first has no time in its name.
  @ParameterizedTest
  @ValueSource(ints = {0, 70})
  void writesThatACancelledPlanKnowsAreMissedAfterACompaction(int megabytes) throws IOException {
    site.begin();
    site.backup(m2);
    List<Path> images = copiesOfTheOthers();
    m1.put("paid");
    m1.noteCommitted();
    site.lose(m2, m3);
    site.awaitStaleBackup();
    m1.kill();
    m2.node("recover");
    m1.node("recover").says("for the reports of [m3]");
    site.abandonCalls();
    m1.fireweed("recover cancel").ends(0);
    m1.wipe();
    startOldCopies(images);
    List.of("one", "two").forEach(site::write);
    for (int i = 0; i < megabytes; i++) {
      m2.ask(client -> client.put(Bytes.ofUtf8("large"), Bytes.of(new byte[1 << 20])));
    }
    m2.fireweed("backup").exitCode();
    m2.compact();

    String told = "the cluster has gone on with other writes";
    m2.fireweed("points --max-age 1h").ends(3, told);
    m2.node("wait --timeout 1s").ends(6, told);
    m2.fireweed("extract @latest --output " + m2.home.resolve("latest.db")).ends(3, told);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDiskThatOnlyFstabKnowsIsNotTakenForWiped(boolean comesBack) throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.kill();
    Path away = Files.createDirectories(site.folder.resolve("far/away/from")).resolve("here");
    Files.move(m1.data.resolve("member"), away);
    Path fstab =
        Files.writeString(
            site.folder.resolve("fstab"),
            """
            UUID=1 / ext4 defaults 0 1
            # UUID=2 %s ext4 defaults 0 2
            UUID=3\t%s/  ext4 nofail 0 2
            """
                .formatted(site.folder, m1.data));
    List<String> table = List.of("env", "LIBMOUNT_FSTAB=" + fstab);
    site.awaitStaleBackup();

    m1.process(table, "node recover").ends(4, Code.DISK_NOT_MOUNTED, "lists a disk at " + m1.data);

    if (comesBack) {
      Files.move(away, m1.data.resolve("member"));
    } else {
      site.expectLost("paid");
    }
    m1.process(table, "node recover" + (comesBack ? "" : " --directory use")).ends(0);
    assertThat(m1.keys().containsKey("paid")).isEqualTo(comesBack);
  }

  @Test
  void aMemberBehindALinkThatLeadsNowhereIsNotTakenForWiped() throws IOException {
    site.size = 1;
    site.begin();
    site.write("paid");
    m1.kill();
    Path disk = site.folder.resolve("disk");
    Path away = Files.createDirectories(site.folder.resolve("far/away/from")).resolve("here");
    Files.move(m1.data.resolve("member"), away);
    Files.createSymbolicLink(m1.data.resolve("member"), disk);
    site.awaitStaleBackup();

    m1.node("recover").ends(4, Code.DISK_NOT_MOUNTED, "a link to " + disk);
    Files.move(away, disk);
    m1.node("recover").ends(0);
    site.requireRecovered(List.of(m1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theBackupsOfACloneDoNotReplaceWholeDisksUnasked(boolean hasPlan) throws IOException {
    site.begin();
    site.all().forEach(Box::kill);
    Box clone = site.add("clone");
    clone.putBack(m3.image("copy"));
    clone.force();
    clone.put("staging");
    site.backup(clone);
    clone.kill();
    site.awaitStaleBackup();
    if (hasPlan) {
      m1.fireweed("recover --members " + site.initialCluster(m1)).ends(0);
    }

    Call refused = m1.node("recover").ends(4, "that is a clone, or the cluster has moved");
    if (hasPlan) {
      m1.fireweed("recover cancel").ends(0);
    }
    String folder = refused.text().replaceFirst("(?s).*move the folder (\\S+) out of.*", "$1");
    Files.move(site.store().resolve(folder), site.folder.resolve("backups-of-the-clone"));
    site.expectLost("staging");
    site.recover();
    site.requireRecovered();
  }

  @Test
  @Tag("soak")
  void aRestoreFromACopyIsRecordedInTheConfiguredRepositoryToo() throws IOException {
    site.size = 1;
    site.begin();
    m1.kill();
    Path copy = site.folder.resolve("copy");
    Site.run("cp", "-a", site.store(), copy);
    m2.listed = Optional.of(List.of(m2));
    restore("file:" + copy, List.of(m2));
    m2.put("paid");
    site.awaitStaleBackup();

    m1.node("recover").ends(4, Code.NEWER_WRITES_ELSEWHERE);
    site.backup(m2);
    m2.fireweed("ls @latest").ends(0, "paid");
  }

  @Test
  void aRestoreFromAFolderOfTheRepositoryIsRecordedOnce() throws IOException {
    site.size = 1;
    site.begin();

    restoreDirectories(site.repository + "/prod@latest", List.of(m2));

    assertThat(site.catalog().restores()).hasSize(1);
  }

  @Test
  @Tag("sample")
  void aStandbyThatCannotBeReadIsAWarning() throws IOException {
    site.size = 1;
    site.begin();
    m1.settings = "standby: {dir: standby}";
    assertThat(m1.node("wait").ends(0).text()).doesNotContain("standby");
    Files.writeString(Files.createDirectories(m1.home.resolve("standby/prod")).resolve("db"), "x");

    m1.node("wait").ends(0, "warning", "standby", "cannot be read");
    m1.fireweed("doctor").ends(0, "standby", "cannot be read");
  }

  @Test
  void otherNamesThatCannotBeListedAreAWarning() throws IOException {
    site.begin();
    site.backup(m2);
    Path mixed = Files.createDirectories(site.store().resolve("other/m1/0123456789abcdef"));
    Site.run("sh", "-c", "cp '%s'/prod/*/*/history* '%s'".formatted(site.store(), mixed));

    m1.node("wait").ends(0, "warning", "another cluster.name");
  }

  @Test
  void removingTheFurthestHistoryIsAWarning() throws IOException {
    site.begin();
    String first = site.catalog().folders().getFirst().id();
    m1.fireweed("expire --history " + first).ends(0, "warning", "no others remain");
    site.backup(m2);
    assertThat(m1.fireweed("expire --history " + first).ends(0).text()).doesNotContain("warning");
    site.write("paid");
    site.backup(m1);

    m1.fireweed("expire --history " + first).ends(0, "revision 13; @latest then ends at 9");
  }

  @Test
  void aDamagedReportOfACancelledPlanIsNamedAndHoldsNobodyBack() throws IOException {
    site.begin();
    site.write("newer");
    m1.noteCommitted();
    site.all().forEach(Box::kill);
    site.awaitStaleBackup();
    m1.node("recover --lost m2,m3").says("for the reports of").abandon();
    m1.fireweed("recover cancel").ends(0);
    site.all().forEach(Box::start);
    assertThat(m1.node("wait --all").ends(0).text()).doesNotContain("warning");

    Plan plan = site.plan();
    String tail = plan.reports().firstEntry().getValue().committed().tail().orElseThrow().text();
    Site.run("truncate", "-cs", "10", site.store().resolve(plan.tailPrefix() + tail));

    m1.node("wait --all").ends(0, Code.CHECK_SKIPPED, plan.id());
  }
}
