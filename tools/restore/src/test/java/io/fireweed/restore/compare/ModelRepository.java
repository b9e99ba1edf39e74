package io.fireweed.restore.compare;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Saves [ModelState]s with real names, labels and heads, but without dbs.
public final class ModelRepository {
  private final Repository repository = new Repository(new MapStore(), Keys.NONE);
  private final Path scratch;
  private long serial;

  public ModelRepository(Path scratch) {
    this.scratch = scratch;
  }

  public static String idOf(String history) {
    return "%016x".formatted(history.hashCode());
  }

  /// {@return a history with one base for each state}
  ///
  /// @param replaced the histories that a restore has left behind for this one
  public Folder save(String name, List<ModelState> states, String... replaced) throws IOException {
    String history = idOf(name);
    String path = "prod/machine-" + name + "/" + history + "/";
    ModelState first = states.getFirst();
    NavigableMap<ObjectName, Long> objects = new TreeMap<>(ObjectName.ORDER);
    Head head = Head.begin(history, first.clusterId());
    for (ModelState state : states) {
      String accounts = "revision:" + state.authRevision();
      Label label =
          state
              .position()
              .into(Label.of(ObjectKind.BASE, 1, state.revision(), ++serial, state.time()))
              .with("member", 1)
              .with("accounts", accounts);
      ObjectName base = repository.put(path, label, InputStream.nullInputStream(), scratch).name();
      objects.put(base, 1L);
      head =
          head.after(base, label)
              .seeing(state.revision(), state.second(), accounts)
              .reaching(state.time(), state.time(), Duration.ofSeconds(1));
    }
    Map<String, Long> ends =
        Stream.of(replaced).collect(Collectors.toMap(ModelRepository::idOf, _ -> first.revision()));
    HistoryRecord record =
        new HistoryRecord(
            history,
            first.clusterId(),
            first.revision(),
            first.time(),
            "first",
            Optional.empty(),
            List.of(),
            ends,
            ends,
            Optional.empty(),
            Optional.empty(),
            List.of());
    return new Folder(path, history, objects, Optional.of(record), Optional.of(head));
  }

  /// {@return a folder with the record of a restore from it}
  public Folder record(Folder source, RestoreRecord restore) throws IOException {
    NavigableMap<ObjectName, Long> objects = new TreeMap<>(source.objects());
    objects.put(repository.put(source.path(), restore.label(++serial)), 1L);
    return new Folder(source.path(), source.id(), objects, source.record(), source.head());
  }

  public void damage(Folder folder, ObjectName name) throws IOException {
    repository.store().put(folder.path() + name, Bytes.ofUtf8("damaged"));
  }

  public Catalog catalogOf(List<Folder> folders) {
    return new Catalog(repository, folders, List.of());
  }

  /// {@return the newest point of the last folder}
  public Comparison pointOf(List<Folder> folders) {
    ClusterGeneration generation =
        new ClusterGeneration(List.of(folders.getLast()), folders.getLast().knownRevision());
    return new Comparison(catalogOf(folders), generation, generation.lastRevision());
  }

  public static Folder withoutHead(Folder folder) {
    return new Folder(
        folder.path(), folder.id(), folder.objects(), folder.record(), Optional.empty());
  }
}
