package io.fireweed.archive.catalog;

import io.fireweed.archive.object.Repository;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The empty files by which `fireweed rekey` records which recipients are retired, and which have
/// taken their place. Each name holds the id of a recipient, and no key.
///
/// Whoever has left may still write to the repository, and has its link key. So these files have no
/// seal, and they never make a machine use a key, or stop a backup or a recovery.
///
/// @param paths relative to the place that was listed
public record KeyFlags(Set<String> paths) {
  public static final KeyFlags NONE = new KeyFlags(Set.of());

  /// Matches the name of such a file, which lies in the folder of a cluster.
  public static final String NAME = "(?:retired|new)-key-[0-9a-f]{16}";

  private static final String RETIRED = "retired-key-";
  private static final String NEW = "new-key-";

  public KeyFlags {
    paths = Set.copyOf(paths);
  }

  static KeyFlags among(List<ObjectStore.Entry> entries) {
    return new KeyFlags(
        entries.stream()
            .map(ObjectStore.Entry::name)
            .filter(path -> path.contains("-key-") && Folder.lastName(path).matches(NAME))
            .collect(Collectors.toSet()));
  }

  /// Records a change of keys in the folder of one cluster. It may be repeated.
  public static void write(
      ObjectStore store, String cluster, Set<String> retiredIds, Set<String> newIds)
      throws IOException {
    String folder = cluster.isEmpty() ? "" : cluster + "/";
    for (String id : newIds) {
      store.put(folder + NEW + id, Bytes.EMPTY);
    }
    for (String id : retiredIds) {
      store.put(folder + RETIRED + id, Bytes.EMPTY);
    }
  }

  /// {@return whether a cluster's folder says that one of the recipients is retired}
  public static boolean retiresAny(Repository repository, String cluster) throws IOException {
    for (String id : repository.keys().recipientIds()) {
      if (repository.store().exists(cluster + "/" + RETIRED + id)) {
        return true;
      }
    }
    return false;
  }

  public Set<String> retiredIds() {
    return idsAfter(RETIRED);
  }

  /// {@return the ids of the recipients that some change has brought in, even if they are retired
  /// by now}
  public Set<String> newIds() {
    return idsAfter(NEW);
  }

  private Set<String> idsAfter(String start) {
    return paths.stream()
        .map(Folder::lastName)
        .filter(name -> name.startsWith(start))
        .map(name -> name.substring(start.length()))
        .collect(Collectors.toSet());
  }
}
