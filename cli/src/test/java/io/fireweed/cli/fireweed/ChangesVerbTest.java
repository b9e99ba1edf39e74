package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.store.open.Stores;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// `fireweed changes` on histories that are made for one case each.
@Tag("undo")
@Execution(ExecutionMode.CONCURRENT)
class ChangesVerbTest {
  private static final String SHOP = "/registry/namespaces/shop";
  private static final String WEB = "/registry/deployments/shop/web";
  private static final String POD = "/registry/pods/shop/web-1";
  private static final String SECRET = "/registry/secrets/shop/tls";

  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private BackedUp repo;
  private PlayedMachine agent;

  @BeforeEach
  void saveAShopAtRevision5() throws IOException {
    repo = new BackedUp(folder.resolve("repo"));
    etcd.object(SHOP);
    etcd.object(WEB);
    etcd.object(POD, WEB);
    etcd.put(SECRET, "k8s:enc:aesgcm:v1:k1:xyz");
    agent = new PlayedMachine(repo.root, "a", PlayedMachine.Kind.AGENT, etcd.compact());
    etcd.pass(Duration.ofMinutes(1));
  }

  /// {@return the listing of single writes}
  private FireweedRun changes(Object... flags) throws IOException {
    return acts(Stream.concat(Stream.of("--writes"), Stream.of(flags)).toArray());
  }

  private FireweedRun acts(Object... flags) throws IOException {
    agent.save();
    return repo.run("changes", "", flags);
  }

  private List<ShownChange> deletions(Object... flags) throws IOException {
    return ShownChange.of(
        changes(Stream.concat(Stream.of("--deleted", "-w", "json"), Stream.of(flags)).toArray())
            .requireExit(0));
  }

  private void deleteShop() {
    etcd.mark(SHOP);
    etcd.delete(WEB);
    etcd.mark(POD, WEB);
    etcd.delete(POD);
    etcd.delete(SECRET);
    etcd.delete(SHOP);
  }

  private void delete(List<String> keys) {
    keys.forEach(key -> etcd.put(key, "v"));
    keys.forEach(etcd::delete);
  }

  @Test
  void eachThingThatSomebodyDidIsOneLineWithItsFields() throws IOException {
    etcd.put("/app/price", "10");
    etcd.pass(Duration.ofMinutes(1)).put("/app/price", "one \u001b");
    etcd.object(WEB);
    deleteShop();
    FireweedRun run = acts().requireExit(0);
    assertThat(run.lines())
        .map(line -> line.replaceFirst("  ([\\d-]{10} )?[\\d:]{8}  ", "  TIME  "))
        .map(line -> line.replaceAll("  +", "|"))
        .containsExactly(
            "CHANGE|TIME|BY|WHAT",
            "|6|TIME|create /app/price",
            "|7|TIME|/app/price",
            "|/app/price: 10 -> \"one \\u001b\"",
            "|9|TIME|delete namespace/shop, and 3 objects with it",
            "to take one back: fireweed undo " + repo.root + " CHANGE");
    assertThat(run.err()).contains("1 write of status, by controllers or without effect");
    assertThat(acts("--kind=secret", "--since=rev:11").out())
        .contains("     9  ", "delete 1 selected object, which went with namespace/shop")
        .endsWith(" CHANGE --kind secret\n");
  }

  @Test
  void theJsonHasEachChangeBesideItsWrites() throws IOException {
    etcd.put("/app/a", "v");
    etcd.put("/app/b", "v");
    etcd.delete("/app/a");
    List<ShownChange> all = ShownChange.of(acts("-w", "json", "--prefix=/app/").requireExit(0));
    assertThat(all)
        .map(change -> change.text("event") + " " + change.text("change"))
        .containsExactlyInAnyOrder("change 6", "put 6", "put 6", "delete 6");
    assertThat(all.get(1).json())
        .contains("\"revision\":8", "\"by\":null", "\"created\":1,\"changed\":0,\"deleted\":1");
  }

