package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.timeline.Period;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which writes make one [Act], on histories that are made for one case each.
@Tag("undo")
class ActsTest {
  private static final String WEB = "/registry/deployments/shop/web";
  private static final String API = "/registry/deployments/blog/api";
  private static final String SECRET = "/registry/secrets/shop/tls";
  private static final String APPLY = "kubectl-client-side-apply";

  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private final PlayedApiServer api = new PlayedApiServer(etcd);
  private Path repo;
  private PlayedMachine machine;

  @BeforeEach
  void saveTwoDeploymentsAtRevision5() throws IOException {
    repo = folder.resolve("repo");
    List.of(WEB, API, SECRET).forEach(key -> api.set(APPLY, key, "memory", "512Mi"));
    etcd.put("/app/price", "10");
    machine = new PlayedMachine(repo, "a", PlayedMachine.Kind.AGENT, etcd.compact());
    etcd.pass(Duration.ofMinutes(1));
  }

  private List<String> lines() throws IOException {
    return lines(new Period.Start.Oldest(), ObjectFilter.ALL);
  }

  private List<String> lines(Period.Start since, ObjectFilter objects) throws IOException {
    machine.save();
    return Listing.of(repo, since, Listing.actsOf(objects)).acts().stream()
        .map(act ->
            "%d %s|%s|%s"
                .formatted(
                    act.name(),
                    ActWords.by(act),
                    ActWords.what(act),
                    act.fields().stream().map(ActWords::field).collect(Collectors.joining(", "))))
        .toList();
  }

  @Test
  void anApplyTakesItsEncryptedSecretAndEndsWhereAnObjectIsWrittenAgain() throws IOException {
    List.of(SECRET, WEB, API).forEach(key -> api.set(APPLY, key, "memory", "16Mi"));
    api.writeStatus(WEB);
    api.set(APPLY, WEB, "memory", "32Mi");
    api.set("kubectl-edit", API, "image", "v2");
    assertThat(lines())
        .containsExactly(
            "6 kubectl|1 Secret and 2 Deployments in shop and blog|memory: 512Mi -> 16Mi (2 times)",
            "10 kubectl|deployment/web in shop|memory: 16Mi -> 32Mi",
            "11 kubectl|deployment/api in blog|image: (none) -> v2");
    assertThat(lines(Listing.after(7), new ObjectFilter("blog", "", "")).getFirst())
        .isEqualTo("6 kubectl|deployment/api in blog; 2 more not selected|memory: 512Mi -> 16Mi");
  }

  @Test
  void aPauseEndsAnActOfPlainKeysAndAPutWithoutEffectIsNone() throws IOException {
    etcd.put("/app/price", "12");
    etcd.pass(Duration.ofSeconds(3)).put("/app/config", "{\"ttl\":30}");
    etcd.pass(Duration.ofMillis(3001)).put("/app/config", "{\"ttl\":5}");
    etcd.pass(Duration.ofMinutes(1)).put("/app/price", "12");
    assertThat(lines())
        .containsExactly(
            "6 |/app/price and /app/config (1 created)|/app/price: 10 -> 12",
            "8 |/app/config|/app/config ttl: 30 -> 5");
  }

  @Test
  void withoutAnAgentOnlyTheKeysOfOneBackupAreTogether() throws IOException {
    repo = folder.resolve("timer");
    machine = new PlayedMachine(repo, "a", PlayedMachine.Kind.TIMER, etcd);
    etcd.put("/app/a", "v");
    etcd.put("/app/b", "v");
    api.set(APPLY, WEB, "memory", "16Mi");
    etcd.pass(Duration.ofMinutes(10));
    api.set(APPLY, API, "memory", "16Mi");
    machine.save();
    etcd.pass(Duration.ofHours(1)).put("/app/c", "v");
    assertThat(lines()).map(line -> line.split(" ", -1)[0]).containsExactly("6", "8", "9", "10");
  }

  @Test
  void aStreamOfWritesIsCutAtTheSameRevisionsFromEveryBase() throws IOException {
    for (int second = 0; second < 3600; second += 2) {
      etcd.pass(Duration.ofSeconds(2)).put("/app/jobs/" + second, "v");
      if (second % 700 == 0) {
        etcd.compact();
        machine.base();
      }
    }
    List<String> all = lines();
    assertThat(all).hasSize(12);
    assertThat(lines(Listing.after(etcd.revision() - 200), ObjectFilter.ALL))
        .isEqualTo(all.subList(all.size() - 3, all.size()));
  }

