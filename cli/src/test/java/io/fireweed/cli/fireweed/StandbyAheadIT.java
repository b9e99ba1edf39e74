package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.standby.Standby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A standby is not built again from a repository that lacks its writes.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class StandbyAheadIT extends TickScene {
  private Standby standby() throws IOException {
    return new Standby(new StandbyFolder(folder.resolve("standby"), repo.cluster));
  }

  private static Catalog catalog(ObjectStore store) throws IOException {
    return Catalog.read(new Repository(store, Keys.NONE), "");
  }

  private static ObjectStore store(BackedUp of) throws IOException {
    return Stores.open(of.root.toString(), Map.of());
  }

  /// As at the start of an agent. {@return the revision}
  private long build(BackedUp from) throws IOException {
    try (Standby standby = standby();
        ObjectStore store = store(from)) {
      return standby.build(catalog(store)).revision();
    }
  }

  private void requireKept(BackedUp from) {
    assertThatThrownBy(() -> build(from))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("the db is kept");
  }

  @Test
  void isKeptAndRestoredWhenTheLastTicksAreLost() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    TickingMachine a = agent(etcd, "a").write(1);
    try (Standby standby = standby();
        ObjectStore store = store(repo)) {
      Standby.State _ = standby.build(catalog(store));
      a.write(2);
      Standby.State _ = standby.advance(catalog(store));
      Files.delete(tick("a", 6));
      assertThatThrownBy(() -> standby.advance(catalog(store))).isInstanceOf(Fault.class);
      assertThatThrownBy(() -> standby.build(catalog(store)))
          .hasMessageContaining("up to revision 6");

      Path db = folder.resolve("standby/prod/db");
      FireweedRun.of(
              "restore",
              db,
              "--skip-hash-check",
              "--bump=1000000000",
              "--members=" + plan.initialCluster(),
              "--output-dir=" + folder.resolve("out"))
          .requireExit(0);
      assertThat(
              BackedUp.rows(
                  FireweedRun.of(
                      "ls",
                      folder.resolve("out").resolve(plan.members().getFirst().name()),
                      "--values",
                      "-w",
                      "json")))
          .isEqualTo(etcd.at(6));
    }

    a.write(3).step();
    assertThat(build(repo)).isEqualTo(9);
  }

  @Test
  void isKeptFromAClusterThatWasRolledBackTooAndHasPassedIt() throws IOException {
    repo.save(only("etcd").write(2), "a");
    endClusters();
    BackedUp.shell("cp -a '%s/etcd' '%<s/old'".formatted(folder));
    BackedUp old = repo.copy(folder.resolve("old-repo"));
    repo.save(only("etcd").write(3), "a");
    assertThat(build(repo)).isEqualTo(6);

    RecordedCluster other = only("old").write(4);
    old.save(other, "a");
    requireKept(old);
    old.save(other.compact(7), "a", BackedUp.Due.BASE);
    try (Standby standby = standby();
        ObjectStore store = store(old)) {
      assertThatThrownBy(() -> standby.build(catalog(store))).hasMessageContaining("is kept");
      old.save(other.write(1), "a");
      Catalog listed = catalog(store);
      ObjectStore silent =
          (ObjectStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {ObjectStore.class},
                  (_, method, words) -> {
                    assertThat(Arrays.toString(words)).doesNotContain("/base-");
                    return method.invoke(store, words);
                  });
      Catalog unread = new Catalog(new Repository(silent, Keys.NONE), listed.folders(), List.of());
      assertThatThrownBy(() -> standby.build(unread)).hasMessageContaining("is kept");
      try (ObjectStore whole = store(repo)) {
        assertThat(standby.build(catalog(whole)).revision()).isEqualTo(6);
      }
    }
  }

  @Test
  void goesOnAfterCompactionsAndBackWithARestore() throws IOException {
    RecordedCluster etcd = only("etcd").write(1);
    for (int i = 0; i < 8; i++) {
      repo.save(etcd.write(1), "a");
      assertThat(build(repo)).isEqualTo(etcd.revision());
      etcd.compact(etcd.revision() - (i < 3 ? 1 : 0));
      repo.save(etcd, "a", i % 2 == 0 ? BackedUp.Due.BASE : BackedUp.Due.SEGMENT);
      assertThat(build(repo)).isEqualTo(etcd.revision());
    }

    repo.save(restored("rev:4", "back", "--bump=none", "--format=3.4"), "a");
    assertThat(build(repo)).isEqualTo(4);
  }

  @Test
  void staysKeptWhenItsMarkIsDamaged() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    repo.save(etcd, "a");
    BackedUp old = repo.copy(folder.resolve("old-repo"));
    repo.save(etcd.write(3), "a");
    assertThat(build(repo)).isEqualTo(6);
    Path mark = folder.resolve("standby").resolve(repo.cluster).resolve("mark");
    // One that was never ahead is only a copy.
    Files.writeString(mark, "x");
    assertThat(build(repo)).isEqualTo(6);
    requireKept(old);

    Files.writeString(mark, "x");

    requireKept(old);
  }
}
