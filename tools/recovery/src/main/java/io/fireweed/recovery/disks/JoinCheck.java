package io.fireweed.recovery.disks;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Refuses to join this machine to a running cluster, outside a recovery plan, if the join would
/// lose writes that only this machine has. The first row that fits a directory decides:
///
/// | directory | it is compared with |
/// |---|---|
/// | the data directory, of the running cluster | the cluster |
/// | the data directory, of a cluster that a plan has replaced | that plan's point |
/// | the data directory, of an abandoned cluster | nothing |
/// | the data directory, of the cluster that was restored | the cluster |
/// | the data directory, of any other cluster | the start of its cluster |
/// | a nearby one that is old, in use, or was moved by a command | nothing |
/// | a nearby one from which the cluster descends | the cluster, unless a restore has undone it |
/// | a nearby one from before an earlier restore | the ends of all backups and plans |
/// | a nearby one of an unrelated cluster | the backups of its cluster |
public final class JoinCheck {
  private final CommandContext context;
  private final Disks disks;
  private final ClusterTarget cluster;
  private final MovedAside movedAside;

  /// @param serving a member of the cluster that is to be joined
  public JoinCheck(CommandContext context, ClientProbe.Responder serving) {
    this.context = context;
    this.disks = new Disks(context);
    this.cluster = new ClusterTarget(context, disks, serving);
    this.movedAside = new MovedAside(context, disks);
  }

  public void require() throws IOException {
    if (context.options().directory() == NodeOptions.Directory.IGNORE) {
      return;
    }
    SeenDirectory own = disks.own();
    if (own.isOf(cluster.id()) && cluster.listsMemberOf(own) && own.isInUse()) {
      requireOfNeighbours();
      return;
    }
    requireOfDataDirectory();
    requireNothingSpooled();
    for (SeenDirectory other : neighbours()) {
      requireNone(other, findLossNearby(other));
    }
  }

  /// Refuses if a directory that the operator has moved aside has writes that the running cluster
  /// lacks. This is for a member that keeps its id, so directories that an earlier `node join` has
  /// replaced are not compared again.
  public void requireOfNeighbours() throws IOException {
    Optional<WalMetadata> own = disks.own().findIdentity();
    for (SeenDirectory other : neighbours()) {
      if (!other.isOf(cluster.id()) || other.findIdentity().equals(own)) {
        requireNone(other, findLossNearby(other));
      } else if (movedAside.isReplacedByHand(other)) {
        // A cluster whose members were replaced one by one looks as if it came from
        // `--force-new-cluster`.
        requireNone(other, cluster.findProvenLoss(other));
      }
    }
  }

  /// Refuses if the data directory has writes that the running cluster lacks. The spool is not
  /// checked here, because merely starting a member does not endanger the spool.
  public void requireOfDataDirectory() throws IOException {
    SeenDirectory own = disks.own();
    Optional<Long> id = own.findCluster();
    if (id.isPresent() && id.get() != cluster.id()) {
      requireOfOtherCluster(own, id.get());
      return;
    }
    if (cluster.listsMemberOf(own)) {
      requireNotForced(own.findIdentity().orElseThrow());
      if (own.holdsOnlyIds()) {
        return;
      }
    }
    // A db without its WAL has no cluster id. If the running cluster lists none of the db's voters,
    // the db dates from before the recovery plan.
    Optional<Plan> maker = context.plans().findMaker(cluster.id());
    if (id.isEmpty()
        && maker.isPresent()
        && disks.findRemains().isPresent()
        && !cluster.listsVoterOf(own)) {
      requireNothingUnreported(maker.get());
    } else {
      requireContained();
    }
  }

