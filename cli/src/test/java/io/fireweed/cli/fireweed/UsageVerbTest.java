package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.value.PlainJson;
import io.fireweed.testkit.page.Told;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `fireweed usage` on histories that are made for one case each.
@Tag("undo")
class UsageVerbTest {
  private static final String LEASE = "/registry/leases/kube-system/scheduler";

  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private BackedUp repo;
  private PlayedMachine agent;

  @BeforeEach
  void saveASmallCluster() throws IOException {
    repo = new BackedUp(folder.resolve("repo"));
    etcd.put("/registry/secrets/shop/tls", "s".repeat(9000));
    etcd.put("/registry/example.org/reports/shop/a", "r".repeat(4000));
    etcd.put("/registry/minions/node", "n".repeat(2000));
    etcd.put("session:1", "x");
    agent = new PlayedMachine(repo.root, "a", PlayedMachine.Kind.AGENT, etcd.compact());
    for (int i = 0; i < 3; i++) {
      etcd.pass(Duration.ofMinutes(1)).put(LEASE, "l".repeat(100));
    }
    agent.save();
  }

  static Told parse(FireweedRun run) {
    return new Told(PlainJson.find(Bytes.ofUtf8(run.out().strip())).orElseThrow());
  }

  private Told usage(String... flags) {
    return parse(
        repo.run("usage", "", Stream.concat(Stream.of("-w", "json"), Stream.of(flags)).toArray())
            .requireExit(0));
  }

  private List<String> largest(String... flags) {
    return usage(flags).each("largest_groups", "name");
  }

  @Test
  void theTablesNameTheLargestAndTheBusiest() {
    assertThat(repo.run("usage", "", "--limit=2").requireExit(0).lines())
        .containsSubsequence(
            "     KEYS     LIVE      OLD   GROWTH    WRITES  WRITTEN  AT REVISION 8",
            "        5    15 kB    330 B   +165 B         3    495 B  total",
            "     KEYS     LIVE      OLD   GROWTH    WRITES  WRITTEN  LARGEST PREFIXES",
            "        4    15 kB    330 B   +165 B         3    495 B  /registry/",
            "        1   9.1 kB      0 B      0 B         0      0 B  /registry/secrets/shop/",
            "     KEYS     LIVE      OLD   GROWTH    WRITES  WRITTEN  BUSIEST KEYS",
            "        1    165 B    330 B   +165 B         3    495 B  " + LEASE);
  }

  @Test
  void keysAreGroupedAndSelectedAsAsked() {
    assertThat(largest("--by=kind"))
        .containsExactly("secrets", "reports.example.org", "nodes", "leases", "(other keys)");
    assertThat(largest("--by=namespace"))
        .containsExactly("shop", "(cluster-wide)", "kube-system", "(other keys)");
    assertThat(largest("--by=kind", "--namespace=shop"))
        .containsExactly("secrets", "reports.example.org");
    assertThat(largest("--by=namespace", "--kind=reports.example.org")).containsExactly("shop");
    assertThat(largest("--depth=1")).containsExactly("/registry/", "(no prefix)");
    assertThat(largest("--separator=:")).containsExactly("(no prefix)", "session:");
    assertThat(usage("--prefix=session", "--prefix=/registry/m").number("total", "keys"))
        .isEqualTo(2);
    assertThat(largest("--prefix=nothing")).isEmpty();
  }

  @Test
  void keysOfOtherProgramsAreNoObjectsWhateverTheirFoldersAreCalled() throws IOException {
    etcd.put("/myapp/jobs/queue/1", "j".repeat(50_000));
    etcd.put("/myapp/example.org/pages/index", "p".repeat(50_000));
    etcd.put("/team/example.org/widgets/shop/a", "w".repeat(30_000));
    etcd.put("/team/pods/shop/web", "k8s:enc:aescbc:v1:key:" + "e".repeat(20_000));
    agent.save();
    assertThat(largest("--by=kind", "--limit=4"))
        .containsExactly("(other keys)", "widgets.example.org", "pods", "secrets");
    assertThat(largest("--by=namespace")).doesNotContain("queue");
    assertThat(largest("--by=kind", "--kind=jobs")).isEmpty();
    assertThat(largest("--by=kind", "--prefix=/team/ex")).containsExactly("widgets.example.org");
    assertThat(largest("--by=kind", "--etcd-prefix=/myapp")).contains("jobs");
  }

  @Test
  void aNamespaceCountsInItself() throws IOException {
    etcd.object("/registry/namespaces/shop");
    etcd.object("/registry/namespaces/store");
    agent.save();
    assertThat(largest("--by=namespace", "--kind=namespaces")).containsExactly("store", "shop");
  }

  @Test
  void aPrefixOfManySmallFoldersIsNamed() throws IOException {
    for (int i = 0; i < 500; i++) {
      etcd.put("/app/jobs/" + i + "/state", "waiting");
    }
    agent.save();
    assertThat(largest("--limit=1")).containsExactly("/app/jobs/");
  }

  @Test
  void thePeriodIsOneHourAndCanEndBeforeACompaction() throws IOException {
    etcd.pass(Duration.ofHours(2)).delete(LEASE);
    etcd.compact();
    agent.base();
    Told total = usage().at("total");
    assertThat(total.number("puts")).isZero();
    assertThat(total.number("deletes")).isOne();
    assertThat(total.number("old_bytes")).isZero();
    assertThat(total.number("growth_bytes")).isEqualTo(-165);
    assertThat(usage("--until=rev:7").number("total", "old_bytes")).isEqualTo(165);
  }

  @Test
  void aKeyCannotControlTheTerminal() throws IOException {
    etcd.put("/\033[2J\377/k", "v");
    agent.save();
    assertThat(repo.run("usage", "").requireExit(0).out())
        .contains("[2J\\xff/k")
        .doesNotContain("\033");
  }

  @Test
  void aDamagedBaseDoesNotPassForAnEmptyDb() throws IOException {
    Files.writeString(repo.files("base").getFirst(), "damaged");
    assertThat(repo.run("usage", "").requireExit(3).err())
        .contains("missing: keys and sizes may be wrong");
  }

  @Test
  void mistakesAreRefused() {
    for (String flag :
        List.of(
            "--by=size",
            "--limit=0",
            "--limit=1001",
            "--depth=0",
            "--depth=17",
            "--separator=",
            "--separator=::")) {
      assertThat(repo.run("usage", "", flag).requireExit(2).err())
          .contains(flag.substring(0, flag.indexOf('=')) + " must be");
    }
    repo.run("usage", "", "--by=kind", "--depth=2").requireExit(2);
    assertThat(repo.run("usage", "latest").requireExit(2).err()).contains("--until");
  }
}
