package io.fireweed.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.AuthUserChangePasswordRequest;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Witness;
import io.fireweed.backup.check.continuity.HeadCheck;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.client.Rpc;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A history goes on as long as the cluster is the saved cluster, and ends when it is not.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class ContinuityIT {
  @TempDir Path folder;

  @Test
  void restartOfTheMemberAndALostWorkDirectoryGoOnWithoutABase() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      site.put("a", "1");
      saver.backup();
      site.close();
      site.start();
      assertThat(saver.backup().base()).isEmpty();
      new LocalDisk().deleteTree(saver.workDir);
      site.put("b", "1");

      BackupReport report = saver.whenWitnessIsDue().backup();

      assertThat(report.base()).isEmpty();
      assertThat(report.stored().getLast().name().has(Witness.Verdict.OPEN)).isTrue();
      assertThat(saver.pairsAt("@latest")).containsExactly("a=1", "b=1");
    }
  }

  /// The first two columns are steps of [EtcdSite#write].
  @ParameterizedTest
  @CsvSource({
    "ab, '', the revision went back from 3 to 1",
    "ab........., ab, the raft index went back",
    "ab!, axc...., revision 3 read differently",
    "ab, xb...., revision 3 read differently",
    "ab, xycd!...., revision 3 read differently",
    "ab, xxxx!...., revision 3 read differently",
    "ab, xy!...., revision 3 read differently"
  })
  @GateCases({1, 4})
  void clusterThatBeganAgainStartsAHistoryWhichNamesItsParent(
      String before, String after, String cause) throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      site.write(before);
      String parent = saver.backup().history();
      site.lose();
      site.start();
      site.write(after);

      saver.backup();

      HistoryRecord record = saver.current().record().orElseThrow();
      assertThat(record.cause()).contains(cause);
      assertThat(record.parent()).contains(parent);
      assertThat(record.contradicts()).containsEntry(parent, 3L);
      assertThat(saver.backup().history()).isEqualTo(record.id());
    }
  }

  @ParameterizedTest
  @CsvSource({"3.5,true", "3.4,true", "3.4,false"})
  @Tag("release")
  void oldCopyThatLacksOnlyAChangeOfAUserIsAnotherCluster(String release, boolean isDeleted)
      throws IOException {
    try (EtcdSite site = new EtcdSite(folder, release, 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      site.write("a");
      site.etcdctl("user add fired:secret");
      Path old = site.copyDisk();
      if (isDeleted) {
        site.etcdctl("user delete fired");
      } else {
        site.client()
            .ask(
                Rpc.USER_CHANGE_PASSWORD,
                AuthUserChangePasswordRequest.newBuilder()
                    .setName("fired")
                    .setPassword("new")
                    .build());
      }
      String real = saver.backup().history();
      site.runOn(old);
      site.write(".".repeat(30));
      assertThat(saver.backup().problems()).singleElement().asString().contains(real);
    }
  }

  @Test
  @Tag("release")
  void otherClusterIsNoticedAtALargeRevisionToo() throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      putKeys(site, 2000);
      site.etcdctl("del --prefix k");
      long revision = site.revision();
      String history = saver.backup().history();
      site.lose();
      site.start();
      while (site.revision() < revision + 10) {
        site.put("other", "1");
      }

      assertThat(saver.backup().history()).isNotEqualTo(history);
    }
  }

  /// A command that saves nothing finds the same differences as a run.
  @ParameterizedTest
  @CsvSource({
    "'', the revision went back from 3 to 1",
    "xb...., revision 3 reads differently",
    "ax!...., revision 3 reads differently"
  })
  @Tag("release")
  void headCheckAcceptsTheSavedClusterAndNamesTheDifferenceOfAnother(String after, String cause)
      throws IOException {
    try (EtcdSite site = new EtcdSite(folder, "3.4", 1)) {
      BackupMachine saver = new BackupMachine(folder, site.urls());
      site.write("ab");
      saver.backup();
      try (ObjectStore store = saver.open()) {
        assertThat(HeadCheck.findContradiction(saver.job(store))).isEmpty();
        site.lose();
        site.start();
        site.write(after);

        assertThat(HeadCheck.findContradiction(saver.job(store))).contains(cause);
      }
    }
  }

  private static void putKeys(EtcdSite site, int count) {
    for (int first = 0; first < count; first += 125) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + 125; i++) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + i));
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      site.client().txn(txn.build());
    }
  }
}
