package io.fireweed.archive.copy;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.store.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// How far a protected copy has come.
///
/// @param source its location, without parameters
/// @param level when the copy last had all segments of the source; nothing during the first copy
/// @param awaitsBase whether a head was then held back, because its base was still being copied
public record CopyState(String source, Optional<Instant> level, boolean awaitsBase) {
  /// Under this name, a bucket with a limit on versions is rid of the old ones.
  static final String PATH = CopierFolder.PATH + Head.NAME;

  private static final String KIND = "copy";

  /// {@return the state, if the store holds a protected copy}
  public static Optional<CopyState> find(ObjectStore store) throws IOException {
    return new CopierFolder(store)
        .find(PATH, KIND)
        .map(
            label ->
                new CopyState(
                    label.text("source"),
                    label.find("level").map(_ -> label.time("level")),
                    label.find("awaits-base").isPresent()));
  }

  void write(ObjectStore store) throws IOException {
    Label label =
        Label.of(KIND)
            .with("source", source)
            .withAll("awaits-base", awaitsBase ? List.of("1") : List.of());
    new CopierFolder(store).put(PATH, level.map(time -> label.with("level", time)).orElse(label));
  }
}
