package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Tips;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every cluster here has the same id, as clusters on etcd's default URLs do.
@Tag("backup")
class DuplicateNamesTest {
  private final DuplicateNames names = new DuplicateNames();
  private final Map<String, Route> routes = new TreeMap<>();
  private final List<String> failed = new ArrayList<>();

  /// @param lag how many revisions the last backup run of this name is behind
  private record Route(String host, Cluster cluster, long lag) {}

  private static final class Cluster {
    private final Map<Long, Bytes> digests = new HashMap<>();
    private long revision = 1;
    private long index = 4;
    private int addedCount;
    private int otherRequestCount;
    private boolean isRefusing;
    private boolean isDown;

    Cluster write(String value, int count) {
      for (int i = 0; i < count; i++) {
        digests.put(++revision, Bytes.ofUtf8(value + "...."));
        index++;
      }
      return this;
    }

    long advance() {
      if (isRefusing) {
        throw new UnavailableException("no leader");
      }
      addedCount++;
      index += otherRequestCount-- > 0 ? 2 : 1;
      return index;
    }
  }

  private Cluster name(String name, String host, Cluster cluster) {
    routes.put(name, new Route(host, cluster, 0));
    return cluster;
  }

  private List<String> alarmedAfter(int roundCount) {
    for (int round = 0; round < roundCount; round++) {
      names.compare(
          routes.entrySet().stream().map(one -> named(one.getKey(), one.getValue())).toList(),
          one -> routes.get(one.name()).cluster().advance(),
          (name, _) -> failed.add(name));
    }
    return routes.keySet().stream().filter(name -> !names.alarms(name).isEmpty()).toList();
  }

  private static DuplicateNames.Named named(String name, Route route) {
    Cluster cluster = route.cluster();
    long saved = cluster.revision - route.lag();
    return new DuplicateNames.Named(
        name,
        ClientOptions.of("http://" + route.host() + ":2379"),
        7,
        "history of " + name,
        saved,
        cluster.revision,
        Tips.of(new TreeMap<>(cluster.digests).headMap(saved, true)),
        !cluster.isDown);
  }

  @Test
  void aCopiedEndpointNeedsNoCall() {
    Cluster shop = name("shop", "a", new Cluster());
    name("tenant", "a", shop);
    name("other", "b", new Cluster().write("x", 1));

    assertThat(alarmedAfter(1)).containsExactly("shop", "tenant");
    assertThat(names.alarms("shop").getFirst().text()).contains("names shop, tenant lead");
    assertThat(shop.addedCount).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 1_000})
  void anotherEndpointIsFoundWhetherTheClusterIsIdleOrBusy(int lag) {
    Cluster shop = name("shop", "a", new Cluster().write("x", 2 * lag));
    routes.put("tenant", new Route("b", shop, lag));
    name("twin", "c", new Cluster().write("x", 2 * lag));

    assertThat(alarmedAfter(2)).containsExactly("shop", "tenant");

    int addedCount = shop.addedCount;
    shop.isDown = true;
    assertThat(alarmedAfter(3)).containsExactly("shop", "tenant");
    assertThat(shop.addedCount).isEqualTo(addedCount);
  }

  @Test
  void otherDigestsOrRevisionsNeedNoCall() {
    List<Cluster> all =
        List.of(
            name("a", "a", new Cluster().write("x", 3).write("a", 1).write("x", 3)),
            name("b", "b", new Cluster().write("x", 7)),
            name("c", "c", new Cluster().write("x", 2)));

    assertThat(alarmedAfter(3)).isEmpty();
    assertThat(all).allMatch(cluster -> cluster.addedCount == 0);
  }

  /// With no write they are fresh; otherwise they come from one snapshot or one script.
  @ParameterizedTest
  @ValueSource(ints = {0, 50})
  void aHundredTwinsRaiseNoAlarmAndAreAskedOnlyOnce(int writeCount) {
    for (int i = 0; i < 100; i++) {
      name("c" + i, "h" + i, new Cluster().write("x", writeCount)).index += i % 5;
    }

    assertThat(alarmedAfter(3)).isEmpty();
    assertThat(routes.values()).allMatch(route -> route.cluster().addedCount <= 2);
  }

  @Test
  void twinsWhoseLogsKeepInStepForOneRoundRaiseNoAlarm() {
    name("a", "a", new Cluster()).otherRequestCount = 8;
    name("b", "b", new Cluster()).otherRequestCount = 8;
    routes.get("b").cluster().index++;

    assertThat(alarmedAfter(1)).isEmpty();
    assertThat(alarmedAfter(1)).isEmpty();
  }

  @Test
  void aClusterThatRefusesIsAskedAgainAndDelaysNoOther() {
    Cluster shop = name("a", "a", new Cluster());
    Cluster other = name("b", "b", new Cluster());
    name("c", "c", shop);
    name("d", "d", other);
    other.isRefusing = true;

    assertThat(alarmedAfter(2)).containsExactly("a", "c");
    assertThat(failed).containsOnly("b", "d");

    other.isRefusing = false;
    assertThat(alarmedAfter(2)).containsExactly("a", "b", "c", "d");
    assertThat(names.alarms("b").getFirst().text()).contains("names b, d lead");
  }

  @Test
  void theAlarmEndsWhenTheNameIsCorrectedOrRemoved() {
    Cluster shop = name("a", "a", new Cluster());
    name("b", "a", shop);
    name("c", "a", shop);
    assertThat(alarmedAfter(1)).containsExactly("a", "b", "c");

    name("b", "b", new Cluster());
    assertThat(alarmedAfter(1)).containsExactly("a", "c");

    routes.remove("c");
    assertThat(alarmedAfter(1)).isEmpty();
  }
}
