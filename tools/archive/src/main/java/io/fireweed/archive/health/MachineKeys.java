package io.fireweed.archive.health;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.UsedKeys;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the keys to which a cluster's machines encrypt with each other, and with those that are
/// retired.
final class MachineKeys {
  /// Expiry marks a backup, and deletes it a day later.
  private static final Duration MARKED = Duration.ofDays(1);

  private final Catalog catalog;
  private final Set<String> retired;

  /// The folders with the heads of the machines that may back up again.
  private final List<Folder> machines;

  MachineKeys(Catalog catalog, List<Clocks.Skew> skews) {
    this.catalog = catalog;
    this.retired = catalog.keyFlags().retiredIds();
    Instant gone =
        catalog.folders().stream()
            .map(Folder::reached)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH)
            .minus(GracePeriods.GONE);
    this.machines =
        catalog.wanted().stream()
            .filter(folder -> folder.head().filter(head -> !head.isOfImport()).isPresent())
            .filter(folder -> folder.head().orElseThrow().written().isAfter(gone))
            .filter(folder -> !Alarms.isRetired(folder, catalog, skews))
            .toList();
  }

  /// {@return the problem that machines use a retired key, or else that they use different keys}
  ///
  /// @param runs tells the folders whose machines still back up
  Optional<RepositoryProblem> findProblem(Predicate<Folder> runs) {
    List<Folder> running =
        machines.stream().filter(runs).filter(folder -> !used(folder).ids().isEmpty()).toList();
    List<String> outdated = names(running.stream().filter(this::usesRetired));
    if (!outdated.isEmpty()) {
      return Optional.of(
          RepositoryProblem.ofKeys(
              "a retired key can read the new backups of " + ListText.ofFirst(outdated)));
    }
    Map<Set<String>, List<Folder>> byKeys =
        running.stream().collect(Collectors.groupingBy(folder -> used(folder).ids()));
    return byKeys.size() < 2
        ? Optional.empty()
        : Optional.of(
            RepositoryProblem.ofKeys(
                "%s encrypt to different recipients; one identity may not open the newest point"
                    .formatted(
                        byKeys.values().stream()
                            .map(group -> ListText.ofFirst(names(group.stream())))
                            .sorted()
                            .collect(Collectors.joining(" and ")))));
  }

  /// {@return the change of keys, until all machines have switched and the old backups are gone}
  Optional<KeyChange> findChange() {
    if (retired.isEmpty()) {
      return Optional.empty();
    }
    List<String> waiting = names(machines.stream().filter(folder -> findSwitch(folder).isEmpty()));
    Optional<Instant> lastOld =
        catalog.folders().stream()
            .flatMap(folder -> findEndOfOld(folder).stream())
            .max(Comparator.naturalOrder());
    return waiting.isEmpty() && lastOld.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new KeyChange(waiting, lastOld.flatMap(end -> findKeep().map(end.plus(MARKED)::plus))));
  }

  /// {@return when the machine of a head began to use only keys that are not retired}
  private Optional<Instant> findSwitch(Folder folder) {
    return used(folder).since().filter(_ -> !usesRetired(folder));
  }

  /// {@return the time up to which a folder has backups for a retired key, if it has any}
  private Optional<Instant> findEndOfOld(Folder folder) {
    Instant switched =
        catalog.folders().stream()
            .filter(own -> own.machine().equals(folder.machine()) && own.head().isPresent())
            .findFirst()
            .flatMap(this::findSwitch)
            .orElse(Instant.MAX);
    return folder.all(ObjectKind.BASE).stream().anyMatch(base -> base.isBefore(switched))
        ? Optional.of(Collections.min(List.of(switched, folder.reached())))
        : Optional.empty();
  }

  private Optional<Duration> findKeep() {
    List<Long> millis =
        machines.stream()
            .flatMap(folder -> folder.head().orElseThrow().findNumberNote(Head.KEEP).stream())
            .toList();
    return millis.stream()
        .filter(_ -> millis.size() == machines.size())
        .max(Comparator.naturalOrder())
        .map(Duration::ofMillis);
  }

  private boolean usesRetired(Folder folder) {
    return !Collections.disjoint(used(folder).ids(), retired);
  }

  private static UsedKeys used(Folder folder) {
    return UsedKeys.of(folder.head().orElseThrow());
  }

  /// An operator knows a machine by its member sooner than by its id.
  private static List<String> names(Stream<Folder> folders) {
    return folders
        .map(folder -> folder.findMember().orElse(folder.told()))
        .map(name -> Printable.text(Bytes.ofUtf8(name)))
        .distinct()
        .sorted()
        .toList();
  }
}