  @Test
  void theDataOfASecretIsShownOnlyIfAsked() throws IOException {
    String secret =
        "{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"metadata\":{\"uid\":\"u\"},\"data\":{\"pin\":\"%s\"}}";
    for (String pin : List.of("MTIzNA==", "NTY3OA==")) {
      etcd.pass(Duration.ofMinutes(1)).put("/registry/secrets/shop/card", secret.formatted(pin));
      etcd.put("copy", secret.formatted(pin));
    }
    assertThat(acts().requireExit(0).out() + acts("-w", "json").out())
        .contains("data.pin: (hidden, 4 bytes) -> (hidden, 4 bytes)")
        .doesNotContain("MTIz", "NTY3");
    assertThat(acts("--show-secrets").out()).contains("data.pin: MTIzNA== -> NTY3OA==");
  }

  @Test
  void aPeriodMayBeginAtATimeOfDay() throws IOException {
    acts("--since=14:00").requireExit(0);
    acts("--since=25:00").requireExit(2);
  }

  @Test
  void aNamespaceIsOneLineWithItsCommand() throws IOException {
    etcd.object("/registry/configmaps/other/new");
    etcd.object("/registry/leases/kube-system/scheduler");
    deleteShop();
    FireweedRun run = changes().requireExit(0);
    assertThat(run.lines())
        .containsExactly(
            "TIME                               REVISION  CHANGE      WHAT",
            "2026-12-01T00:01:00Z                      6  create      configmap/new in other",
            "2026-12-01T00:01:00Z                   8-13  delete      namespace/shop with what was in it: 4 keys, last revision before: 7",
            "    fireweed put-back " + repo.root + "@rev:7 --namespace shop --confirm",
            "",
            "Without --confirm, put-back only shows what it would do.");
    assertThat(run.err()).contains("1 change of leases and events not shown; add --show-noise");
    assertThat(changes("--show-noise").out()).contains("lease/scheduler in kube-system");
    assertThat(changes("--kind=lease").lines()).hasSize(2);
  }

  @Test
  void everyPrefixThatIsGivenSelectsKeys() throws IOException {
    List.of("/a/key", "/b/key", "/c/key").forEach(key -> etcd.put(key, "value"));
    delete(List.of("/d/key"));

    assertThat(changes("--prefix=/a/", "--prefix=/c/").requireExit(0).out())
        .contains("/a/key", "/c/key")
        .doesNotContain("/b/key", "/d/key");
  }

  @Test
  void aFilterFindsTheWholeDeletionOfWhatItSelects() throws IOException {
    deleteShop();
    for (String flag :
        List.of("--kind=secret", "--name=web", "--prefix=/registry/pods/", "--since=rev:10")) {
      assertThat(deletions(flag))
          .map(ShownChange::summary)
          .containsExactly("namespace " + SHOP + " 4 5");
    }
    assertThat(changes("--namespace=other").requireExit(0).out()).isEqualTo("no changes found\n");
  }

  @Test
  void aNamespaceThatIsStuckIsFollowedBackAcrossBases() throws IOException {
    etcd.mark(SHOP);
    etcd.delete(SECRET);
    for (int day = 0; day < 5; day++) {
      etcd.pass(Duration.ofDays(1)).mark(SHOP);
      etcd.compact();
      agent.base();
    }
    etcd.pass(Duration.ofHours(1)).delete(WEB);
    ShownChange stuck = deletions().getFirst();
    assertThat(stuck.summary()).isEqualTo("namespace " + SHOP + " 2 5");
    assertThat(stuck.command()).isEqualTo("@rev:5 --namespace shop --overwrite --confirm");
    assertThat(changes().toString()).contains("2 keys gone, 1 terminating", "the last 24 hours");
  }

  @Test
  void aDeletionThatBeganBeforeTheBackupsHasNoCommand() throws IOException {
    etcd.mark(SHOP);
    etcd.put("k", "v");
    repo = new BackedUp(folder.resolve("later"));
    agent = new PlayedMachine(repo.root, "a", PlayedMachine.Kind.AGENT, etcd.compact());
    etcd.delete(WEB);
    FireweedRun run = changes("--since=rev:3").requireExit(0);
    assertThat(run.out()).contains("began before the oldest revision").doesNotContain("put-back");
    assertThat(run.err()).contains("warning: the backups have only the changes after revision 7");
    assertThat(changes("--since=2020-01-01Z").err())
        .contains("warning: the backups begin at 2026-12-01");
  }

