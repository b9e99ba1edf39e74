package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A repository on a share that never answers. The share is a FUSE mount whose device nobody reads,
/// in a mount namespace of its own.
@Tag("backup")
@Tag("release")
class HangingShareIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String HANG =
      "exec 3<>/dev/fuse; mount -cin -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 hang \"$0\";"
          + " echo mounted; exec sleep 600";

  @TempDir Path folder;

  @Test
  void theAgentRaisesItsAlarmsStatusAnswersAndNothingIsLost() throws IOException {
    assumeTrue(Files.isWritable(Path.of("/dev/fuse")), "needs /dev/fuse");
    assumeTrue(run(List.of("unshare", "--mount", "true")).exitCode() == 0, "needs root");
    String share = folder.resolve("repo").toString();
    try (Site site = new Site(folder, Kind.GO, 1);
        LoggedProcess namespace =
            start(
                "namespace",
                List.of("unshare", "--mount", "sh", "-c", "echo up; exec sleep 600"))) {
      namespace.awaitLog("up");
      Saver saver = new Saver(folder, site.urls());
      saver.backupSettings = ", every: 5s";
      saver.backup();
      String file = saver.configuration();
      try (LoggedProcess agent = start("agent", fireweed(namespace, "run", "-c", file))) {
        agent.awaitLog("watching");
        try (LoggedProcess mount =
            start("mount", in(namespace, List.of("sh", "-ec", HANG, share)))) {
          mount.awaitLog("mounted");
          site.client().put("a", "1");
          CompletableFuture<ProgramRun> withoutAgent =
              CompletableFuture.supplyAsync(() -> run(fireweed(namespace, "status", share)));

          agent.await(PATIENCE, "the alarms", () -> agent.log().contains("[storage-unreachable]"));
          agent.await(PATIENCE, "the alarms", () -> agent.log().contains("is unreachable; new"));

          assertThat(run(fireweed(namespace, "status", "-c", file)).requireExit(3).out())
              .contains("behind", "the storage is unreachable");
          assertThat(withoutAgent.join().requireExit(6).err())
              .contains(share, "no answer within", "is its share still served?");
          run(in(namespace, List.of("umount", "-cln", share))).requireSuccess();
        }
        agent.await(Member.PATIENCE, "the upload", () -> agent.log().contains("the store is back"));
      }
      assertThat(saver.contents("@rev:2").pairs()).containsExactly("a=1");
    }
  }

  private LoggedProcess start(String name, List<String> command) {
    return LoggedProcess.start(command, folder.resolve(name + ".log"));
  }

  private static ProgramRun run(List<String> command) {
    return ProgramRun.of(command, Map.of(), PATIENCE);
  }

  private static List<String> fireweed(LoggedProcess namespace, String... words) {
    List<String> command = OwnJvm.command();
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", OwnJvm.classPath(), Fireweed.class.getName()));
    command.addAll(List.of(words));
    return in(namespace, command);
  }

  private static List<String> in(LoggedProcess namespace, List<String> command) {
    List<String> all = new ArrayList<>(List.of("nsenter", "-w", "-m", "-t", "" + namespace.pid()));
    all.addAll(command);
    return all;
  }
}
