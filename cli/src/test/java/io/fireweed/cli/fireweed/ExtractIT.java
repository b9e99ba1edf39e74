package io.fireweed.cli.fireweed;

import static io.fireweed.cli.fireweed.BackedUp.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EachRelease;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;

/// Go's tools restore what `fireweed extract` writes, and Go's etcd starts on that.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class ExtractIT extends BackupScene {
  private RecordedCluster restoredByGo(String release, Path snapshot, String name)
      throws IOException {
    endClusters();
    EtcdPrograms.assume(release)
        .offlineTool(
            List.of(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--name=m1",
                "--data-dir=" + folder.resolve(name).resolve("m1"),
                "--initial-cluster=" + plan.initialCluster(),
                "--initial-cluster-token=" + name,
                "--initial-advertise-peer-urls=" + plan.members().getFirst().peerUrl()))
        .requireSuccess();
    return start(release, plan, name);
  }

  private String extract(String point, String name, String... flags) {
    Stream<String> usual = Stream.of("-w", "json", "--output=" + folder.resolve(name));
    return repo.run("extract", point, Stream.concat(usual, Stream.of(flags)).toArray())
        .requireExit(0)
        .out();
  }

  @ParameterizedTest
  @EachRelease
  void aMomentOfARepositoryComesBackWithItsHash(String release) throws IOException {
    RecordedCluster old = start(release, plan, "old").write(3);
    repo.save(old, "a");
    old.write(6).compact(6).lease(7).write(3);
    long revision = old.revision();
    long hash = old.hashKv();
    repo.save(old.write(5), "a");

    assertThat(field(extract("rev:" + revision, "s.db", "--bump=none"), "recorded"))
        .isEqualTo("false");

    assertThat(repo.files("restore")).isEmpty();
    RecordedCluster back = restoredByGo(release, folder.resolve("s.db"), "back");
    assertThat(back.revision()).isEqualTo(revision);
    assertThat(back.hashKv()).isEqualTo(hash);
    assertThat(back.at(revision)).isEqualTo(old.at(revision));
  }

  @ParameterizedTest
  @EachRelease
  void aBumpEndsOldWatchesAndTheNextGoesBeyondIt(String release) throws IOException {
    RecordedCluster old = start(release, plan, "old").write(3);
    repo.save(old, "a");
    repo.save(old.write(9), "a");

    String told = extract("rev:8", "s.db");

    long start = old.revision() + 1_000_000_000;
    assertThat(told).contains("\"start_revision\":" + start, "\"recorded\":true");
    assertThat(field(extract("latest", "next.db", "--bump=auto"), "start_revision"))
        .isEqualTo("" + (start + 1_000_000_000));
    // The record disturbs neither the cluster that lives on nor its backups.
    repo.save(old.write(1), "a");
    requireLatest(old, "");
    repo.verify().requireExit(0);

    RecordedCluster back = restoredByGo(release, folder.resolve("s.db"), "back");
    assertThat(back.revision()).isEqualTo(start);
    assertThat(back.at(start)).isEqualTo(old.at(8));
    assertThat(back.members.etcdctl("watch", "k", "--prefix", "--rev=9").err())
        .contains("compacted");
    assertThat(back.write(1).revision()).isEqualTo(start + 1);
  }

  @ParameterizedTest
  @EachRelease
  void aNamespaceComesBackAloneWithTheLeaseThatHadEnded(String release) throws IOException {
    RecordedCluster old = start(release, plan, "old").addUser("ann").lease(9);
    long lease = old.client.grantLease(5, Duration.ofHours(2));
    List<String> shop =
        List.of("/registry/events/shop/e", "/registry/namespaces/shop", "/registry/pods/shop/web");
    old.client.put(Bytes.ofUtf8(shop.getFirst()), Bytes.ofUtf8("v"), lease);
    for (String key : List.of(shop.get(1), shop.get(2), shop.get(2), "/registry/pods/shop2/web")) {
      old.client.put(Bytes.ofUtf8(key), Bytes.ofUtf8("v"));
    }
    old.members.etcdctl("lease", "revoke", "5").requireSuccess();
    Path saved = folder.resolve("saved.db");
    old.members.etcdctl("snapshot", "save", saved.toString()).requireSuccess();

    Path output = folder.resolve("s.db");
    assertThat(
            FireweedRun.of("extract", saved + "@rev:7", "-n", "shop", "--bump=none", "-o", output)
                .requireExit(0)
                .err())
        .contains("1 lease");

    RecordedCluster back = restoredByGo(release, output, "back");
    assertThat(back.revision()).isEqualTo(7);
    assertThat(back.at(7))
        .containsExactly(
            shop.get(0) + " 3 3 1 v", shop.get(1) + " 4 4 1 v", shop.get(2) + " 5 6 2 v");
    assertThat(back.members.etcdctl("get", shop.get(2), "--rev=5").err()).contains("compacted");
    assertThat(back.members.etcdctl("user", "list").requireSuccess().out()).isBlank();
    assertThat(back.members.etcdctl("lease", "list").out()).contains("found 1 lease");
    assertThat(back.members.etcdctl("lease", "timetolive", "5", "--keys").out())
        .contains("TTL(3600s)", shop.getFirst());
    assertThat(back.write(1).revision()).isEqualTo(8);
  }

  @Test
  void aPointThatLacksSomethingIsWrittenAndSaysSo() throws IOException {
    RecordedCluster old = only("old").write(3);
    repo.save(old, "a");
    repo.save(old.write(3), "a");
    Files.delete(repo.files("segment").getLast());

    Path output = folder.resolve("s.db");
    assertThat(repo.run("extract", "latest", "--output=" + output).requireExit(3).err())
        .contains("missing: ");
    assertThat(BackedUp.rows(FireweedRun.of("ls", output, "--values", "-w", "json")))
        .isEqualTo(old.at(4));
  }
}