  private void requireOfOtherCluster(SeenDirectory own, long id) throws IOException {
    Plan replacing = context.plans().replaced().get(id);
    if (replacing != null) {
      // No plan has created the running cluster if `fireweed restore` ran after the last plan. The
      // directory is then compared with the plan that replaced the directory's cluster.
      requireNothingUnreported(context.plans().findMaker(cluster.id()).orElse(replacing));
      return;
    }
    boolean isRestored = cluster.findRestoreFrom(id).isPresent();
    if (context.plans().findAbandoned(Optional.of(id)).isPresent()
        || (!isRestored && !cluster.isOfTheBackups())) {
      return;
    }
    String foreign =
        "%s does not belong to the running cluster %s but to %s"
            .formatted(own.path(), new ClusterId(cluster.id()), new ClusterId(id));
    Optional<Revisions> here = cluster.findExtent(own);
    if (here.isEmpty() && !own.holdsOnlyIds()) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          foreign + "; it cannot be read, and may have writes of its own",
          orIgnore(
              Advice.of("see what is left of them: ")
                  .run("fireweed doctor " + ShellWord.of(own.path()))));
    }
    if (isRestored) {
      requireContained();
    } else if (here.isPresent() && here.get().isBeyond(own.start())) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          foreign + ", and has writes of its own, up to revision " + here.get().revision(),
          orIgnore(Advice.of("look at them: ").run("fireweed ls " + ShellWord.of(own.path()))));
    }
  }

  private void requireContained() throws IOException {
    Optional<SeenDirectory> own = disks.findRemains();
    if (own.isPresent()) {
      requireNone(own.get(), cluster.findLoss(own.get()));
    }
  }

  private List<SeenDirectory> neighbours() throws IOException {
    return cluster.isOfTheBackups() ? disks.nearby() : List.of();
  }

  private Optional<DiskLoss> findLossNearby(SeenDirectory other) throws IOException {
    if (!other.isMovedByHand()) {
      return Optional.empty();
    }
    if (cluster.descendsFrom(other)) {
      return cluster.hasUndone(other) ? Optional.empty() : cluster.findLoss(other);
    }
    if (isOfFormerCluster(other)) {
      return cluster.findLossBeforeRestore(other);
    }
    return movedAside.findOfOtherCluster(other, cluster.id(), cluster.serving().voters());
  }

  /// Returns whether a directory belongs to an earlier cluster whose newest backup was restored.
  ///
  /// The answer is false on a machine that has missed the last recovery plan, because such a
  /// machine reports its missing writes after the join.
  private boolean isOfFormerCluster(SeenDirectory other) throws IOException {
    Optional<Plan> maker = context.plans().findMaker(cluster.id());
    if (maker.isPresent() && !maker.get().has(Step.IN, context.machine().name())) {
      return false;
    }
    Optional<Long> id = other.findCluster();
    return id.isPresent()
        && context.restores().from(id.get()).stream().anyMatch(RestoreRecord::isOfNewestPoint);
  }

  /// Refuses if this machine's spool has writes that the restored cluster lacks. `fireweed restore`
  /// sees only the spool of the machine on which it runs.
  private void requireNothingSpooled() throws IOException {
    for (KeptHead kept : context.files().keptHeads()) {
      Optional<String> found = kept.spooled().isEmpty() ? Optional.empty() : cluster.findLack(kept);
      if (found.isPresent()) {
        throw new Finding(
                Code.NEWER_WRITES_ELSEWHERE,
                "the cluster lacks writes of this machine's spool: %s, and this machine has saved revision %d"
                    .formatted(found.get(), kept.revision()),
                Advice.of(
                        "to read them, copy the content of the spool in %s over a copy of the repository. To join, and lose them, add --directory ignore to: "
                            .formatted(context.machine().workDir().resolve(kept.job())))
                    .run("fireweed node join"))
            .refusal();
      }
    }
  }

  /// Refuses a directory with writes that a recovery plan has not seen, as when the disk was absent
  /// during the recovery.
  private void requireNothingUnreported(Plan plan) throws IOException {
    if (reportsLossesAfterJoin(plan)) {
      return;
    }
    List<Advice> missing = MissingWrites.onReturn(context, plan);
    if (!missing.isEmpty()) {
      throw new Finding(
              Code.DATA_DIR_HAS_MORE_WRITES,
              "this machine has a directory with writes that plan " + plan.id() + " has not seen",
              orIgnore(missing.getFirst()))
          .refusal();
    }
  }

  /// A machine that took no part in the recovery of the running cluster may join, and reports its
  /// missing writes afterwards.
  private boolean reportsLossesAfterJoin(Plan plan) throws IOException {
    if (plan.has(Step.IN, context.machine().name()) || hasReplacedDirectoryFor(plan)) {
      return false;
    }
    return plan.findClusterId().equals(Optional.of(cluster.id()));
  }

  private boolean hasReplacedDirectoryFor(Plan plan) throws IOException {
    return context.directories().findMovedAside(plan.id()).isPresent()
        && context.directories().findNote().isEmpty();
  }

  /// A member that once ran with `--force-new-cluster` cannot simply rejoin: it keeps its ids, but
  /// would start as a cluster of one again.
  private void requireNotForced(WalMetadata own) throws IOException {
    List<Peer> voters = context.directories().findRoster().map(Roster::voters).orElse(List.of());
    boolean isOnlyVoter = voters.size() == 1 && voters.getFirst().id() == own.nodeId();
    if (isOnlyVoter && cluster.serving().id() != own.nodeId()) {
      throw new RefusedException(
          Code.FORCED_MEMBER,
          "%s cannot rejoin the cluster at %s: it would start as a cluster of one, as after --force-new-cluster or in an old copy"
              .formatted(context.machine().place().dataDir(), cluster.serving().endpoint()),
          Advice.of("to join, and lose any writes that it took alone: ")
              .run("fireweed node join --directory ignore")
              .and(
                  ". To keep those instead, and lose those of the others, stop the others, start this one, and replace them"));
    }
  }

  private static Advice orIgnore(Advice first) {
    return first
        .and(". To join, and leave them out: ")
        .run("fireweed node join --directory ignore");
  }

  private void requireNone(SeenDirectory directory, Optional<DiskLoss> loss) {
    if (loss.isEmpty()) {
      return;
    }
    boolean isOwn = directory.isDataDirectory();
    throw new Finding(
            isOwn ? Code.DATA_DIR_HAS_MORE_WRITES : Code.NEWER_DATA_DIR_NEARBY,
            "the running cluster, at revision %d, may lack writes: %s %s"
                .formatted(
                    cluster.revision(), directory.path(), loss.get().describe("the cluster")),
            directory
                .howToSalvage()
                .and(isOwn ? "" : ". Then move it to another disk, and run the command again")
                .and(". Or stop etcd on every machine, then on each: ")
                .runAnywhere("fireweed node recover")
                .and(
                    ". To join, and lose what only this %s, add --directory ignore to: "
                        .formatted(isOwn ? "directory has" : "machine's directories have"))
                .run("fireweed node join"))
        .refusal();
  }
}
