package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.NearbyDirectories;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.evidence.LeftoverDirectory;
import io.fireweed.recovery.evidence.MovedAside;
import io.fireweed.recovery.evidence.PreRestoreDirectory;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Refuses a join without a plan if it would lose writes that only this machine has.
///
/// @param serving a member of the cluster that is to be joined
public record JoinCheck(Node node, ClientProbe.Responder serving) {
  public void require() throws IOException {
    if (node.options().directory() == NodeOptions.Directory.IGNORE) {
      return;
    }
    Directories directories = node.directories();
    if (directories
            .findIdentity()
            .filter(own -> own.clusterId() == serving.clusterId() && isListed(own.nodeId()))
            .isEmpty()
        || !directories.isInUse()) {
      requireOfDataDirectory();
      requireNothingSpooled();
      requireOfOthers(node.nearbyDirectories());
    } else {
      requireOfNeighbours();
    }
  }

  /// Checks the directories that the operator has moved aside, for a member that keeps its id. A
  /// directory that an earlier join has replaced was compared or given up then.
  void requireOfNeighbours() throws IOException {
    Optional<WalMetadata> own = node.directories().findIdentity();
    List<MemberDir> others = new ArrayList<>();
    for (MemberDir other : node.nearbyDirectories()) {
      Optional<WalMetadata> identity = node.directories().findIdentity(other);
      if (identity.equals(own)
          || identity.filter(one -> one.clusterId() == serving.clusterId()).isEmpty()) {
        others.add(other);
      } else if (isOfTheBackups() && new MovedAside(node).isReplacedByHand(other)) {
        // Members that were replaced one by one look like a forced start, so only proof counts.
        requireNoLack(new LeftoverDirectory(node, other), serving.clusterId(), false, false);
      }
    }
    requireOfOthers(others);
  }

  private void requireOfOthers(List<MemberDir> others) throws IOException {
    for (MemberDir other : isOfTheBackups() ? others : List.<MemberDir>of()) {
      if (isMovedAside(other)) {
        if (!wasUndone(other)) {
          requireContained(Optional.of(other));
        }
      } else if (isOfFormerCluster(other)) {
        requireEndKnown(other);
      } else {
        Optional<String> unsaved =
            new MovedAside(node).findOfOtherCluster(other, serving.clusterId(), serving.voters());
        if (unsaved.isPresent()) {
          throw refusal(new LeftoverDirectory(node, other), "the directory " + unsaved.get());
        }
      }
    }
  }

  /// Checks only the data directory. A plain start puts no spool at risk.
  void requireOfDataDirectory() throws IOException {
    Directories directories = node.directories();
    Optional<WalMetadata> own = directories.findIdentity();
    Optional<Plan> maker = node.plans().findMaker(serving.clusterId());
    if (own.isEmpty()
        && maker.isPresent()
        && directories.findRemains().isPresent()
        && directories.findVoters(directories.place()).stream()
            .noneMatch(voter -> isListed(voter.id()))) {
      // A db without its log names no cluster, and this one is from before the plan.
      requireNothingUnreported(maker.get());
    } else if (own.isPresent() && own.get().clusterId() != serving.clusterId()) {
      requireNothingOwn(own.get().clusterId());
    } else if (own.isPresent() && isListed(own.get().nodeId())) {
      requireNotForced(own.get());
      // A join leaves nothing but ids until its member has started.
      if (Files.exists(directories.place().db()) || directories.logEnd() > 0) {
        requireContained(directories.findRemains());
      }
    } else {
      requireContained(directories.findRemains());
    }
  }

  /// `fireweed restore` knows the spool of its own machine only.
  private void requireNothingSpooled() throws IOException {
    for (KeptHead kept : node.files().keptHeads()) {
      Optional<String> found = kept.spooled().isEmpty() ? Optional.empty() : findLack(kept);
      if (found.isPresent()) {
        throw new Finding(
                Code.NEWER_WRITES_ELSEWHERE,
                "the cluster lacks writes of this machine's spool: %s, and this machine has saved revision %d"
                    .formatted(found.get(), kept.revision()),
                "to read them, copy the content of the spool in %s over a copy of the repository. To join, and lose them, add --directory ignore to: fireweed node join"
                    .formatted(node.machine().workDir().resolve(kept.job())))
            .refusal();
      }
    }
  }

