package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.cli.fireweed.BackedUp.Due;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Commands and the page reach the chains that their first list has skipped.
@Tag("restore")
@Tag("release")
class OldChainsIT extends BackupScene {
  /// Saves a segment and a base, whose serial is then raised as if two days of runs lay between.
  private void saveLongChain(RecordedCluster etcd) throws IOException {
    repo.save(etcd.write(3), "a");
    repo.now = repo.now.plus(Duration.ofDays(2));
    repo.save(etcd.compact(etcd.revision()), "a", Due.BASE);
    try (ObjectStore store = Stores.open(repo.root.toString(), Map.of())) {
      Repository repository = new Repository(store, Keys.NONE);
      Folder own = Catalog.read(repository, "").folders().getFirst();
      Head head = own.head().orElseThrow();
      try (OpenObject base = repository.open(own.path(), head.base())) {
        Label label = base.label().with("serial", head.base().serial() + 5_760);
        Head later = head.after(repository.put(own.path(), label, base, folder).name(), label);
        store.put(own.headPath(), later.label(repo.now, "").encode(Keys.NONE));
      }
      store.delete(own.path() + head.base());
    }
  }

  @Test
  void oldPointsAreReadAndAnOldBaseStandsInForDamagedOnes() throws IOException {
    repo.now = repo.now.minus(Duration.ofDays(4));
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    long old = etcd.revision() + 1;
    saveLongChain(etcd);
    saveLongChain(etcd);
    repo.save(etcd.write(2), "a");

    requireLatest(etcd, "");
    etcd.requireShown(repo.ls("rev:" + old).requireExit(0), old);
    assertThat(repo.run("status", "", "-w", "json").out()).contains("\"holes\":0");
    try (Visitor visitor = new Visitor(repo)) {
      assertThat(visitor.ask("overview").all("clusters").getFirst().each("machines", "storesMore"))
          .containsExactly("true");
      assertThat(visitor.ask("activity").all("warnings")).isEmpty();
      assertThat(visitor.ask("activity", "from", 0).all("warnings")).isEmpty();
      assertThat(visitor.walk("rev:" + old, "keys:")).hasSameSizeAs(etcd.at(old));
    }

    for (Path base : repo.files("base-").subList(1, 3)) {
      Files.write(base, new byte[1_000]);
    }
    etcd.requireShown(repo.ls("latest"), etcd.revision());
  }
}
