package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.store.open.Stores;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which deletions [Changes] puts together, on histories that are made for one case each.
@Tag("undo")
class ChangesTest {
  private static final String SHOP = "/registry/namespaces/shop";
  private static final String WEB = "/registry/deployments/shop/web";
  private static final String POD = "/registry/pods/shop/web-1";
  private static final String SECRET = "/registry/secrets/shop/tls";

  @TempDir Path folder;
  private final PlayedCluster etcd = new PlayedCluster();
  private Path repo;
  private PlayedMachine agent;

  @BeforeEach
  void saveAShopAtRevision5() throws IOException {
    repo = folder.resolve("repo");
    etcd.object(SHOP);
    etcd.object(WEB);
    etcd.object(POD, WEB);
    etcd.put(SECRET, "k8s:enc:aesgcm:v1:k1:xyz");
    agent = new PlayedMachine(repo, "a", PlayedMachine.Kind.AGENT, etcd.compact());
    etcd.pass(Duration.ofMinutes(1));
  }

  private List<Deletion> deletions() throws IOException {
    return deletions(new Period.Start.Oldest());
  }

  private List<Deletion> deletions(Period.Start since) throws IOException {
    agent.save();
    return Listing.of(repo, since, Listing.deletionsOf(ObjectFilter.ALL)).deletions();
  }

  private void deleteShop() {
    etcd.mark(SHOP);
    etcd.delete(WEB);
    etcd.mark(POD, WEB);
    etcd.delete(POD);
    etcd.delete(SECRET);
    etcd.delete(SHOP);
  }

  @Test
  void anOwnerIsKnownFromTheBaseAndAnOrphanIsNotItsDependant() throws IOException {
    String orphan = "/registry/pods/shop/orphan";
    etcd.object(orphan, WEB);
    etcd.object(orphan);
    etcd.delete(WEB);
    etcd.pass(Duration.ofHours(1)).delete(POD);
    etcd.delete(orphan);
    assertThat(deletions())
        .map(Listing::command)
        .containsExactly(
            "@rev:7 deployment/web --namespace shop --confirm",
            "@rev:9 pod/orphan --namespace shop --confirm");
  }

  @Test
  void objectsOfOneKindAreNamedWithoutTheirDependants() throws IOException {
    String api = "/registry/deployments/shop/api";
    etcd.object(api);
    List.of(api, WEB, POD).forEach(etcd::delete);
    assertThat(deletions())
        .map(change -> Listing.summary(change) + " " + Listing.command(change))
        .containsExactly("objects %s 3 6 @rev:6 --key %1$s --key %s --confirm".formatted(api, WEB));
  }

  @Test
  void whatWasPutBackAndIsDeletedAgainIsAnotherLine() throws IOException {
    deleteShop();
    etcd.object(POD, WEB);
    etcd.object(WEB);
    etcd.object(SHOP);
    etcd.pass(Duration.ofMinutes(1)).delete(POD);
    assertThat(deletions())
        .map(Listing::summary)
        .containsExactly("namespace " + SHOP + " 4 5", "object " + POD + " 1 14");
  }

  @Test
  void theBeginningOfADeletionIsFoundInAChainThatTheFirstListHasSkipped() throws IOException {
    long before = etcd.put(SECRET, "k8s:enc:aesgcm:v1:k1:newer");
    etcd.mark(SHOP);
    for (int chain = 0; chain < 3; chain++) {
      etcd.put("other", "value");
      agent.save();
      etcd.compact();
      agent.baseAfterLongChain();
    }
    long since = etcd.put("other", "value");
    List.of(POD, WEB, SECRET, SHOP).forEach(etcd::delete);
    assertThat(deletions(Listing.after(since)))
        .map(Listing::command)
        .containsExactly("@rev:" + before + " --namespace shop --confirm");
  }

  @Test
  void aPauseOrALaterWriteEndsABurst() throws IOException {
    List.of("/a/1", "/a/2", "/a/3", "/a/4").forEach(key -> etcd.put(key, "v"));
    etcd.delete("/a/1");
    etcd.pass(Duration.ofSeconds(5)).delete("/a/2");
    etcd.pass(Duration.ofMillis(5001)).delete("/a/3");
    etcd.put("/a/4", "newer");
    etcd.delete("/a/4");
    assertThat(deletions())
        .map(Listing::summary)
        .containsExactly("burst /a/1 2 9", "transaction /a/3 1 11", "transaction /a/4 1 13");
  }

  @Test
  void ticksThatGaveWayAfterTheListAreReadFromTheirSegment() throws IOException {
    etcd.put("k", "v");
    agent.tick();
    Repository repository = new Repository(Stores.open(repo.toString(), Map.of()), Keys.NONE);
    Catalog stale = Catalog.read(repository, "");
    etcd.put("k", "w");
    agent.save();
    Period all = new Period(new Period.Start.Oldest(), new Moment.Latest(), Optional.empty());
    try (Scratch scratch = new Scratch(folder);
        Timeline timeline = Timeline.open(stale, all, scratch, Progress.NONE)) {
      assertThat(timeline.upTo()).isEqualTo(7);
      assertThat(timeline.warnings()).isEmpty();
    }
  }
}
