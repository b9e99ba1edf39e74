package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Three members, of which the last leads and the first is asked first; some are not well.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class MembersIT {
  @TempDir Path folder;
  private EtcdSite site;
  private BackupMachine saver;

  @BeforeEach
  void start() throws IOException {
    site = new EtcdSite(folder, "3.4", 3);
    saver = new BackupMachine(folder, site.urls());
    put("a");
    put("b");
  }

  @AfterEach
  void end() {
    Optional.ofNullable(site).ifPresent(EtcdSite::close);
  }

  private long put(String key) {
    try (EtcdClient client = EtcdClient.open(site.options(site.leader()))) {
      return client.put(Bytes.ofUtf8(key), Bytes.ofUtf8("good"));
    }
  }

  private BackupReport backupWithLeader(int leader) throws IOException {
    site.lead(leader);
    return saver.backup();
  }

  private void spoil(int member, String key, long revision) throws IOException {
    site.lead(2);
    site.change(
        member,
        rows ->
            rows.put(
                RevisionKey.put(Revision.of(revision)).encode(),
                new KeyValue(Bytes.ofUtf8(key), revision, revision, 1, Bytes.ofUtf8("evil"), 0)
                    .encode()));
  }

  private void requireBlame(BackupReport report, int member) {
    assertThat(report.problems())
        .anyMatch(problem -> problem.message().contains(site.member(member).clientAddress()));
  }

  @Test
  @Tag("release")
  void followerIsPreferredAndAFrozenOneIsPassedOver() throws IOException {
    assertThat(backupWithLeader(0).isProven()).isTrue();
    assertThat(saver.head().baseMember()).isEqualTo(site.id(1));

    site.freeze(1);
    put("c");
    assertThat(saver.whenBaseIsDue().backup().isProven()).isTrue();
  }

  @Test
  @Tag("release")
  void lostQuorumIsToldAndLetsTheBackupAge() throws IOException {
    saver.backup();
    Instant reached = saver.head().reached();
    site.member(1).kill();
    site.member(2).kill();
    assertThatThrownBy(saver::backup)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("no leader", "saved up to revision 3");
    assertThat(saver.head().reached()).isEqualTo(reached);
    assertThat(saver.head().findFailure()).isPresent();
  }

  @Test
  void corruptMemberGivesNoBaseAndIsOutvotedAsAWitness() throws IOException {
    spoil(0, "a", 2);

    requireBlame(backupWithLeader(2), 0);

    assertThat(saver.pairsAt("@proven")).containsExactly("a=good", "b=good");
    saver.client = ClientOptions.of(site.urls().get(1), site.urls().get(0));
    put("c");
    BackupReport next = saver.whenWitnessIsDue().backup();
    requireBlame(next, 0);
    assertThat(next.isProven()).isTrue();
    assertThat(next.base()).isEmpty();
  }

  @Test
  @Tag("release")
  void memberWithADamagedDbIsNamed() throws IOException {
    site.change(0, rows -> rows.delete(RevisionKey.put(Revision.of(2)).encode()));

    assertThat(backupWithLeader(2).problems())
        .map(Finding::message)
        .first()
        .asString()
        .endsWith(site.urls().getFirst() + " was damaged");

    assertThat(saver.pairsAt("@proven")).containsExactly("a=good", "b=good");
  }

  @Test
  @Tag("release")
  void memberDoesNotProveTheRowsThatItGave() throws IOException {
    String history = backupWithLeader(0).history();
    put("c");
    put("d");
    spoil(0, "c", 4);
    saver.whenWitnessIsDue();

    BackupReport report = backupWithLeader(2);

    assertThat(saver.pairsAt("@proven")).containsExactly("a=good", "b=good", "c=good", "d=good");
    requireBlame(report, 0);
    assertThat(report.history()).isEqualTo(history);
    assertThat(saver.pairsAt("@rev:4")).contains("c=good");
  }

  @Test
  @Tag("release")
  void hashOfOneCorruptMemberIsNotHeldAgainstTheOthers() throws IOException {
    put("c");
    String history = backupWithLeader(2).history();
    site.client().compact(3);
    spoil(0, "a", 2);
    backupWithLeader(2);

    assertThat(backupWithLeader(0).history()).isEqualTo(history);
  }
}
