package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.UnlinkedHistories;
import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.Advice;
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

/// Compares the newest backups of a cluster with older, encrypted backups from which a gap
/// separates them.
///
/// A cluster that was rolled back, and has compacted before its next backup, matches its newest
/// backups, and agents cannot decrypt the older ones. Only the keys of the newest restore point
/// show what the cluster has lost, so that point is built, as in `doctor`. Building reads a full
/// snapshot, so it happens only if backups before a gap exist, and only once for the same backups.
public final class GapComparison {
  private final ScratchFolders folders;
  private final Progress progress;
  private final Consumer<String> unchecked;
  private List<String> compared = List.of();
  private Optional<Finding> found = Optional.empty();

  /// @param unchecked gets a warning if the newest restore point cannot be built for the comparison
  public GapComparison(ScratchFolders folders, Progress progress, Consumer<String> unchecked) {
    this.folders = folders;
    this.progress = progress;
    this.unchecked = unchecked;
  }

  /// Finds a contradiction between a cluster and its encrypted backups from before a gap. Nothing
  /// is found without the decryption key.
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

  /// Returns the ids of the histories before a gap that backup runs could not compare with the
  /// cluster, for lack of the decryption key. The list is empty if this command lacks the key too.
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
      List<String> generation =
          new Backups(lineage.catalog(), name, scratch, progress)
              .read(new Moment.Latest(), lineage.history())
              .generation();
      if (!earlier.containsAll(generation)) {
        return Optional.empty();
      }
      // The history that `--history` names ends before the gap, and no later backup continues it.
      return Optional.of(
          new Finding(
              Code.CLUSTER_CONTRADICTS_BACKUPS,
              "the running cluster lacks writes of history %s, as after a start from old copies"
                  .formatted(generation.getFirst()),
              Advice.of("stop etcd on every machine, and then on each machine: ")
                  .runAnywhere("fireweed node recover")));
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
                Advice.of("see both: ")
                    .run("fireweed doctor -c FILE")
                    .and("; then run this command again with the right one as --history")));
      }
      unchecked.accept(
          "the cluster was not compared with the backups before a gap: " + FailureText.of(failure));
      return Optional.empty();
    }
  }
}
