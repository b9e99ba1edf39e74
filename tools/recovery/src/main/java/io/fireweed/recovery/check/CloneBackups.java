package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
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

/// Detects that the newest backups may come from a clone: they show the member ids of this
/// machine's data directory, but at addresses that the directory does not list.
///
/// A clone with all saved writes looks like production until production writes again. A cluster
/// that was moved looks the same, so only the operator can decide.
public record CloneBackups(CommandContext context) {
  /// Refuses to replace the data directory with backups that may come from a clone, unless the
  /// operator has decided with `--directory` or `--history`.
  public void requireNone() throws IOException {
    Optional<WalMetadata> own = context.directories().findWholeIdentity();
    boolean hasOperatorDecided =
        context.options().directory() != NodeOptions.Directory.ASK
            || context.options().history().isPresent();
    if (own.isEmpty() || hasOperatorDecided) {
      return;
    }
    List<Peer> voters = context.directories().findVoters(context.machine().place());
    // An operator who names this member in `--lost` already knows that the backups saw it at
    // another address, so the recovery is not refused for that.
    if (voters.stream()
        .anyMatch(one ->
            one.id() == own.get().nodeId() && context.options().decisions().callsLost(one))) {
      return;
    }
    for (ClusterGeneration generation :
        new ClusterGenerations(context.backups().catalog()).current()) {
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
        findFurthest(generation, head -> !isHere.test(head) && listsAnyOf(voters, head))
            .filter(folder -> !folder.machine().equals(context.machine().id()));
    if (here.isEmpty() || there.isEmpty()) {
      return;
    }
    if (there.get().lastRevision() > here.get().lastRevision()) {
      throw new Finding(
              Code.BACKUPS_MAY_BE_OF_CLONE,
              "the newest backups do not come from the members that %s lists; those after revision %d are from %s, by %s: that is a clone, or the cluster has moved there"
                  .formatted(
                      context.machine().place().dataDir(),
                      here.get().lastRevision(),
                      String.join(", ", there.get().head().orElseThrow().listedAddresses()),
                      there.get().told()),
              "if it has moved, run the command again with --directory ignore, which loses what only this directory has. If it is a clone, stop it, cancel any open plan, move the folder %s out of the repository, and run the command again"
                  .formatted(ShellWord.of(there.get().cluster() + "/" + there.get().machine())))
          .refusal();
    }
  }

  private static boolean listsAnyOf(List<Peer> voters, Head head) {
    if (head.listedAddresses().isEmpty()) {
      return false;
    }
    return voters.stream().anyMatch(voter -> head.members().listed().containsKey(voter.id()));
  }

  private static Optional<Folder> findFurthest(
      ClusterGeneration generation, Predicate<Head> wanted) {
    return generation.folders().stream()
        .filter(folder -> folder.head().filter(wanted).isPresent())
        .max(Comparator.comparingLong(Folder::lastRevision));
  }
}
