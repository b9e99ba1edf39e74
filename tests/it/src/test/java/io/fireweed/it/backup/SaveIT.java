package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed save FILE|REPO`.
@Tag("backup")
@Execution(ExecutionMode.CONCURRENT)
class SaveIT {
  @TempDir Path folder;

  @Test
  void oneLineTellsWhatWasSavedAndOnlyTheOwnerCanReadIt() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Path all = Files.createDirectory(folder.resolve("all"));
      Saver saver = new Saver(all, site.urls());
      site.client().put("a", "1");
      site.client().put("b", "1");
      site.client().compact(site.client().delete(Ask.delete("b")).getHeader().getRevision());
      Path file = all.resolve("one.db");

      for (String target : List.of(file.toString(), saver.location, saver.location)) {
        assertThat(
                saver.fireweed("save", target, "-c", saver.configuration()).requireSuccess().out())
            .matches("saved and verified: revision 4, 1 key, .*B, hash [0-9a-f]+, [0-9.]+ s\n");
      }

      try (Stream<Path> files = Files.walk(all)) {
        assertThat(files.filter(one -> Files.isRegularFile(one) && !one.endsWith("fireweed.yaml")))
            .allSatisfy(one ->
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(one)))
                    .isEqualTo("rw-------"));
      }
      assertThat(saver.current().all(ObjectKind.BASE)).hasSize(2);
      assertThat(DbContents.of(file)).isEqualTo(saver.contents("@latest"));
      assertThat(saver.fireweed("save", file.toString(), "-c", saver.configuration()).exitCode())
          .isEqualTo(4);
    }
  }

  @Test
  void flagsReachAClusterWithTlsAndUsersAndTakeNoPassword() throws IOException {
    try (TlsMember member = new TlsMember(folder, Kind.GO_FROM_3_5)) {
      Stream.of("user add root:sesame", "auth enable", "put a 1").forEach(member::etcdctl);
      Saver saver = new Saver(folder, List.of(member.etcd.clientUrl()));
      String save =
          "save "
              + saver.location
              + " --cluster prod --machine-id one --endpoints "
              + member.etcd.clientAddress();

      saver.fireweed(member.asRoot(save)).requireSuccess();
      member.etcdctl("put b 1");
      saver.environment = Map.of("ETCDCTL_PASSWORD", "sesame");
      saver.fireweed(member.asRoot(save + " --user root")).requireSuccess();

      assertThat(saver.contents("@latest").pairs()).containsExactly("a=1", "b=1");
      ProgramRun careless = saver.fireweed(member.asRoot(save + " --user root:sesame"));
      assertThat(careless.exitCode()).isEqualTo(2);
      assertThat(careless.err()).contains("ETCDCTL_PASSWORD").doesNotContain("sesame");
    }
  }

  @Test
  @Tag("release")
  void aHandshakeThatHangsIsNotBlamedOnCertificates() throws IOException {
    try (ServerSocket silent =
        new ServerSocket(FreePorts.one(), 0, InetAddress.getLoopbackAddress())) {
      Saver saver = new Saver(folder, List.of("https://127.0.0.1:" + silent.getLocalPort()));
      ProgramRun run = saver.command();
      assertThat(run.exitCode()).as("%s", run).isEqualTo(6);
      assertThat(run.err())
          .contains("TLS handshake did not end in time")
          .doesNotContain("Pipeline", "certificates");
    }
  }

  /// The last of three members leads, and the first is asked first.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("release")
  void memberThatLostItsLastWriteIsNeitherANewHistoryNorNow(boolean wasSaved) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 3)) {
      Saver saver = new Saver(folder, site.urls());
      putAtLeader(site, "a");
      putAtLeader(site, "b");
      site.lead(2);
      String history = saver.backup().history();
      long last = wasSaved ? 3 : putAtLeader(site, "c");
      site.change(0, rows -> rows.delete(RevisionKey.put(Revision.of(last)).encode()));
      site.lead(2);

      BackupReport report = saver.backup();

      assertThat(report.history()).isEqualTo(history);
      assertThat(report.revision()).isEqualTo(last);
      assertThat(
              saver
                  .fireweed(
                      "save", folder.resolve("one.db").toString(), "-c", saver.configuration())
                  .out())
          .contains("revision " + last);
      assertThat(report.problems())
          .anyMatch(problem -> problem.message().contains(site.member(0).place().clientAddress()));
    }
  }

  private static long putAtLeader(Site site, String key) {
    try (Client client = site.leader().connect()) {
      return client.put(key, "good");
    }
  }
}