  @Test
  void aHoleIsToldAndTheCommandGoesBackBeforeIt() throws IOException {
    etcd.mark(SHOP);
    etcd.delete(SECRET);
    etcd.put("k", "v");
    etcd.compact();
    agent.baseAfterHole();
    etcd.delete(WEB);
    FireweedRun run = changes().requireExit(3);
    assertThat(run.out())
        .contains("6-8  unknown     compacted before they were saved")
        .contains("@rev:5 --namespace shop --overwrite", "began in revisions that are missing");
    assertThat(run.err()).contains("missing: the changes of the revisions 6 to 8: compacted");
    changes("--since=rev:8").requireExit(0);
    assertThat(changes("-w", "json").requireExit(3).out())
        .contains("{\"event\":\"gap\",\"first\":6,\"last\":8,\"expired\":false,");
  }

  @Test
  void aPutHasItsRevisionKeyAndTimeInJson() throws IOException {
    etcd.put("k", "v");
    ShownChange put = ShownChange.of(changes("-w", "json").requireExit(0)).getFirst();
    assertThat(Stream.of("event", "revision", "key", "time", "time_exact").map(put::text))
        .containsExactly("put", "6", "k", "2026-12-01T00:01:00Z", "true");
  }

  @Test
  void whatFollowsALostSegmentIsShownWithACommandThatCanWork() throws IOException {
    etcd.put("k", "v");
    agent.save();
    etcd.put("k", "w");
    agent.save();
    etcd.delete(SECRET);
    agent.save();
    Files.delete(repo.files("segment-0*6-").getFirst());
    assertThat(changes("--deleted").requireExit(3).out())
        .contains("secret/tls in shop: 1 key, last revision before: 7")
        .contains("@rev:6 secret/tls --namespace shop", "revision 7 cannot be restored");
  }

  @Test
  void aSegmentOfAnotherHistoryIsNotBelieved() throws IOException {
    PlayedCluster other = new PlayedCluster();
    IntStream.range(0, 4).forEach(i -> other.put("k", "v"));
    BackedUp elsewhere = new BackedUp(folder.resolve("elsewhere"));
    PlayedMachine machine = new PlayedMachine(elsewhere.root, "z", PlayedMachine.Kind.TIMER, other);
    other.put("foreign", "v");
    machine.save();
    etcd.put("own", "v");
    agent.save();
    Path own = repo.files("segment-").getFirst();
    Path foreign = elsewhere.files("segment-").getFirst();
    Files.delete(own);
    Files.copy(foreign, own.resolveSibling(foreign.getFileName()));
    assertThat(changes().requireExit(3).out()).doesNotContain("foreign");
  }

  @Test
  void rowsThatAWitnessSpeaksAgainstEndWith3() throws IOException {
    etcd.put("k", "v");
    agent.save().witness("equal");
    etcd.put("k", "w");
    agent.save().witness("differs");
    assertThat(changes().requireExit(3).err()).contains("missing: a hash check had other keys");
    changes("--until=rev:6").requireExit(0);
  }

  @Test
  void aDeletionThatWasPutBackIsNotOfferedAgain() throws IOException {
    deleteShop();
    etcd.put(SHOP, "{\"metadata\":{\"uid\":\"another\"}}");
    assertThat(changes("--deleted").out()).contains("fireweed put-back");
    long revision = etcd.object(SHOP);
    assertThat(changes("--deleted").out())
        .contains("it was put back at revision " + revision)
        .doesNotContain("fireweed put-back");

    delete(List.of("/a/1", "/a/2"));
    etcd.put("/a/2", "v");
    assertThat(deletions().getLast().json()).contains("\"returned\":0");
    revision = etcd.put("/a/1", "v");
    assertThat(deletions().getLast().json()).contains("\"returned\":" + revision);
  }

