package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.UnlinkedHistories;
import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.Progress;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.point.ScratchFolders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Compares the newest backups of a cluster with encrypted backups that end in a gap before them.
///
/// A cluster that was set back, and has compacted before its next backup, matches that backup. Only
/// the rows of the newest point show what it has lost, so that point is built, as in `doctor`.
/// That reads a base: it is done only if such backups exist, and once for the same ones.
public final class GapComparison {
  private final ScratchFolders folders;
  private final Progress progress;
  private final Consumer<String> unchecked;
  private List<String> compared = List.of();
  private Optional<Finding> found = Optional.empty();

  /// @param unchecked gets a warning if the point cannot be built
  public GapComparison(ScratchFolders folders, Progress progress, Consumer<String> unchecked) {
    this.folders = folders;
    this.progress = progress;
    this.unchecked = unchecked;
  }

  /// {@return how a cluster contradicts the backups before a gap; nothing without the identity}
  public Optional<Finding> findContradiction(ClusterCheck check, long cluster) throws IOException {
    BackupLineage lineage = check.lineage();
    List<String> earlier = unopened(lineage.catalog(), cluster);
    if (!earlier.equals(compared)) {
      found =
          earlier.isEmpty()
              ? Optional.empty()
              : compare(lineage, check.machine().cluster().name(), earlier);
      compared = earlier;
    }
    return found;
  }

  /// {@return the ids of the folders that only this command can compare}
  private static List<String> unopened(Catalog catalog, long cluster) throws IOException {
    List<String> ids = new ArrayList<>();
    if (catalog.repository().keys().hasIdentity()) {
      ClusterGenerations generations = new ClusterGenerations(catalog);
      for (ClusterGeneration generation : generations.current()) {
        if (BackupView.isOf(generation, cluster)) {
          new UnlinkedHistories(generations)
              .unopenedByRuns(generation).stream().map(Folder::id).forEach(ids::add);
        }
      }
    }
    return ids.stream().sorted().toList();
  }

  private Optional<Finding> compare(BackupLineage lineage, String name, List<String> earlier)
      throws IOException {
    try (Scratch scratch = folders.newScratch()) {
      List<String> line =
          new Backups(lineage.catalog(), name, scratch, progress)
              .read(new Moment.Latest(), lineage.history())
              .line();
      // The history that the operator has named was parted from all that went on.
      return earlier.containsAll(line)
          ? Optional.of(
              new Finding(
                  Code.CLUSTER_CONTRADICTS_BACKUPS,
                  "the running cluster lacks writes of history %s, as after a start from old copies"
                      .formatted(line.getFirst()),
                  "stop etcd on every machine, and then on each machine: fireweed node recover"))
          : Optional.empty();
    } catch (Fault | IOException failure) {
      if (Lookup.isInterruption(failure)) {
        throw failure;
      }
      if (failure instanceof Fault fault
          && fault.code().equals(Optional.of(Code.SEVERAL_HISTORIES))) {
        return Optional.of(
            new Finding(
                Code.SEVERAL_HISTORIES,
                "the newest backups contradict the older ones of history %s, as after a start from old copies"
                    .formatted(String.join(" or ", earlier)),
                "see both: fireweed doctor -c FILE; then run this command again with the right one as --history"));
      }
      unchecked.accept(
          "the cluster was not compared with the backups before a gap: " + FailureText.of(failure));
      return Optional.empty();
    }
  }
}