  /// {@return what shows that the serving cluster was made without the end of a spool}
  private Optional<String> findLack(KeptHead kept) throws IOException {
    Optional<RestoreRecord> restore = findRestore(kept.head().clusterId());
    if (restore.isPresent()) {
      return restore
          .filter(one -> one.lacks(kept.revision()))
          .map(one -> "it was restored from revision " + one.revision());
    }
    // A machine that has missed only the last plan is told after its join.
    Plan replacing = node.plans().replaced().get(kept.head().clusterId());
    boolean isToldLater =
        replacing != null && replacing.findClusterId().equals(Optional.of(serving.clusterId()));
    return !isToldLater && isOfTheBackups() && isBeyondAll(kept.revision())
        ? Optional.of("it was restored, no backup or plan has those writes")
        : Optional.empty();
  }

  /// {@return whether a revision is from before a bump, and no backup or plan has reached it}
  private boolean isBeyondAll(long revision) throws IOException {
    return revision > 1
        && RestoreGraph.isBumpBetween(revision, serving.status().getHeader().getRevision())
        && new PreRestoreDirectory(node.backups().catalog(), node.plans().all())
            .isBeyondAll(revision);
  }

  private boolean isOfTheBackups() {
    return node.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }

  private boolean isListed(long member) {
    return serving.members().stream().anyMatch(one -> one.getID() == member);
  }

  /// {@return whether the operator has moved a directory aside, and its writes are still wanted} A
  /// command compares what it moves, and a restore of an earlier point gives writes up on purpose.
  private boolean isMovedAside(MemberDir other) throws IOException {
    Directories directories = node.directories();
    Optional<WalMetadata> identity = directories.findIdentity(other);
    return NearbyDirectories.findTag(other).isEmpty()
        && node.isRecent(other)
        && (identity.isEmpty()
            ? directories.findVoters(other).stream().anyMatch(voter -> isListed(voter.id()))
            : identity.get().clusterId() == serving.clusterId()
                || findRestore(identity.get().clusterId())
                    .filter(RestoreRecord::isOfNewestPoint)
                    .isPresent())
        && !directories.isInUse(other);
  }

  /// {@return whether a restore of an earlier point, under the same token, has given up its writes}
  private boolean wasUndone(MemberDir other) throws IOException {
    Optional<RestoreRecord> back =
        findRestore(serving.clusterId())
            .filter(restore -> !restore.isOfNewestPoint())
            .filter(
                restore -> restore.startRevision() <= serving.status().getHeader().getRevision());
    return back.isPresent()
        && node.dbOperations()
            .findRevision(other, UncommittedTail.KEEP)
            .filter(revision -> revision < back.get().startRevision())
            .isPresent();
  }

  /// {@return whether a directory is a copy of the current member, which the cluster still lists}
  /// Then no other member can have been forced since.
  private boolean isCopyOfListed(MemberDir other) throws IOException {
    Optional<WalMetadata> own = node.directories().findIdentity();
    return !other.equals(node.machine().place())
        && own.equals(node.directories().findIdentity(other))
        && own.filter(one -> isListed(one.nodeId())).isPresent();
  }

  /// {@return whether a moved directory belongs to a cluster whose newest point was restored}
  ///
  /// A machine that has missed the last plan reports its losses after the join instead.
  private boolean isOfFormerCluster(MemberDir other) throws IOException {
    Directories directories = node.directories();
    if (NearbyDirectories.findTag(other).isPresent()
        || !node.isRecent(other)
        || directories.isInUse(other)
        || node.plans()
            .findMaker(serving.clusterId())
            .filter(plan -> !plan.has(Step.IN, node.machine().name()))
            .isPresent()) {
      return false;
    }
    Optional<Long> cluster = directories.findIdentity(other).map(WalMetadata::clusterId);
    return cluster.isPresent()
        && node.restores().from(cluster.get()).stream().anyMatch(RestoreRecord::isOfNewestPoint);
  }

  /// A bump compacts all earlier revisions, so only the counters of an older directory can be
  /// compared.
  private void requireEndKnown(MemberDir place) throws IOException {
    Revisions revisions =
        node.dbOperations()
            .findExtent(place, node.options().decisions().uncommitted())
            .orElse(Revisions.EMPTY);
    long here = revisions.revision();
    if (RestoreGraph.isBumpBetween(here, serving.status().getHeader().getRevision())
        && new PreRestoreDirectory(node.backups().catalog(), node.plans().all())
            .hasUnknownUsers(revisions)) {
      throw refusal(
          new LeftoverDirectory(node, place),
          "the cluster was restored without the directory's last changes of users or roles");
    }
    if (isBeyondAll(here)) {
      throw refusal(
          new LeftoverDirectory(node, place),
          "the cluster was restored, and no backup or plan has the directory's revision " + here);
    }
  }

