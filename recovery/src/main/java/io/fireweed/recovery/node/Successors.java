package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Looks for signs that the cluster has gone on where the backups of a recovery do not show it.
///
/// A machine that opens a plan by itself refuses on such a sign. A plan that the operator has
/// written is their word that it does not count.
record Successors(Node node) {
  private static final String ALL_THE_SAME =
      "write the plan yourself, and run this command again: fireweed recover REPO";

  void requireNone() throws IOException {
    Catalog catalog = node.backups().catalog();
    Set<Long> known = new HashSet<>();
    catalog.folders().forEach(folder -> folder.findClusterId().ifPresent(known::add));
    for (Plan plan : node.plans().all()) {
      plan.findClusterId().ifPresent(known::add);
    }
    Optional<Long> own = node.directories().findWholeIdentity().map(WalMetadata::clusterId);
    own.ifPresent(known::add);
    Duration age = Duration.between(lastBackup(catalog), node.now());
    if (age.toDays() > 0) {
      node.patience()
          .say(
              "warning: the last backup is %d days old; if there are later ones, stop this command, and correct repository and cluster.name"
                  .formatted(age.toDays()));
    }
    OtherRepository other = node.backups().other();
    for (Plan plan : other.plans()) {
      if (plan.hasReplaced() && plan.findClusterId().filter(known::contains).isEmpty()) {
        throw new RefusedException(
            "expected no cluster in place of this one, found that plan "
                + plan.id()
                + " of the other repository has made one"
                + OldQuorum.UNTOUCHED,
            "join that cluster, or recover it: run the command "
                + other.switching()
                + ". If it is gone with all its writes, "
                + ALL_THE_SAME);
      }
    }
    for (Map.Entry<Long, Long> there : other.clusters().entrySet()) {
      if (!known.contains(there.getKey())
          && there.getValue() >= OtherRepository.revisionOf(catalog)) {
        throw new RefusedException(
            "expected no cluster in place of this one, found that the other repository knows %s at revision %d, which may run elsewhere%s"
                .formatted(new ClusterId(there.getKey()), there.getValue(), OldQuorum.UNTOUCHED),
            "join that cluster, or recover it: run the command "
                + other.switching()
                + ". If it was a trial, or is gone, "
                + ALL_THE_SAME);
      }
    }
    for (RestoreRecord restore : restoredLast(catalog)) {
      if (!known.contains(restore.clusterId())) {
        throw new RefusedException(
            "expected no cluster in place of this one, found that %s was restored at %s, after the last write that was backed up, and may run elsewhere%s"
                .formatted(
                    new ClusterId(restore.clusterId()),
                    restore.time().truncatedTo(ChronoUnit.SECONDS),
                    OldQuorum.UNTOUCHED),
            "if it runs, back it up and join it. If it was a trial, or is gone, " + ALL_THE_SAME);
      }
    }
    // A disk that survives may have all that the other has.
    if (own.isEmpty() && other.revision() > OtherRepository.revisionOf(catalog)) {
      throw new RefusedException(
          "expected the repository with the newest writes, found that this one ends at revision %d and the other at %d%s"
              .formatted(
                  OtherRepository.revisionOf(catalog), other.revision(), OldQuorum.UNTOUCHED),
          "run this command on every machine "
              + other.switching()
              + ". To go on with this one, "
              + ALL_THE_SAME);
    }
  }

  /// {@return the restores after which no write of their source was backed up}
  static List<RestoreRecord> restoredLast(Catalog catalog) throws IOException {
    Instant saved = lastBackup(catalog);
    return catalog.restores().values().stream()
        .filter(restore -> restore.clusterId() != 0)
        // A backup's clock may be ahead, so only a later revision shows that it came afterwards.
        .filter(
            restore ->
                restore.time().isAfter(saved)
                    || restore.reached()
                        == catalog.origins(restore).stream()
                            .mapToLong(Folder::knownRevision)
                            .max()
                            .orElse(0))
        .toList();
  }

  private static Instant lastBackup(Catalog catalog) {
    return catalog.folders().stream()
        .map(Folder::reached)
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  /// {@return what only the other repository has, now that the point is fixed}
  Optional<String> findMissing(Plan plan, Verdict verdict) {
    long there = node.backups().other().revision();
    long here = Math.max(verdict.offer().revision(), verdict.droppedRevision());
    boolean isNewest =
        plan.opening().at().isEmpty()
            && here >= OtherRepository.revisionOf(node.backups().catalog());
    return Optional.of(
            "the other repository has revisions up to %d, and this point is %d; see them with fireweed changes, %s"
                .formatted(there, here, node.backups().other().switching()))
        .filter(_ -> isNewest && here < there && there < verdict.startRevision());
  }
}
