package io.fireweed.recovery.node;

import io.fireweed.archive.capture.KeptHead;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.salvage.UncommittedTail;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// What `fireweed node start` asks beyond the guard, which must be quick, and lets a member start
/// empty that was added by hand.
public final class StartCheck {
  private static final Disk DISK = new LocalDisk();

  private final Node node;
  private final DiskWorkshop workshop;

  public StartCheck(Machine machine, Optional<String> history, Backups backups, Patience patience)
      throws IOException {
    Orders orders =
        new Orders(
            Orders.Role.JOIN,
            Optional.empty(),
            history,
            new Decisions(List.of(), List.of(), UncommittedTail.KEEP),
            Orders.Directory.ASK,
            List.of(),
            Orders.Access.SHARED,
            Orders.Kin.OF_THE_BACKUPS);
    this.node = Node.of(DISK, machine, orders, backups, patience, InstantSource.system());
    this.workshop =
        new DiskWorkshop(node, backups, DISK, new DiskDirectories(DISK, machine.place()));
  }

  /// Refuses an empty member of a cluster that has been saved. Under its old id it would vote for
  /// any log, or found the cluster anew.
  ///
  /// @param isSaved whether the store has backups of the cluster
  public static void requireData(Machine machine, boolean isSaved, OtherRepository other)
      throws IOException {
    Directories directories = new DiskDirectories(DISK, machine.place());
    if (directories.findWholeIdentity().isEmpty()
        && !directories.isInUse()
        && (isSaved
            || KeptHead.all(machine.workDir()).stream()
                .anyMatch(kept -> kept.isOf(machine.cluster().name(), machine.id()))
            || other.revision() > 0)) {
      throw new Flaw(
              "%s: expected the member %s of a cluster that has backups, found no data"
                  .formatted(machine.place().dataDir(), machine.name()),
              "mount its disk. If the data is lost and other members have a quorum: fireweed node join. If they have none, on each machine: fireweed node recover. For a new cluster, change cluster.name")
          .refusal();
    }
  }

  /// Refuses a directory that would overwrite its running cluster, or has writes that this lacks:
  /// the leader would overwrite them.
  public void requireContained() throws IOException {
    Optional<Long> own = node.directories().findWholeIdentity().map(WalMetadata::clusterId);
    if (own.isEmpty() || node.directories().isInUse()) {
      return;
    }
    try (RollCall call = node.rollCall(List.of(), RollCall.Haste.QUICK)) {
      Optional<RollCall.Voice> serving = call.findServing(id -> id == own.get());
      if (serving.isPresent()) {
        if (!hasLastRevision(serving.get())) {
          new JoinCheck(node, serving.get()).requireOfDataDirectory();
        }
        requireSameLog(serving.get());
      }
    }
  }

  /// That spares an ordinary restart the snapshot.
  private boolean hasLastRevision(RollCall.Voice serving) throws IOException {
    MemberDir place = node.machine().place();
    if (node.directories().findVoters(place).size() < 2
        || Leftover.mayBeForced(node.directories(), place, serving.voters())) {
      return false;
    }
    Keys keys = node.backups().repository().keys();
    Optional<Position> end =
        workshop.findIn(place, UncommittedTail.DROP, tx -> DiskComparison.endOf(tx, keys));
    return end.isPresent() && serving.line().hasRowsOf(end.get(), keys).orElse(false);
  }

  private void requireSameLog(RollCall.Voice serving) throws IOException {
    Optional<RaftPlace> here = node.directories().findRaftPlace();
    if (here.isPresent()
        && RaftPlace.find(serving).filter(there -> !here.get().mayLeadTo(there)).isPresent()) {
      throw new Flaw(
              "%s: expected a directory from which the cluster at %s has gone on, found another raft log, as after etcdutl snapshot restore; it could win an election, and undo the writes since"
                  .formatted(node.machine().place().dataDir(), serving.endpoint()),
              "replace this member: fireweed node join")
          .refusal();
    }
  }
}