  /// {@return the `fireweed restore` that has made the serving cluster from the backups of another}
  private Optional<RestoreRecord> findRestore(long cluster) throws IOException {
    return node.plans().replaced().containsKey(cluster)
        ? Optional.empty()
        : node.restores().between(cluster, serving.clusterId()).stream().findFirst();
  }

  /// A forced member may have lacked this member's last writes when it removed it. Members that
  /// started empty or from old copies still list this member, and raft would overwrite its log.
  private void requireContained(Optional<MemberDir> place) throws IOException {
    if (place.isEmpty()) {
      return;
    }
    LeftoverDirectory old = new LeftoverDirectory(node, place.get());
    long cluster =
        node.directories()
            .findIdentity(place.get())
            .map(WalMetadata::clusterId)
            .orElse(serving.clusterId());
    Optional<RestoreRecord> restore = findRestore(cluster);
    if (restore.isPresent()) {
      long here =
          node.dbOperations()
              .findRevision(place.get(), node.options().decisions().uncommitted())
              .orElse(0L);
      // Under the old token, only the bump tells the directories of the two clusters apart.
      if (cluster == serving.clusterId()
          && (here >= restore.get().startRevision()
              || serving.status().getHeader().getRevision() < restore.get().startRevision())) {
        restore = Optional.empty();
      } else if (here > restore.get().revision()) {
        throw refusal(
            old,
            "the cluster was restored from revision "
                + restore.get().revision()
                + ", and the directory is at "
                + here);
      }
    }
    // `etcdutl` keeps the ids, and leaves no record.
    if (isOfTheBackups() && node.backups().catalog().hasSeveralClusters(cluster)) {
      requireEndKnown(place.get());
    }
    boolean mayBeForced =
        restore.isEmpty()
            && !isCopyOfListed(place.get())
            && LeftoverDirectory.mayBeForced(node.directories(), place.get(), serving.voters());
    requireNoLack(old, cluster, mayBeForced, restore.isPresent());
  }

  private void requireNoLack(
      LeftoverDirectory old, long cluster, boolean mayBeForced, boolean isRestored)
      throws IOException {
    try (DbOperations.Later later =
        node.dbOperations().later(serving, findSaved(cluster), mayBeForced || isRestored)) {
      Optional<LeftoverDirectory.Difference> lack =
          old.findLack(later, mayBeForced, node.options().decisions().uncommitted());
      if (lack.isPresent()) {
        throw refusal(old, describe(lack.get()));
      }
    }
  }

  /// {@return the backups of a cluster, if the serving one is known to go on from them}
  private Optional<ClusterGeneration> findSaved(long cluster) throws IOException {
    ClusterGenerations generations = new ClusterGenerations(node.backups().catalog());
    List<ClusterGeneration> own =
        Stream.concat(generations.current().stream(), generations.replaced().stream())
            .filter(
                generation ->
                    generation.folders().stream()
                        .anyMatch(folder -> folder.findClusterId().equals(Optional.of(cluster))))
            .toList();
    return own.stream().findFirst().filter(_ -> own.size() == 1 && isOfTheBackups());
  }

  private String describe(LeftoverDirectory.Difference lack) {
    String forced = "the cluster may come from --force-new-cluster, and ";
    return switch (lack) {
      case AHEAD ->
          "the cluster is only at revision "
              + serving.status().getHeader().getRevision()
              + ", so it has started empty, or from old copies";
      case DIFFERS ->
          "its last revision reads differently in the cluster, which was forced from a member that was behind, or runs on old copies";

      case USERS ->
          "the cluster lacks changes of users or roles, so it was forced from a member that was behind, or runs on old copies";
      case USERS_CHANGED -> forced + "has changed users or roles since";
      case LOGGED -> forced + "lacks the last writes of this log, which may have been acknowledged";
      case COMPACTED -> forced + "has compacted the revisions that would show it";
      case DAMAGED -> forced + "this directory is damaged";
    };
  }