  @Test
  void podsOfControllersAndKubeletsHaveNoCommand() throws IOException {
    String pods = "/registry/pods/shop/";
    for (String kind : List.of("Node", "ReplicaSet")) {
      etcd.put(
          pods + kind,
          "{\"metadata\":{\"uid\":\"%s\",\"ownerReferences\":[{\"kind\":\"%1$s\",\"uid\":\"o\",\"controller\":true}]}}"
              .formatted(kind));
    }
    etcd.object(pods + "bare");
    List.of("Node", "bare", "ReplicaSet").forEach(name -> etcd.delete(pods + name));
    assertThat(changes("--deleted").out())
        .contains("2 keys", "nothing to undo", "pod/bare --namespace shop")
        .containsOnlyOnce("fireweed put-back");
  }

  @Test
  void eachTenantHasItsOwnDeletionsAndOtherProgramsHaveNoNoise() throws IOException {
    String shop = "/team_one/namespaces/shop";
    List<String> keys =
        List.of("/team_one/a.org/widgets/shop/one", "/team_one/events/shop/e", shop);
    keys.reversed().forEach(etcd::object);
    etcd.compact();
    agent.base();
    etcd.mark(shop);
    deleteShop();
    keys.forEach(etcd::delete);
    assertThat(deletions("--namespace=shop", "--since=rev:8"))
        .map(ShownChange::command)
        .containsExactly(
            "@rev:8 --namespace shop --etcd-prefix /team_one/ --confirm",
            "@rev:9 --namespace shop --etcd-prefix /registry/ --confirm");
    assertThat(deletions("--etcd-prefix=team_one"))
        .map(ShownChange::summary)
        .containsExactly("namespace " + shop + " 2 8");
    delete(List.of("/app/events/a/b"));
    assertThat(deletions().getLast().command()).contains("--key /app/events/a/b");
  }

  @Test
  void fewKeysAreNamedAndManyGetAPrefixWithACaution() throws IOException {
    delete(List.of("/few/it's", "/few/b c"));
    delete(IntStream.range(10, 40).mapToObj(i -> "/many/k" + i).toList());
    delete(List.of("/raw/\u00ff\u001b"));
    assertThat(changes("--deleted").requireExit(0).out())
        .contains("@rev:7 --key '/few/b c' --key '/few/it'\\''s' --confirm\n2026")
        .contains(
            "/many/k* in a burst: 30 keys", "--prefix /many/k1 --prefix /many/k2 --prefix /many/k3")
        .contains("a prefix also brings back other keys")
        .contains("/raw/\\xff\\x1b: 1 key", "--key 2f7261772fff1b --hex");
    assertThat(deletions("--prefix=/many/k39"))
        .map(ShownChange::command)
        .containsExactly("@rev:68 --key /many/k39 --confirm");
  }

  @Test
  void keysOfOneLeaseAreHiddenAndThoseOfSeveralAreNot() throws IOException {
    List.of("/one/a", "/one/b", "/two/a").forEach(key -> etcd.put(key, "v", 1));
    etcd.put("/two/b", "v", 2);
    etcd.compact();
    agent.base();
    etcd.pass(Duration.ofSeconds(10));
    etcd.delete("/two/a", "/two/b");
    etcd.delete("/one/a", "/one/b");
    assertThat(deletions("--since=rev:9"))
        .map(ShownChange::summary)
        .containsExactly("transaction /two/a 2 9");
    assertThat(changes("--since=rev:9").err()).contains("2 changes of leases");
    assertThat(deletions("--show-noise").getLast().json())
        .contains("\"group\":\"lease\"", "\"undo\":null");
  }

  @Test
  void theCommandInheritsWhatTheCallWasGiven() throws IOException {
    etcd.delete(SECRET);
    agent.save();
    Path file =
        Files.writeString(
            folder.resolve("my file.yaml"),
            "repository: file:"
                + repo.root
                + "\ncluster: {name: prod, endpoints: ['http://127.0.0.1:1']}\n");
    FireweedRun run =
        FireweedRun.of(
            "changes",
            "--deleted",
            "-c",
            file,
            "--cluster=prod",
            "--history=0000",
            "--endpoints=127.0.0.1:2",
            "--cacert=ca",
            "--cert=c",
            "--key=k",
            "--user=root");
    assertThat(run.requireExit(0).out())
        .contains(
            ("fireweed put-back file:%s@rev:5 secret/tls --namespace shop -c '%s' --cluster prod --history 0000"
                    + " --endpoints 127.0.0.1:2 --cacert ca --cert c --cert-key k --user root --confirm\n")
                .formatted(repo.root, file));
  }

