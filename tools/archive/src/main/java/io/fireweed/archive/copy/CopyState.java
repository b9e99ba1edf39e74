package io.fireweed.archive.copy;

import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// How far a protected copy has come.
///
/// @param source its location, without parameters
/// @param level when the copy last had all segments of the source; nothing during the first copy
/// @param awaitsBase whether a head was then held back, because its base was still being copied
/// @param restores by cluster, when it was last restored from the source, if that was recently
public record CopyState(
    String source, Optional<Instant> level, boolean awaitsBase, Map<String, Instant> restores) {
  /// Under this name, a bucket with a limit on versions is rid of the old ones.
  static final String PATH = CopierFolder.PATH + Head.NAME;

  private static final String KIND = "copy";
  private static final String RESTORED = "restored";

  public CopyState {
    restores = Map.copyOf(restores);
  }

  /// {@return the state, if the store holds a protected copy}
  public static Optional<CopyState> find(ObjectStore store) throws IOException {
    return new CopierFolder(store).find(PATH, KIND).map(CopyState::of);
  }

  /// {@return whether a store that refuses to show the state is a protected copy all the same}
  ///
  /// A directory refuses only what exists. A bucket also refuses names that it does not have, if
  /// the credentials reach only the folders of one cluster.
  public static boolean isHiddenIn(ObjectStore store) throws IOException {
    try {
      return !ShortListing.isEmpty(store, CopierFolder.PATH);
    } catch (RefusedException forbidden) {
      return store.location().startsWith("file:");
    }
  }

  private static CopyState of(Label label) {
    Map<String, Instant> restores = new HashMap<>();
    for (String line : label.all(RESTORED)) {
      if (!line.matches("\\S+ \\d{1,15}")) {
        throw label.malformed(RESTORED, "a cluster and a time", line);
      }
      String[] parts = line.split(" ", 2);
      restores.put(parts[0], Instant.ofEpochMilli(Long.parseLong(parts[1])));
    }
    return new CopyState(
        label.text("source"),
        label.find("level").map(_ -> label.time("level")),
        label.find("awaits-base").isPresent(),
        restores);
  }

  void write(ObjectStore store) throws IOException {
    Label label =
        Label.of(KIND)
            .with("source", source)
            .withAll("awaits-base", awaitsBase ? List.of("1") : List.of())
            .withAll(
                RESTORED,
                restores.entrySet().stream()
                    .map(one -> one.getKey() + " " + one.getValue().toEpochMilli())
                    .sorted()
                    .toList());
    new CopierFolder(store).put(PATH, level.map(time -> label.with("level", time)).orElse(label));
  }
}
