package io.fireweed.format.schema;

import io.fireweed.format.wire.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The store of etcd's old API as the JSON that raft snapshots carry, written from its beginning.
///
/// | key | value |
/// |---|---|
/// | `Root` | the tree: `/0` is the cluster's, `/1` the users' |
/// | `WatcherHub` | a ring of 1000 events, the first N filled, the rest null |
/// | `CurrentIndex` | N: what was created so far |
/// | `Stats` | `createSuccess` N, everything else 0 |
/// | `CurrentVersion` | 2 |
///
/// A node that is created takes the next index, and so do the directories made for it. The tree is
/// printed with its names in ascending order.
///
/// Source: `.snap` files of etcd 3.4.23, 3.5.30, 3.6.14 and 3.7.1.
final class V2Tree {
  /// Slots of the event ring.
  static final int CAPACITY = 1000;

  private static final String NEVER = "\"ExpireTime\":\"0001-01-01T00:00:00Z\"";

  private sealed interface Node {
    String path();

    /// {@return what had been created when it was}
    int index();
  }

  private record Directory(String path, int index, Map<String, Node> children) implements Node {
    Directory(String path, int index) {
      this(path, index, new TreeMap<>());
    }
  }

  private record Leaf(String path, int index, String value) implements Node {}

  private final Directory root = new Directory("/", 0);
  private final List<Leaf> created = new ArrayList<>();

  V2Tree() {
    root.children().put("0", new Directory("/0", 0));
    root.children().put("1", new Directory("/1", 0));
  }

  /// Creates a leaf, which must be new, and the directories that it lacks.
  void create(String path, String value) {
    Leaf leaf = new Leaf(path, created.size() + 1, value);
    Directory at = root;
    int begin = 1;
    for (int end = path.indexOf('/', begin); end >= 0; end = path.indexOf('/', begin)) {
      String name = path.substring(begin, end);
      Node known = at.children().get(name);
      Directory next =
          known instanceof Directory directory
              ? directory
              : new Directory(path.substring(0, end), leaf.index());
      at.children().put(name, next);
      at = next;
      begin = end + 1;
    }
    at.children().put(path.substring(begin), leaf);
    created.add(leaf);
  }

  /// {@return the store without its past, which etcd reads as well}
  Bytes json() {
    StringBuilder json = new StringBuilder(4 << 10).append("{\"Root\":");
    print(json, root);
    json.append(",\"CurrentIndex\":").append(created.size());
    return Bytes.ofUtf8(json.append(",\"CurrentVersion\":2}").toString());
  }

  /// {@return the store with everything that etcd writes; fewer than [#CAPACITY] nodes were made}
  Bytes jsonWithPast() {
    if (created.size() >= CAPACITY) {
      throw new IllegalArgumentException(
          "at most " + (CAPACITY - 1) + " nodes expected, found " + created.size());
    }
    StringBuilder json = new StringBuilder(8 << 10).append("{\"Root\":");
    print(json, root);
    json.append(",\"WatcherHub\":");
    watcherHub(json);
    json.append(",\"CurrentIndex\":").append(created.size()).append(",\"Stats\":");
    stats(json);
    return Bytes.ofUtf8(json.append(",\"CurrentVersion\":2}").toString());
  }

  private static void print(StringBuilder json, Node node) {
    switch (node) {
      case Leaf leaf -> head(json, leaf, leaf.value()).append("null}");
      case Directory directory -> {
        head(json, directory, "").append('{');
        String separator = "";
        for (Map.Entry<String, Node> child : directory.children().entrySet()) {
          GoJson.quote(json.append(separator), child.getKey()).append(':');
          print(json, child.getValue());
          separator = ",";
        }
        json.append("}}");
      }
    }
  }

  private static StringBuilder head(StringBuilder json, Node node, String value) {
    GoJson.quote(json.append("{\"Path\":"), node.path())
        .append(",\"CreatedIndex\":")
        .append(node.index())
        .append(",\"ModifiedIndex\":")
        .append(node.index())
        .append(',')
        .append(NEVER)
        .append(",\"Value\":");
    return GoJson.quote(json, value).append(",\"Children\":");
  }

  private void watcherHub(StringBuilder json) {
    json.append("{\"EventHistory\":{\"Queue\":{\"Events\":[");
    for (Leaf node : created) {
      GoJson.quote(json.append("{\"action\":\"create\",\"node\":{\"key\":"), node.path());
      GoJson.quote(json.append(",\"value\":"), node.value())
          .append(",\"modifiedIndex\":")
          .append(node.index())
          .append(",\"createdIndex\":")
          .append(node.index())
          .append("}},");
    }
    json.append("null,".repeat(CAPACITY - created.size()));
    json.setLength(json.length() - 1);
    json.append("],\"Size\":")
        .append(created.size())
        .append(",\"Front\":0,\"Back\":")
        .append(created.size())
        .append(",\"Capacity\":")
        .append(CAPACITY)
        .append("},\"StartIndex\":1,\"LastIndex\":")
        .append(created.size())
        .append("}}");
  }

  private void stats(StringBuilder json) {
    json.append("{\"getsSuccess\":0,\"getsFail\":0,\"setsSuccess\":0,\"setsFail\":0,")
        .append("\"deleteSuccess\":0,\"deleteFail\":0,\"updateSuccess\":0,\"updateFail\":0,")
        .append("\"createSuccess\":")
        .append(created.size())
        .append(",\"createFail\":0,\"compareAndSwapSuccess\":0,\"compareAndSwapFail\":0,")
        .append("\"compareAndDeleteSuccess\":0,\"compareAndDeleteFail\":0,\"expireCount\":0,")
        .append("\"watchers\":0}");
  }
}
