package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.Rpc;
import io.fireweed.client.UserLogin;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.AlarmRow;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a run stores beside the rows, and when it takes a full snapshot.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class SavingIT {
  @TempDir Path folder;

  @Test
  void memberOfUnknownVersionIsNotToldAsAChangeOfUsers() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.5", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      saver.backup();
      site.etcdctl("member add late --learner --peer-urls=http://127.0.0.1:" + FreePorts.one());

      assertThat(saver.backup().notes()).isEmpty();
    }
  }

  @Test
  @Tag("release")
  void learnerThatLetsNobodyLogInIsNamedAsTheCause() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.5", 2)) {
      site.turnIntoLearner(1);
      site.etcdctl("user add root:secret");
      site.etcdctl("user grant-role root root");
      site.etcdctl("auth enable");
      BackupMachine saver = new BackupMachine(folder, site.urls().subList(1, 2));
      saver.client = saver.client.withLogin(new UserLogin("root", "secret"));

      assertThatThrownBy(saver::backup).hasMessageContaining("a learner lets nobody log in");
    }
  }

  @Test
  void alarmsMembersAndVersionsAreSavedWithoutARevision() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      saver.backup();
      site.etcdctl("member add late --learner --peer-urls=http://127.0.0.1:" + FreePorts.one());
      site.client()
          .ask(
              Rpc.ALARM,
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setMemberID(site.id(0))
                  .setAlarm(AlarmType.NOSPACE)
                  .build());

      assertThat(saver.backup().base()).isEmpty();

      ClusterMetadata saved = saver.metadata();
      assertThat(saved.alarms())
          .containsExactly(new AlarmRow(new MemberId(site.id(0)), AlarmType.NOSPACE_VALUE));
      assertThat(saved.members())
          .map(MemberRow::role)
          .containsExactlyInAnyOrder(MemberRow.Role.VOTER, MemberRow.Role.LEARNER);
      assertThat(saved.versions()).containsEntry(site.id(0), site.member(0).programs().version());
      site.etcdctl("alarm disarm");
      saver.backup();
      assertThat(saver.metadata().alarms()).isEmpty();
    }
  }

  @Test
  void baseOfAClusterThatRestsAtItsCompactRevisionIsCompared() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.5", 1)) {
      site.put("a", "1");
      site.etcdctl("compaction --physical " + site.put("a", "2"));

      assertThat(new BackupMachine(folder, site.urls()).backup().stored())
          .anyMatch(object -> object.name().has(Witness.Verdict.ALONE));
    }
  }

  /// Its digest may be of the later users, which would make another machine's look like a clone's.
  @Test
  @Tag("release")
  void baseAmidAChangeOfUsersTellsNoRoster() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.5", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      saver.backup();
      site.etcdctl("role add first");
      AtomicBoolean isDue = new AtomicBoolean(true);
      saver.store =
          HookedStore.calling(_ -> {
            if (isDue.getAndSet(false)) {
              site.etcdctl("role add second");
            }
          });

      assertThat(saver.backup().base()).isPresent();
      assertThat(saver.head().findRoster()).isEmpty();
      assertThat(saver.backup().base()).isPresent();
      assertThat(saver.head().findRoster()).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void headWithoutItsOptionalFieldsIsTakenUp(boolean isEncrypted) throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      Keys linked = Keys.NONE.withSecrets(Keys.newLinkKey(), "test");
      saver.keys =
          isEncrypted ? linked.withRecipient(Keys.newPair().recipient(), "test") : Keys.NONE;
      String history = saver.backup().history();
      Label head = saver.head().label(Instant.now(), "");
      for (String field : List.of("recipients", "release", "fill", "fill-compact", "address")) {
        head = head.withAll(field, List.of());
      }
      Files.write(folder.resolve("repo/prod/one/head"), head.encode(saver.keys).toArray());
      new LocalDisk().deleteTree(saver.workDir);
      site.put("a", "1");

      BackupReport report = saver.backup();

      assertThat(report.history()).isEqualTo(history);
      assertThat(report.base().isPresent()).isEqualTo(isEncrypted);
      assertThat(report.problems()).isEmpty();
      assertThat(saver.backup().base()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @GateCases(1)
  void aRunPutsALostRecordBackAlsoIfItsBaseFails(boolean fails) throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      saver.backup();
      Path record =
          folder.resolve(
              "repo/"
                  + saver.current().path()
                  + saver.current().all(ObjectKind.HISTORY).getFirst());
      byte[] content = Files.readAllBytes(record);
      Files.delete(record);
      site.etcdctl("role add later");

      if (fails) {
        saver.store = HookedStore.calling(SavingIT::refuseBases);
        assertThatThrownBy(saver::backup).hasMessageContaining("no bases");
      } else {
        saver.backup();
      }

      assertThat(record).hasBinaryContent(content);
    }
  }

  private static void refuseBases(String name) {
    if (name.contains("/base-")) {
      throw new UnavailableException("no bases");
    }
  }
}
