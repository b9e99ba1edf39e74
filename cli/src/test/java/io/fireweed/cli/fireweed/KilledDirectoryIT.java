package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Directories of real members that were killed, after requests that leave the log ahead of the db.
/// The members commit their db after each request.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class KilledDirectoryIT {
  @TempDir Path scratch;

  private Path killedAfter(String release, String... calls) {
    Path directory = scratch.resolve("m" + calls.length);
    try (RealEtcd etcd =
        RealEtcd.start(
            EtcdPrograms.assume(release),
            directory,
            "--backend-batch-limit=1",
            "--backend-batch-interval=1ms")) {
      for (String call : calls) {
        assertThat(etcd.etcdctl(call.split(" ")).exitCode()).as(call).isZero();
      }
    }
    return directory;
  }

  private FireweedRun restore(Path point, Object... flags) {
    Object[] words = {
      "restore",
      point,
      "--members",
      "a=http://127.0.0.1:2380",
      "--output-dir",
      scratch.resolve("new")
    };
    Object[] all = Arrays.copyOf(words, words.length + flags.length);
    System.arraycopy(flags, 0, all, words.length, flags.length);
    return FireweedRun.of(all);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
  void aLogThatIsAheadByLeasesAndCompactionsIsNoReasonToStop(String release) {
    Path member =
        killedAfter(
            release,
            "put a 1",
            "put a 2",
            "put b 1",
            "lease grant 3600",
            "compaction 3",
            "lease grant 60",
            "del absent");
    assertThat(FireweedRun.of("ls", member).requireExit(0).err()).isEmpty();
    assertThat(FireweedRun.of("doctor", member).requireExit(0).out())
        .doesNotContain("wal-ahead-of-db", "WARNING")
        .contains("verdict    healthy");
    assertThat(restore(member).requireExit(0).out()).contains("restored  revision 4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
  void deletesThatWereCompactedAreInTheRevision(String release) {
    Path member =
        killedAfter(
            release, "put a 1", "put b 1", "del a", "del b", "compaction --physical 5", "get a");
    assertThat(FireweedRun.of("verify", member).requireExit(0).out())
        .contains("content    revision 5, 0 keys");
    assertThat(restore(member, "--evidence", member).requireExit(0).out())
        .containsPattern("restored  revision 5, moved up to [78],");
  }
}
