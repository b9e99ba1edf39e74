package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.cli.etcd.Etcd;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.it.cluster.Kind;
import io.fireweed.settings.WritingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Backups on volumes and shares that allow less than a local disk.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class SharesIT {
  @TempDir Path folder;

  private static ProgramRun run(List<String> before, String main, String... words) {
    return ProgramRun.of(
        Stream.of(
                before,
                OwnJvm.command(),
                List.of("-XX:TieredStopAtLevel=1", "-cp", OwnJvm.classPath(), main),
                List.of(words))
            .flatMap(List::stream)
            .toList(),
        Unencrypted.VARIABLES,
        Duration.ofMinutes(5));
  }

  private static void assumeWorks(List<String> before) {
    List<String> command =
        Stream.of(List.of("env"), before, List.of("true")).flatMap(List::stream).toList();
    assumeTrue(
        ProgramRun.of(command, Map.of(), Duration.ofMinutes(5)).exitCode() == 0,
        before + " does not work here");
  }

  @Test
  void rootThatMayNotGiveFilesAwayAddsKeysToTheFileOfAnotherUser() throws IOException {
    List<String> contained = List.of("setpriv", "--bounding-set=-chown", "--inh-caps=-chown");
    assumeWorks(contained);
    Path file =
        Files.writeString(
            folder.resolve("f.yaml"), "repository: repo\ncluster: {name: p, endpoints: h}");
    Files.setAttribute(file, "unix:uid", 1234);
    run(
            contained,
            Fireweed.class.getName(),
            "init",
            "-c",
            file.toString(),
            "--encrypt",
            "--write-config")
        .requireSuccess();
    assertThat(WritingKeys.find(file, Map.of())).isPresent();
    assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(1234);
  }

  @Test
  void rootThatMayNotGiveFilesAwaySavesOnTheVolumeOfAnotherUser() throws IOException {
    List<String> contained = List.of("setpriv", "--bounding-set=-chown", "--inh-caps=-chown");
    assumeWorks(contained);
    Files.setAttribute(Files.createDirectory(folder.resolve("repo")), "unix:uid", 1234);
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().put("a", "1");
      run(contained, Fireweed.class.getName(), "backup", "-c", saver.configuration())
          .requireSuccess();
      assertThat(saver.contents("@latest").pairs()).containsExactly("a=1");
    }
  }

  /// {@return what runs a program for which `share` cannot be forced}
  private static List<String> cifs(Path share, Path log) {
    List<String> cifs =
        List.of(
            "strace",
            "-f",
            "--seccomp-bpf",
            "-o",
            log.toString(),
            "-P",
            share.toString(),
            "-e",
            "trace=fsync",
            "-e",
            "inject=fsync:error=EINVAL");
    assumeWorks(cifs);
    return cifs;
  }

  @Test
  void aMemberDoesNotStartOnAShareThatCannotForceAFolder() throws IOException {
    Path share = Files.createDirectories(folder.resolve("data/member"));
    String clients = "http://127.0.0.1:" + FreePorts.one();
    String peers = "http://127.0.0.1:" + FreePorts.one();
    ProgramRun member =
        run(
            cifs(share, folder.resolve("calls")),
            Etcd.class.getName(),
            "--data-dir=" + folder.resolve("data"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    assertThat(member.exitCode()).isEqualTo(1);
    assertThat(member.err()).contains(share + ": its file system cannot sync a directory");
  }

  @Test
  void aShareThatCannotForceAFolderTakesBackupsAndSnapshots() throws IOException {
    Path share = Files.createDirectory(folder.resolve("repo"));
    Path log = folder.resolve("calls");
    List<String> cifs = cifs(share, log);
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      saver.workDir = share.resolve(".work");
      site.client().put("a", "1");
      run(cifs, Fireweed.class.getName(), "backup", "-c", saver.configuration()).requireSuccess();
      assertThat(log).content().contains("INJECTED");
      assertThat(saver.contents("@latest").pairs()).containsExactly("a=1");
      run(
              cifs,
              EtcdCtl.class.getName(),
              "--endpoints=" + site.urls().getFirst(),
              "snapshot",
              "save",
              share.resolve("one.db").toString())
          .requireSuccess();
      assertThat(log).content().contains("INJECTED");
      run(
              cifs,
              Fireweed.class.getName(),
              "save",
              "--endpoints=" + site.urls().getFirst(),
              share.resolve("two.db").toString())
          .requireSuccess();
      assertThat(log).content().contains("INJECTED");
    }
  }

  @Test
  void theCopiesThatANasKeepsAreNoClusters() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().put("a", "1");
      saver.backup();
      ProgramRun.of(
              List.of(
                  "sh",
                  "-c",
                  "cd $0; mkdir -p .snapshot/daily '#recycle'; cp -a prod repository .snapshot/daily; cp -a prod '#recycle'",
                  folder.resolve("repo").toString()),
              Map.of(),
              Duration.ofMinutes(5))
          .requireSuccess();
      site.client().put("a", "2");
      saver.backup();
      assertThat(saver.fireweed("points", saver.location, "--max-age", "1h").requireSuccess().out())
          .doesNotContain("recycle", "snapshot/");
      saver.fireweed("expire", saver.location, "--keep-last", "1").requireSuccess();
      assertThat(saver.fireweed("get", saver.location + "@latest", "a").requireSuccess().out())
          .endsWith("2\n");
      assertThat(
              saver
                  .fireweed("get", saver.location + "/.snapshot/daily@latest", "a")
                  .requireSuccess()
                  .out())
          .endsWith("1\n");
    }
  }
}
