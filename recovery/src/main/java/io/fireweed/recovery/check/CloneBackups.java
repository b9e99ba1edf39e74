package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Detects backups that end with writes of this directory's members, but from unknown addresses.
///
/// A clone with all saved writes looks like production until production writes again. A cluster
/// that was moved looks the same, so only the operator can decide.
public record CloneBackups(Node node) {
  /// Refuses to replace this directory with those backups, unless the operator has decided.
  public void requireNone() throws IOException {
    Optional<WalMetadata> own = node.directories().findWholeIdentity();
    if (own.isEmpty()
        || node.options().directory() != NodeOptions.Directory.ASK
        || node.options().history().isPresent()) {
      return;
    }
    List<Peer> voters = node.directories().findVoters(node.machine().place());
    // Whoever calls this member lost has been told that it has moved.
    if (voters.stream()
        .anyMatch(
            one -> one.id() == own.get().nodeId() && node.options().decisions().callsLost(one))) {
      return;
    }
    for (ClusterGeneration generation :
        new ClusterGenerations(node.backups().catalog()).current()) {
      if (BackupView.isOf(generation, own.get().clusterId())) {
        requireNone(generation, voters);
      }
    }
  }

  private void requireNone(ClusterGeneration generation, List<Peer> voters) {
    List<Address> known =
        Address.all(voters.stream().flatMap(voter -> voter.clientUrls().stream()).toList());
    Predicate<Head> isHere =
        head -> !Collections.disjoint(known, Address.all(head.listedAddresses()));
    Optional<Folder> here = findFurthest(generation, isHere);
    Optional<Folder> there =
        findFurthest(
                generation,
                isHere
                    .negate()
                    .and(head -> !head.listedAddresses().isEmpty())
                    .and(
                        head ->
                            voters.stream()
                                .anyMatch(one -> head.members().listed().containsKey(one.id()))))
            .filter(folder -> !folder.machine().equals(node.machine().id()));
    if (here.isPresent()
        && there.isPresent()
        && there.get().lastRevision() > here.get().lastRevision()) {
      throw new Finding(
              Code.BACKUPS_MAY_BE_OF_CLONE,
              "the newest backups do not come from the members that %s lists; those after revision %d are from %s, by the machine %s: that is a clone, or the cluster has moved there"
                  .formatted(
                      node.machine().place().dataDir(),
                      here.get().lastRevision(),
                      String.join(", ", there.get().head().orElseThrow().listedAddresses()),
                      there.get().machine()),
              "if it has moved, run the command again with --directory ignore, which loses what only this directory has. If it is a clone, stop it, cancel any open plan, move the folder %s out of the repository, and run the command again"
                  .formatted(ShellWord.of(there.get().cluster() + "/" + there.get().machine())))
          .refusal();
    }
  }

  private static Optional<Folder> findFurthest(
      ClusterGeneration generation, Predicate<Head> wanted) {
    return generation.folders().stream()
        .filter(folder -> folder.head().filter(wanted).isPresent())
        .max(Comparator.comparingLong(Folder::lastRevision));
  }
}
