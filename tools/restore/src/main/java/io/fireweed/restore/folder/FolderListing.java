package io.fireweed.restore.folder;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.text.ListText;
import io.fireweed.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The part of a listing that can hold another tool's snapshots.
///
/// @param notes about what was left out, and may be what an operator is looking for
record FolderListing(List<ObjectStore.Dated> files, boolean hasRepository, List<String> notes) {
  /// A repository in a subfolder is left out. An object of a repository without a mark above it
  /// shows that the location lies within a repository, so then nothing is left.
  static FolderListing of(List<ObjectStore.Dated> all, Optional<NamePattern> pattern) {
    List<ObjectStore.Dated> selected =
        all.stream()
            .filter(file -> pattern.map(own -> own.matches(file.entry().name())).orElse(true))
            .toList();
    List<String> repositories =
        selected.stream()
            .map(file -> file.entry().name())
            .filter(name -> lastName(name).equals(Repository.MARK))
            .map(name -> name.substring(0, name.length() - Repository.MARK.length()))
            .toList();
    List<ObjectStore.Dated> files = new ArrayList<>();
    List<String> links = new ArrayList<>();
    for (ObjectStore.Dated file : selected) {
      String name = file.entry().name();
      if (repositories.stream().anyMatch(name::startsWith)) {
        continue;
      }
      if (lastName(name).equals(Head.NAME) || ObjectName.parse(lastName(name)).isPresent()) {
        return new FolderListing(List.of(), true, List.of());
      }
      if (file.entry().tier() == ObjectStore.Tier.DANGLING) {
        links.add(name);
      } else {
        files.add(file);
      }
    }
    List<String> notes = new ArrayList<>();
    if (!repositories.isEmpty()) {
      notes.add(
          "Fireweed's own backups are ignored unless you name their folder: "
              + shown(repositories));
    }
    if (!links.isEmpty()) {
      notes.add(
          "these links lead to nothing, perhaps to a disk that is not mounted: " + shown(links));
    }
    return new FolderListing(files, !repositories.isEmpty(), notes);
  }

  private static String shown(List<String> names) {
    return ListText.ofFirst(names.stream().map(ListedFile::shown).toList());
  }

  private static String lastName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