  /// Refuses a directory of another cluster that has writes of its own.
  private void requireNothingOwn(long cluster) throws IOException {
    Plan replacing = node.plans().replaced().get(cluster);
    if (replacing != null) {
      // A restore may have replaced the cluster of the last plan since.
      requireNothingUnreported(node.plans().findMaker(serving.clusterId()).orElse(replacing));
      return;
    }
    boolean isRestored = findRestore(cluster).isPresent();
    if (node.plans().findAbandoned(Optional.of(cluster)).isPresent()
        || !(isRestored || isOfTheBackups())) {
      return;
    }
    Revisions here = requireExtent(cluster);
    if (isRestored) {
      requireContained(node.directories().findRemains());
      return;
    }
    if (here.isBeyond(Revisions.atStartOf(cluster, node.backups().catalog()))) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "%s does not belong to the running cluster %s but to %s, and has writes of its own, up to revision %d"
              .formatted(
                  node.machine().place().dataDir(),
                  new ClusterId(serving.clusterId()),
                  new ClusterId(cluster),
                  here.revision()),
          "look at them: fireweed ls "
              + ShellWord.of(node.machine().place().dataDir())
              + ". To join, and leave them out: fireweed node join --directory ignore");
    }
  }

  /// A machine that has missed the plan reports its losses after the join. A machine that took part
  /// may have done so without this disk.
  private void requireNothingUnreported(Plan plan) throws IOException {
    String name = node.machine().name();
    if (plan.has(Step.IN, name)
        || (node.directories().findMovedAside(plan.id()).isPresent()
            && node.directories().findNote().isEmpty())
        || !plan.findClusterId().equals(Optional.of(serving.clusterId()))) {
      List<String> missing = MissingWrites.onReturn(node, plan);
      if (!missing.isEmpty()) {
        throw new RefusedException(
            Code.DATA_DIR_HAS_MORE_WRITES,
            "this machine has a directory with writes that plan "
                + plan.id()
                + " has not seen"
                + Finding.UNTOUCHED,
            missing.getFirst()
                + ". To join, and leave them out: fireweed node join --directory ignore");
      }
    }
  }

  /// {@return how far the directory of another cluster is}
  private Revisions requireExtent(long cluster) throws IOException {
    MemberDir place = node.machine().place();
    Optional<Revisions> revisions =
        node.dbOperations().findExtent(place, node.options().decisions().uncommitted());
    // A join leaves nothing but ids until its member has started.
    if (revisions.isEmpty() && !(Files.notExists(place.db()) && node.directories().logEnd() == 0)) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "%s does not belong to the running cluster %s but to %s; it cannot be read, and may have writes of its own"
              .formatted(
                  place.dataDir(), new ClusterId(serving.clusterId()), new ClusterId(cluster)),
          "see what is left: fireweed doctor "
              + ShellWord.of(place.dataDir())
              + ". To join, and leave it out: fireweed node join --directory ignore");
    }
    return revisions.orElse(Revisions.EMPTY);
  }

  /// A member that was forced keeps its ids, and would start as a cluster of one again.
  private void requireNotForced(WalMetadata own) throws IOException {
    if (node.directories()
            .findRoster()
            .filter(
                roster ->
                    roster.voters().stream().map(Peer::id).toList().equals(List.of(own.nodeId())))
            .isPresent()
        && serving.id() != own.nodeId()) {
      throw new RefusedException(
          Code.FORCED_MEMBER,
          node.machine().place().dataDir()
              + " cannot rejoin the cluster at "
              + serving.endpoint()
              + ": it would start as a cluster of one, as after --force-new-cluster or in an old copy",
          "to join, and lose any writes that it took alone: fireweed node join --directory ignore. To keep those instead, and lose those of the others, stop the others, start this one, and replace them");
    }
  }

  private RefusedException refusal(LeftoverDirectory old, String found) {
    return new Finding(
            old.place().equals(node.machine().place())
                ? Code.DATA_DIR_HAS_MORE_WRITES
                : Code.NEWER_DATA_DIR_NEARBY,
            old.place().dataDir() + " may have writes that the running cluster lacks: " + found,
            "%s. Or stop etcd on every machine, then on each: fireweed node recover. To join, and lose what only this %s, add --directory ignore to: fireweed node join"
                .formatted(
                    old.howToSalvage()
                        + (old.place().equals(node.machine().place())
                            ? ""
                            : ". Then move it to another disk, and run the command again"),
                    old.place().equals(node.machine().place())
                        ? "directory has"
                        : "machine's directories have"))
        .refusal();
  }
}
