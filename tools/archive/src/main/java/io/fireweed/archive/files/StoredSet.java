package io.fireweed.archive.files;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A [FileSet] in a repository, as a list tells of it.
///
/// The files changed after the revision `from` of its name, and were found so at `to`.
///
/// @param history the path of the folder of that history
public record StoredSet(String history, ObjectName name) {
  static final String WHOLE = "whole";

  private static final String FOLDER = "files/";

  /// {@return those of one history, the oldest first}
  public static List<StoredSet> all(Repository repository, String history) throws IOException {
    return repository.store().list(history + FOLDER).stream()
        .filter(entry -> entry.tier() == ObjectStore.Tier.ONLINE)
        .flatMap(
            entry -> ObjectName.parse(entry.name().substring((history + FOLDER).length())).stream())
        .filter(name -> name.kind() == ObjectKind.FILES)
        .sorted(ObjectName.ORDER)
        .map(name -> new StoredSet(history, name))
        .toList();
  }

  /// @param head has the label's revisions, serial and time
  public static StoredSet put(
      Repository repository, String history, Label head, FileSet set, Path scratch)
      throws IOException {
    return new StoredSet(
        history,
        repository
            .put(history + FOLDER, set.into(head, repository.keys()), set.body(), scratch)
            .name());
  }

  public String path() {
    return history + FOLDER + name;
  }

  /// {@return whether nothing was missing or unreadable}
  public boolean isWhole() {
    return name.text().contains("." + WHOLE + "-");
  }

  /// {@return whether both hold the same files}
  public boolean isLike(StoredSet other) {
    return name.start().link().equals(other.name.start().link());
  }

  /// {@return whether it holds those files, which a machine without the identity can tell too}
  public boolean holds(FileSet set, Keys keys) {
    return set.digest(keys).toHex().startsWith(name.start().link());
  }

  /// Reads all of it that these keys can open, and else compares its bytes with its name.
  public void verify(Repository repository) throws IOException {
    try {
      FileSet _ = read(repository);
    } catch (RefusedException closed) {
      repository.readBack(history + FOLDER, name);
    }
  }

  /// {@return only the files that this set holds itself}
  public FileSet read(Repository repository) throws IOException {
    try (OpenObject object = repository.open(history + FOLDER, name)) {
      return FileSet.read(object, repository.keys());
    }
  }

  /// {@return its files, and what it lacks as the sets before it had that}
  ///
  /// So a machine that has just lost its certificates does not save that loss over them.
  ///
  /// @param all those of its machine, the oldest first
  public FileSet readCompleted(Repository repository, List<StoredSet> all) throws IOException {
    int own = all.indexOf(this);
    int first = own;
    while (first > 0 && !all.get(first).isWhole()) {
      first--;
    }
    FileSet set = all.get(first).read(repository);
    for (StoredSet later : all.subList(first + 1, own + 1)) {
      set = later.read(repository).over(set);
    }
    return set;
  }

  /// {@return those that no point needs any more}
  ///
  /// A set is needed from the revision at which it may have begun to the one at which the next was
  /// found, and so is what completes it.
  ///
  /// @param all those of one history, the oldest first
  /// @param data the bases and segments of all machines that stay
  public static List<StoredSet> unneeded(List<StoredSet> all, List<ObjectName> data) {
    List<StoredSet> unneeded = new ArrayList<>();
    long newest = data.stream().mapToLong(ObjectName::to).max().orElse(0);
    boolean completes = !all.isEmpty() && !all.getLast().isWhole();
    for (int i = all.size() - 2; i >= 0; i--) {
      StoredSet set = all.get(i);
      StoredSet next = all.get(i + 1);
      long from = i == 0 ? 0 : set.name.from();
      long to = next.name.to();
      if (completes
          || to > newest
          || data.stream().anyMatch(one -> one.from() <= to && one.to() >= from)) {
        completes = !set.isWhole();
      } else {
        unneeded.add(set);
      }
    }
    return unneeded;
  }
}
