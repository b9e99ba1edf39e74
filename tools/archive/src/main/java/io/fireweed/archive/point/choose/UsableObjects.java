package io.fireweed.archive.point.choose;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.TickDisputes;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The objects of one generation from which a point may still be built, and the reasons why the
/// others were excluded. Stray ticks are excluded from the start.
final class UsableObjects {
  static final Advice POINTS_HINT =
      Advice.of("see what this and other histories hold with: ").run("fireweed points REPO");

  private final Catalog catalog;
  private final ClusterGeneration generation;
  private final TickDisputes disputes;
  private final List<Folder> folders;
  private final List<String> findings = new ArrayList<>();

  UsableObjects(Catalog catalog, ClusterGeneration generation) throws IOException {
    this.catalog = catalog;
    this.generation = generation;
    this.disputes = new TickDisputes(catalog, generation);
    this.folders = new ArrayList<>(generation.folders());
    for (TickDisputes.Stray stray : disputes.strays()) {
      exclude(
          stray.run().folder(), Set.copyOf(stray.run().ticks())::contains, List.of(stray.told()));
    }
  }

  Catalog catalog() {
    return catalog;
  }

  ClusterGeneration generation() {
    return generation;
  }

  TickDisputes disputes() {
    return disputes;
  }

  /// {@return the generation's folders without the excluded objects}
  List<Folder> folders() {
    return List.copyOf(folders);
  }

  void exclude(Folder folder, Predicate<ObjectName> names, Collection<String> why) {
    folders.replaceAll(one -> one.path().equals(folder.path()) ? one.without(names) : one);
    findings.addAll(why);
  }

  List<Folder> without(Predicate<ObjectName> names) {
    return folders.stream().map(folder -> folder.without(names)).toList();
  }

  /// {@return why objects were excluded}
  List<String> findings() {
    return List.copyOf(findings);
  }

  CorruptException damaged(Code code, String text) {
    return new CorruptException(
        code,
        place()
            + ": "
            + text
            + findings.stream().map(finding -> "\n  " + finding).collect(Collectors.joining()),
        findings.isEmpty()
            ? POINTS_HINT
            : Advice.of("see what is intact with: ")
                .run("fireweed verify REPO")
                .and("; to restore revisions that failed a hash check, add --accept-damage"));
  }

  String place() {
    return catalog.repository().store().location();
  }
}
