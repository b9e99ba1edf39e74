package io.fireweed.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.HostNames;
import io.fireweed.format.peers.InitialCluster;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.WalMetadata;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Peer URLs as people write them: ids equal those that the restore tool of a real etcd computes,
/// or both refuse in the same words.
@Tag("restore")
@Tag("gate")
class PeerUrlParityIT {
  /// No name in these texts has to be looked up: both places hold the same text.
  private static final HostNames NOBODY = host -> Optional.empty();

  @TempDir Path temporary;

  static List<String> texts() {
    return List.of(
        "http://127.0.0.1:2380",
        " http://127.0.0.1:2380 ",
        "\thttp://127.0.0.1:2380",
        "HTTP://127.0.0.1:2380",
        "Https://127.0.0.1:2380",
        "http://LOCALHOST:2380",
        "http://127.0.0.1:02380",
        "http://127.0.0.1:",
        "http://127.0.0.1:2380/",
        "http://127.0.0.1:2380//",
        "http://127.0.0.1:2380#",
        "http://127.0.0.1:2380#here",
        "http://127.0.0.1:2380?",
        "http://127.0.0.1:2380?a=b",
        "http://user@127.0.0.1:2380",
        "http://[::1]:2380",
        "http://[::1%25lo]:2380",
        "http://::1:2380",
        "http://127.0.0.1",
        "127.0.0.1:2380",
        "localhost:2380",
        "//127.0.0.1:2380",
        "http:/127.0.0.1:2380",
        "http//127.0.0.1:2380",
        "ftp://127.0.0.1:2380",
        "http://m\u00fcller:2380",
        "http://m%c3%bcller:2380",
        "http://a_b:2380",
        "http://a b:2380",
        "http://127.0.0.1:port",
        "unix://127.0.0.1:2380",
        "unix:///tmp/a b.sock",
        "unixs:///tmp/%41.sock",
        "unix:a");
  }

  @ParameterizedTest
  @MethodSource("texts")
  void idsAreThoseOfEtcd(String url) throws Exception {
    // 3.4 asks for host and port of a socket in the file system, too.
    EtcdPrograms etcd = EtcdPrograms.assume(url.startsWith("unix") ? "3.5" : "3.4");
    String cluster = "m1=" + url + ",m2=http://127.0.0.1:2381";
    Path directory = temporary.resolve("m1");
    Path snapshot = Fixtures.copyFile("v34-snapshot.db", temporary.resolve("snapshot.db"));
    ProgramRun theirs =
        etcd.offlineTool(
            List.of(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--skip-hash-check",
                "--data-dir=" + directory,
                "--name=m1",
                "--initial-cluster=" + cluster,
                "--initial-advertise-peer-urls=" + url));
    Optional<String> refusal = Optional.empty();
    try {
      InitialCluster initial = InitialCluster.parse(cluster);
      initial.requireMember("m1", InitialCluster.parseUrls(url), NOBODY);
      NewCluster ours = NewCluster.of(initial, "etcd-cluster");
      if (theirs.exitCode() == 0) {
        NewMember self =
            ours.members().stream().filter(m -> m.name().equals("m1")).findFirst().orElseThrow();
        WalMetadata metadata =
            LenientWal.scan(new LocalDisk(), MemberDir.of(directory).walDir())
                .metadata()
                .orElseThrow();
        assertThat(Long.toHexString(metadata.nodeId())).isEqualTo(self.id().toString());
        assertThat(Long.toHexString(metadata.clusterId())).isEqualTo(ours.id().toString());
        return;
      }
    } catch (RefusedException refused) {
      refusal = Optional.ofNullable(refused.getMessage());
    }
    assertThat(theirs.exitCode()).as("%s; ours: %s", theirs, refusal).isNotZero();
    assertThat(refusal).as("%s", theirs).isPresent();
    assertThat(theirs.err()).contains(refusal.orElseThrow());
  }
}