  @Test
  void aProgramThatKeepsRewritingAnObjectFadesButAPersonDoesNot() throws IOException {
    for (int i = 0; i < 100; i++) {
      etcd.pass(Duration.ofMinutes(1));
      api.set("autoscaler", WEB, "seen", "n" + i);
    }
    long edit = api.set("kubectl-edit", WEB, "memory", "1Gi");
    assertThat(lines()).hasSize(10).last().asString().startsWith(edit + " kubectl|");
  }

  @Test
  void whatIsPutBackHasNoAuthor() throws IOException {
    String old = Objects.requireNonNull(etcd.living().get(WEB)).value().toUtf8();
    api.set(APPLY, WEB, "memory", "16Mi");
    etcd.put(WEB, old);
    etcd.pass(Duration.ofMinutes(1)).delete(WEB);
    etcd.put(WEB, old);
    assertThat(lines().subList(1, 4))
        .containsExactly(
            "7 |put back deployment/web in shop|memory: 16Mi -> 512Mi",
            "8 |delete deployment/web in shop|",
            "9 |put back deployment/web in shop|");
  }

  @Test
  void anEncryptedRecordThatIsPutBackIsNoCommandOfHelm() throws IOException {
    String record = "/registry/secrets/shop/sh.helm.release.v1.web.v2";
    api.set("helm", record, "status", "deployed");
    String deployed = Objects.requireNonNull(etcd.living().get(record)).value().toUtf8();
    api.set("helm", record, "status", "uninstalling");
    api.delete(record);
    long revision = etcd.pass(Duration.ofMinutes(1)).put(record, deployed);
    assertThat(lines().getLast()).startsWith(revision + " |put back secret/");
  }

  @Test
  void anUndoIsOneActAlthoughItWritesAnEncryptedSecretTwice() throws IOException {
    List.of(SECRET, WEB, SECRET).forEach(key -> api.set("fireweed-undo", key, "memory", "1Gi"));
    assertThat(lines())
        .containsExactly("6 fireweed-undo|1 Secret and 1 Deployment in shop|memory: 512Mi -> 1Gi");
  }

  @Test
  void withoutAnAgentASecretJoinsOnlyTheWritesJustBeforeIt() throws IOException {
    repo = folder.resolve("timer");
    machine = new PlayedMachine(repo, "a", PlayedMachine.Kind.TIMER, etcd);
    api.set(APPLY, WEB, "memory", "16Mi");
    for (int i = 0; i < 50; i++) {
      api.writeStatus(WEB);
    }
    api.set("kubectl-patch", SECRET, "password", "rotated");
    assertThat(lines()).map(line -> line.split(" ", -1)[0]).containsExactly("6", "57");
  }

  @Test
  void withoutAnAgentASecretHidesNoPauseAndManySecretsMakeNone() throws IOException {
    repo = folder.resolve("timer");
    machine = new PlayedMachine(repo, "a", PlayedMachine.Kind.TIMER, etcd);
    List.of(WEB, SECRET).forEach(key -> api.set(APPLY, key, "memory", "16Mi"));
    etcd.pass(Duration.ofMinutes(2));
    api.set(APPLY, API, "image", "v2");
    for (int i = 0; i < 60; i++) {
      etcd.pass(Duration.ofMillis(100));
      api.set(APPLY, SECRET + i, "password", "p");
    }
    api.set(APPLY, API + "2", "image", "v2");
    assertThat(lines()).map(line -> line.split(" ", -1)[0]).containsExactly("6", "8");
  }

  @Test
  void keysOnShortLeasesAreHiddenButAKeyThatGetsALeaseIsNot() throws IOException {
    etcd.put("/members/a", "v", 77);
    etcd.put("/members/a", "w", 77);
    etcd.put("/app/price", "10", 77);
    etcd.pass(Duration.ofMinutes(1)).delete("/app/price", "/members/a");
    assertThat(lines()).containsExactly("8 |/app/price|");
  }

  @Test
  void aRevisionThatNamesNoChangeIsExplained() throws IOException {
    List.of(WEB, API).forEach(key -> api.set(APPLY, key, "memory", "16Mi"));
    api.writeStatus(WEB);
    machine.save();
    assertThatThrownBy(() -> Listing.writesOf(repo, 7, Listing.ALL))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("a part of change 6");
    assertThatThrownBy(() -> Listing.writesOf(repo, 8, Listing.ALL))
        .hasMessageContaining("revision 8 names no change");
    assertThatThrownBy(
            () -> Listing.writesOf(repo, 6, Listing.actsOf(new ObjectFilter("other", "", ""))))
        .hasMessageContaining("none of the selected keys");
  }
}
