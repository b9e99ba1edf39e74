package io.fireweed.undo.putback;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.restore.history.History;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.testkit.played.PlayedCluster;
import io.fireweed.testkit.played.PlayedMachine;
import io.fireweed.testkit.played.PlayedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which keys of a point a preview gets.
@Tag("undo")
class NeededKeysTest {
  private static final String POD = "/team/one/pods/shop/web-1";
  private static final String OWNER = "/team/one/replicasets/shop/web";
  private static final String SHIFT_POD = "/kubernetes.io/pods/shop/web-1";
  private static final String SHIFT_OWNER = "/openshift.io/deploymentconfigs/shop/web";
  private static final Set<Liberty> NO_SAMPLE = Set.of(Liberty.OTHER_CLUSTER);

  @TempDir Path folder;
  private final PlayedCluster cluster = new PlayedCluster();

  @BeforeEach
  void save() throws IOException {
    cluster.object(OWNER);
    cluster.object(SHIFT_OWNER);
    for (int i = 0; i < 500; i++) {
      cluster.put("/app/items/" + i, "plain");
    }
    PlayedMachine machine =
        new PlayedMachine(folder.resolve("repo"), "a", PlayedMachine.Kind.TIMER, cluster);
    cluster.object(POD, OWNER);
    cluster.object(SHIFT_POD, SHIFT_OWNER);
    cluster.put("newest", "plain");
    cluster.put("gone", "plain");
    cluster.delete("gone");
    machine.save();
  }

  @Test
  void aPlainKeyComesAloneEvenIfItHasTheFormOfAnObject() throws IOException {
    assertThat(keys(key("/app/items/7"), NO_SAMPLE)).containsExactly("/app/items/7");
  }

  @Test
  void anObjectThatOnlyIdentifiesTheClusterBringsNoOtherKeys() throws IOException {
    Excerpt excerpt =
        new NeededKeys(key("/app/items/7"), NO_SAMPLE).excerpt(List.of(Bytes.ofUtf8(POD)));

    assertThat(keys(excerpt)).containsExactlyInAnyOrder("/app/items/7", POD);
  }

  @Test
  void anObjectBringsItsTenantUnderEveryRoot() throws IOException {
    assertThat(keys(key(POD), NO_SAMPLE)).containsExactly(POD, OWNER);
    assertThat(keys(prefix("/team/one/po"), NO_SAMPLE)).containsExactly(POD, OWNER);
    assertThat(keys(key(SHIFT_POD), NO_SAMPLE)).containsExactly(SHIFT_POD, SHIFT_OWNER);
    assertThat(keys(prefix("/kub"), NO_SAMPLE)).contains(SHIFT_POD, SHIFT_OWNER);
  }

  @Test
  void aNamespaceNeedsEveryTenantUnlessOneIsNamed() throws IOException {
    ObjectFilter shop = new ObjectFilter("shop", "", "");

    assertThat(keys(objects(shop), NO_SAMPLE)).contains(POD, OWNER, SHIFT_POD, SHIFT_OWNER);
    assertThat(keys(objects(shop.under("/team/one")), NO_SAMPLE)).containsExactly(POD, OWNER);
  }

  @Test
  void deletingNewerKeysNeedsTheTenantWithoutAnyOldObject() throws IOException {
    Set<Liberty> liberties = Set.of(Liberty.OTHER_CLUSTER, Liberty.DELETE_NEWER);

    assertThat(keys(prefix("/team/one/events/"), liberties)).containsExactly(POD, OWNER);
  }

  @Test
  void theClusterIsComparedByTheNewestKeysItsOwnFirstKeysAndSomeOthers() throws IOException {
    Excerpt excerpt =
        new NeededKeys(key("absent"), Set.of()).excerpt(List.of(Bytes.ofUtf8("/app/items/1")));

    assertThat(keys(excerpt))
        .contains("newest", "/app/items/499", "/app/items/1", OWNER)
        .hasSizeBetween(Excerpt.SAMPLE_KEYS * 3 / 2, Excerpt.SAMPLE_KEYS * 2 + 1);
  }

  private static Selection key(String key) {
    return new Selection(List.of(), List.of(Bytes.ofUtf8(key)), Optional.empty());
  }

  private static Selection prefix(String prefix) {
    return new Selection(List.of(Bytes.ofUtf8(prefix)), List.of(), Optional.empty());
  }

  private static Selection objects(ObjectFilter filter) {
    return new Selection(List.of(), List.of(), Optional.of(filter));
  }

  private List<String> keys(Selection selection, Set<Liberty> liberties) throws IOException {
    return keys(new NeededKeys(selection, liberties).excerpt(List.of()));
  }

  private List<String> keys(Excerpt excerpt) throws IOException {
    List<String> keys = new ArrayList<>();
    try (OpenPoint point =
            new PlayedReader(folder.resolve("repo"), cluster)
                .opener()
                .open(PlayedReader.name(new Moment.Latest()), History.Trust.PROVEN, excerpt);
        var moment = point.history().at(point.revision(), KeyRange.all())) {
      new PastKeys(moment).forEach(Bytes.EMPTY, row -> keys.add(row.key().toUtf8()));
    }
    return keys;
  }
}
