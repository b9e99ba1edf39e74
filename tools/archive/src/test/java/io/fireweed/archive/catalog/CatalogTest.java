package io.fireweed.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("backup")
class CatalogTest {
  @Test
  void oneClusterHasAllDamageExceptThatOfOtherClusters(@TempDir Path root) throws IOException {
    Catalog.Damage own = new Catalog.Damage("prod/m1/head", "unreadable");
    Catalog.Damage other = new Catalog.Damage("pro/m1/head", "unreadable");
    Catalog.Damage unassigned = new Catalog.Damage("unknown/m1/head", "unreadable");
    try (ObjectStore store = Stores.openDisposable(root)) {
      Catalog all =
          new Catalog(
              new Repository(store, Keys.NONE),
              List.of(folderOf("prod"), folderOf("pro")),
              List.of(own, other, unassigned));

      assertThat(all.ofCluster(Optional.of("prod")).damage()).containsExactly(own, unassigned);
    }
  }

  @Test
  void aPinIsNotFoundWhereNoFolderCanBeRead(@TempDir Path root) throws IOException {
    PointRequest request =
        new PointRequest(
            new Moment.Pinned("before"),
            Optional.empty(),
            PointRequest.Shape.AS_IT_WAS,
            PointRequest.Dissent.REFUSED);
    try (ObjectStore store = Stores.openDisposable(root)) {
      Catalog none = new Catalog(new Repository(store, Keys.NONE), List.of(), List.of());

      assertThatThrownBy(() -> request.withPin(none)).isInstanceOf(NotFoundException.class);
    }
  }

  private static Folder folderOf(String cluster) {
    String id = "0123456789abcdef";
    return new Folder(
        cluster + "/m1/" + id + "/",
        id,
        new TreeMap<>(ObjectName.ORDER),
        Optional.empty(),
        Optional.empty());
  }
}
