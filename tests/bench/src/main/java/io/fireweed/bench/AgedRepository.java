package io.fireweed.bench;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.PackedObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import io.fireweed.testkit.GeneratedHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Starts one member, and gives it the repository `store` with three histories. Each has a
/// [GeneratedPast], and a real base after it.
final class AgedRepository {
  private static final int KEY_COUNT = 1_000;
  private static final int HISTORY_COUNT = 3;

  /// Two more machines save the one member.
  private static final String BACK_UP =
      """
      for m in m2 m3; do sed "/^member/d; s/m1/$m/" m1.yaml >$m.yaml; done
      for m in m2 m3 m1; do "$FIREWEED" backup -c $m.yaml; done
      """;

  private interface Segments {
    List<PackedObject> of(GeneratedPast past) throws IOException;
  }

  private AgedRepository() {}

  /// Makes about so many objects, of which only the names are real.
  static void withNames(Machines machines, int objectCount) throws IOException {
    make(machines, GeneratedPast.timeOf(objectCount / HISTORY_COUNT), _ -> List.of());
    machines.shell("first_write\n" + BACK_UP + "\"$FIREWEED\" save file:store -c m1.yaml");
  }

  /// Makes a past with real segments, which the histories share.
  static void withReadablePast(Machines machines, Duration time) throws IOException {
    make(
        machines,
        time,
        past -> GeneratedSegments.of(past, Files.createDirectories(machines.file("segments"))));
  }

  private static void make(Machines machines, Duration time, Segments making) throws IOException {
    machines.configure("file:store", "");
    machines.start(new GeneratedHistory(KEY_COUNT), KEY_COUNT, "10000000000");
    machines.shell(BACK_UP + "rm -r state");
    Path root = machines.file("store");
    try (ObjectStore store = Stores.open(root.toString(), Map.of())) {
      Repository repository = new Repository(store, Keys.NONE);
      List<Folder> folders = Catalog.read(repository, "").folders();
      GeneratedPast past =
          new GeneratedPast(
              folders.stream()
                  .map(folder -> folder.head().orElseThrow().base())
                  .min(ObjectName.BY_TIME)
                  .orElseThrow(),
              time);
      List<PackedObject> segments = making.of(past);
      for (Folder folder : folders) {
        past.writeTo(root.resolve(folder.path()), segments);
        renumber(repository, folder, past, machines.file(""));
      }
    }
  }

  /// Moves the record to the start of the past, and the real base to its end.
  private static void renumber(
      Repository repository, Folder folder, GeneratedPast past, Path scratch) throws IOException {
    Head head = folder.head().orElseThrow();
    ObjectName base = head.base();
    try (OpenObject old = repository.open(folder.path(), base)) {
      Label label = old.label().with("serial", past.runCount() + 2);
      head = head.after(repository.put(folder.path(), label, old, scratch).name(), label);
    }
    repository.store().put(folder.headPath(), head.label(head.written(), "").encode(Keys.NONE));
    repository.put(
        folder.path(),
        folder
            .record()
            .orElseThrow()
            .label()
            .with("from", past.revision(0))
            .with("to", past.revision(0))
            .with("time", past.time(0)));
    for (ObjectName name : List.of(base, folder.all(ObjectKind.HISTORY).getFirst())) {
      repository.store().delete(folder.path() + name);
    }
  }
}
