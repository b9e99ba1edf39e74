package io.fireweed.it.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The life of a repository in short: `init`, an agent, expiry, the loss of every disk, a recovery.
@Tag("stores")
@Tag("release")
class StoreStoryIT extends Scenarios {
  @Test
  void minio() throws IOException {
    assertThat(liveOn(StoreServer.minio(folder(), 8))).contains("lifecycle rule");
  }

  @Test
  void garage() throws IOException {
    assertThat(liveOn(StoreServer.garage(folder()))).doesNotContain("lifecycle rule");
  }

  @Test
  void seaweedFs() throws IOException {
    assertThat(liveOn(StoreServer.seaweedFs(folder()))).doesNotContain("lifecycle rule");
  }

  @Test
  void google() throws IOException {
    assertThat(liveOn(StoreServer.standIn(folder(), Cloud.GOOGLE)))
        .doesNotContain("lifecycle rule");
  }

  @Test
  void r2() throws IOException {
    assertThat(liveOn(StoreServer.standIn(folder(), Cloud.R2))).doesNotContain("lifecycle rule");
  }

  @Test
  void b2() throws IOException {
    assertThat(liveOn(StoreServer.standIn(folder(), Cloud.B2))).contains("lifecycle rule");
  }

  private Path folder() {
    return site.folder.resolve("server");
  }

  /// {@return what `init` has said}
  private String liveOn(StoreServer server) throws IOException {
    try (server;
        ObjectStore store = Stores.open(server.location("repo"), server.environment())) {
      site.repository = server.location("repo");
      site.settings = server.environmentSetting();
      site.every = "1h";
      site.all().forEach(Box::start);
      String said =
          m1.fireweed("init").ends(0, "3 agents would cost about", "0.005 dollars").text();
      assertThat(said).doesNotContain("warning");
      long first = site.write("base");
      try (RunningAgent agent = m1.agent().awaitWatching(first)) {
        agent.await(RunningAgent.stored(site.write("segment")));
        m1.fireweed("save " + site.repository).ends(0);
        assertThat(bases(store)).hasSize(2);
        m1.fireweed("expire " + site.repository + " --keep-last 1 --now --confirm").ends(0);
        assertThat(bases(store)).hasSize(1);
        agent.await(RunningAgent.stored(site.write("ticked")));
        m1.fireweed("get " + site.repository + "@latest last").ends(0, "ticked");
        site.lose(m1, m2, m3);
      }
      site.recover();
      assertThat(store.list("plans/"))
          .filteredOn(entry -> entry.name().matches(".*(-open\\.txt|-bid\\..*)"))
          .hasSize(1);
      site.requireRecovered();
      m1.fireweed("verify " + site.repository).ends(0);
      return said;
    }
  }

  private static List<ObjectStore.Entry> bases(ObjectStore store) throws IOException {
    return store.list("prod/").stream().filter(entry -> entry.name().contains("/base-")).toList();
  }
}