  @Test
  void mistakesAreWrongUsage() throws IOException {
    for (String flags :
        List.of(
            "--since=soon",
            "--since=",
            "--since=5",
            "--since=1M",
            "--since=1h --until=2h",
            "--since=rev:4 --until=rev:3",
            "--prefix=x --hex",
            "--key=/a",
            "--user=root:secret")) {
      assertThat(changes((Object[]) flags.split(" ", -1)).requireExit(2).err())
          .doesNotContain("secret");
    }
    repo.run("changes", "latest").requireExit(2);
    changes("--since=rev:99").requireExit(5);
    changes("--until=rev:99").requireExit(5);
    FireweedRun.of("changes", folder.resolve("nothing")).requireExit(5);
  }

  @Test
  void expiredRevisionsAreToldAndNoLoss() throws IOException {
    for (int day = 0; day < 3; day++) {
      etcd.pass(Duration.ofDays(1)).put("k", "v");
      etcd.put("k", "w");
      etcd.compact();
      agent.base();
    }
    Path middle = repo.files("base-0*7-").getFirst();
    ObjectName base = ObjectName.parse(middle.getFileName().toString()).orElseThrow();
    Files.delete(middle);
    Files.delete(repo.files("segment-0*7-").getFirst());
    changes("--since=rev:0").requireExit(3);
    ObjectName _ =
        new Repository(Stores.open(middle.getParent().toString(), Map.of()), Keys.NONE)
            .put(
                "",
                Label.of(ObjectKind.EXPIRY, 7, 9, base.serial(), etcd.now())
                    .with("until", base.serial() + 2));
    assertThat(changes("--since=rev:0").requireExit(0).err())
        .contains("warning: cannot show the changes of the revisions 8 to 9: expired");
  }

  @Test
  void aPeriodWithoutDeletionsNeedsNoBase() throws IOException {
    etcd.put("k", "v");
    Files.write(repo.files("base-").getFirst(), new byte[1000]);
    assertThat(changes().requireExit(0).err()).doesNotContain("warning");
    etcd.delete("k");
    FireweedRun run = changes().requireExit(0);
    assertThat(run.err()).contains("warning: ", "base-");
    assertThat(run.out()).contains("no revision before it can be restored");
  }

  /// Each is a line of its own, or all are one; neither is held in the heap.
  @Tag("release")
  @Test
  void aMillionDeletionsFitASmallHeap() throws IOException {
    int count = 500_000;
    for (int i = 0; i < count; i++) {
      etcd.put("/bulk/" + i, "v");
      etcd.put("/queue/" + i, "v");
      etcd.delete("/queue/" + i);
      if (i % 50_000 == 0) {
        agent.save();
        etcd.rows().headMap(etcd.revision()).clear();
      }
    }
    etcd.delete(etcd.living().subMap("/bulk/", "/bulk0").keySet().toArray(String[]::new));
    agent.save();
    Path out = folder.resolve("out");
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >\"$0\"", out.toString()));
    command.addAll(OwnJvm.command());
    command.addAll(
        List.of(
            "-Xmx64m",
            "-XX:+UseSerialGC",
            "-cp",
            OwnJvm.classPath(),
            Fireweed.class.getName(),
            "changes",
            repo.root.toString(),
            "--deleted"));
    ProgramRun.of(command, Map.of(), Duration.ofMinutes(10)).requireSuccess();
    try (Stream<String> lines = Files.lines(out)) {
      assertThat(
              lines
                  .filter(line -> line.contains("  delete  "))
                  .map(line -> line.replaceFirst(".*: (\\d+ keys?),.*", "$1"))
                  .collect(Collectors.groupingBy(text -> text, Collectors.counting())))
          .isEqualTo(Map.of("1 key", (long) count, count + " keys", 1L));
    }
  }
}
