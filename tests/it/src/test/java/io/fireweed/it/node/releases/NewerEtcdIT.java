package io.fireweed.it.node.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.doctor.Cause;
import io.fireweed.restore.doctor.Complaint;
import io.fireweed.restore.doctor.Doctor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups and recoveries of a cluster whose etcd is newer than all that Fireweed knows.
///
/// Most tests run etcd 3.5 on [NewerFiles]. The others need a real newer etcd, in the directory
/// that `FIREWEED_ETCD_NEXT` names.
@Tag("operation")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class NewerEtcdIT {
  @TempDir Path folder;
  private Optional<Site> opened = Optional.empty();

  @AfterEach
  void close() throws IOException {
    if (opened.isPresent()) {
      opened.get().close();
    }
  }

  @Test
  void anUnknownBucketIsBackedUpAndRestored() throws IOException {
    Site site = stoppedMember();
    Box m1 = site.all().getFirst();
    NewerFiles.edit(m1.db(), NewerFiles::addUnknownBucket);
    site.begin();

    m1.fireweed("save " + folder.resolve("saved.db")).ends(0);
    NewerFiles.requireUnknownBucket(folder.resolve("saved.db"));
    m1.fireweed("verify " + site.repository).ends(0);
    m1.fireweed(
            "restore %s@latest --members m1=%s --output-dir %s"
                .formatted(site.repository, m1.peerUrl, folder.resolve("new")))
        .ends(0);
    NewerFiles.requireUnknownBucket(MemberDir.of(folder.resolve("new/m1")).db());
  }

  @Test
  @Tag("release")
  void anUnknownRowEncodingRaisesAnAlarmUntilABaseIsStored() throws IOException {
    Site site = stoppedMember();
    Box m1 = site.all().getFirst();
    site.every = "1h";
    site.begin();
    m1.kill();
    NewerFiles.edit(m1.db(), NewerFiles::addUnknownBucket);
    NewerFiles.edit(m1.db(), NewerFiles::addLeaseWithUnknownField);
    m1.start();
    site.write("later");

    for (String command :
        List.of(
            "save " + folder.resolve("saved.db"), "save " + site.repository, "backup", "doctor")) {
      assertThat(m1.fireweed(command).ends(3, NewerFiles.UPGRADE).text())
          .doesNotContain("damaged", "replace that member", "corrupt");
    }
    m1.fireweed("get " + site.repository + "@latest last").says("later");
    m1.fireweed("extract @latest --output " + folder.resolve("incomplete.db"))
        .ends(3, NewerFiles.UPGRADE);

    m1.etcdctl("lease revoke 1").requireSuccess();
    m1.fireweed("save " + site.repository).ends(0);
    m1.fireweed("doctor").ends(0);
  }

  @Test
  @Tag("release")
  void aRecoveryKeepsAnUnknownBucketThatOnlyADiskHas() throws IOException {
    Site site = stoppedMember();
    Box m1 = site.all().getFirst();
    site.begin();
    site.write("later");
    m1.kill();
    NewerFiles.edit(m1.db(), NewerFiles::addUnknownBucket);

    site.recover();
    site.requireRecovered();
    m1.kill();
    NewerFiles.requireUnknownBucket(m1.db());
  }

  @ParameterizedTest
  @ValueSource(strings = {"entry", "row"})
  @Tag("release")
  void aRecoveryGivesUpWhatItCannotReadOnlyWhenToldTo(String unknown) throws IOException {
    Site site = stoppedMember();
    Box m1 = site.all().getFirst();
    site.begin();
    m1.kill();
    NewerFiles.edit(m1.db(), NewerFiles::addUnknownBucket);
    if (unknown.equals("entry")) {
      NewerFiles.append(m1.walDir(), NewerFiles.UNKNOWN_REQUEST);
    } else {
      NewerFiles.edit(m1.db(), NewerFiles::addLeaseWithUnknownField);
    }

    m1.node("recover").ends(3, NewerFiles.UPGRADE, "--directory ignore");
    assertThat(m1.kept()).isEmpty();
    m1.node("recover --directory ignore").ends(0);
    site.requireRecovered();
  }

  @Test
  @Tag("release")
  void theNextReleaseIsBackedUpDrilledSalvagedAndRecovered() throws IOException {
    Site site = open(Kind.GO_NEXT, 3);
    Box m1 = site.all().getFirst();
    EtcdRelease release = EtcdRelease.find(site.kind.programs().version()).orElseThrow();
    site.all().forEach(Box::start);
    awaitStorageVersion(site);
    m1.addUser("alice");
    m1.etcdctl("role add reader").requireSuccess();
    m1.etcdctl("role grant-permission reader read a z").requireSuccess();
    m1.noteCommitted();
    site.begin();
    site.all().forEach(site::backup);

    try (RunningAgent agent = m1.agent()) {
      agent.await(RunningAgent.stored(site.write("ticked")));
      m1.fireweed("save " + site.repository).ends(0);
      for (String command : List.of("status", "doctor")) {
        Eventually.within(
            Site.PATIENCE, site::lastWords, () -> m1.fireweed(command).exitCode() == 0);
      }
    }
    assertThat(
            m1.fireweed(
                    "drill " + site.repository + "@latest --etcd " + site.kind.programs().etcd())
                .ends(0)
                .text())
        .doesNotContain("lowered");

    site.write("newer");
    m1.noteCommitted();
    site.kill(site.all());
    // Without their dbs, every entry of the logs is replayed.
    StringBuilder salvage =
        new StringBuilder("salvage --uncommitted keep -o " + folder.resolve("salvaged.db"));
    for (Box box : site.all()) {
      Path copy = box.image("copy");
      Files.delete(MemberDir.of(copy).db());
      salvage.append(' ').append(copy);
    }
    m1.fireweed(salvage.toString()).ends(0);
    m1.fireweed("get " + folder.resolve("salvaged.db") + " last").ends(0, "newer");

    site.lose(site.others(m1));
    assertThat(site.recover()).contains("for etcd " + release.label()).doesNotContain("lowered");
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("release")
  void backupsGoOnThroughAnUpgradeToTheNextRelease() throws IOException {
    String next = EtcdRelease.find(Kind.GO_NEXT.programs().version()).orElseThrow().label();
    Site site = open(Kind.GO_3_7, 3);
    site.all().forEach(Box::start);
    awaitStorageVersion(site);
    site.begin();
    for (Box box : site.all()) {
      box.kill();
      box.kind = Kind.GO_NEXT;
      box.start();
      site.write("upgraded-" + box.name);
      site.backup();
    }
    awaitStorageVersion(site);
    site.backup();

    site.all().forEach(Box::wipe);
    assertThat(site.recover()).contains("for etcd " + next);
    site.requireRecovered();
    site.requireBackupsGoOn();
  }

  @Test
  @Tag("release")
  void aDirectoryOfTheNextReleaseIsSoundWithoutItsFirstLogSegment() throws IOException {
    Site site = open(Kind.GO_NEXT, 1);
    site.etcdFlags = "--snapshot-count 10";
    Box m1 = site.all().getFirst();
    m1.start();
    awaitStorageVersion(site);
    // A segment has 64 MB, and a raft snapshot must follow in the second.
    for (int i = 0; i < 90; i++) {
      m1.ask(client -> client.put(Bytes.ofUtf8("large"), Bytes.of(new byte[1_000_000])));
    }
    m1.compact();
    m1.signal("TERM");
    Eventually.within(Site.PATIENCE, site::lastWords, () -> m1.findPid().isEmpty());
    Files.delete(m1.walDir().resolve("0000000000000000-0000000000000000.wal"));

    assertThat(Doctor.examine(new LocalDisk(), MemberDir.of(m1.data)).complaints())
        .allMatch(complaint -> complaint.severity() == Complaint.Severity.NOTE)
        .noneMatch(complaint -> complaint.cause() == Cause.SNAP_MISSING);
    m1.start();
    site.write("later");
  }

  private static void awaitStorageVersion(Site site) {
    for (Box box : site.all()) {
      Optional<EtcdRelease> own = EtcdRelease.find(box.kind.programs().version());
      Eventually.within(
          Site.PATIENCE,
          site::lastWords,
          () ->
              own.equals(
                  EtcdRelease.find(
                      box.ask(client -> client.status(box.endpoint())).getStorageVersion())));
    }
  }

  private Site open(Kind kind, int size) throws IOException {
    Site site = new Site(folder, kind, Site.Form.LOOPBACK);
    opened = Optional.of(site);
    site.size = size;
    for (int i = 1; i <= size; i++) {
      site.add("m" + i);
    }
    return site;
  }

  private Site stoppedMember() throws IOException {
    Site site = open(Kind.GO_3_5, 1);
    site.etcdFlags = "--heartbeat-interval 10 --election-timeout 50";
    Box m1 = site.all().getFirst();
    m1.start();
    site.write("first");
    // A compaction commits the db.
    m1.compact();
    m1.kill();
    return site;
  }
}
