package io.fireweed.recovery.disks;

import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.util.Optional;

/// Finds the data directory whose writes this machine contributes to a recovery plan, and says
/// whether the plan wants those writes. [NeighbourSearch] finds the member's other directories.
///
/// @param memberName the name under which the plan knows this machine
public record OldDirectory(CommandContext context, Plan plan, String memberName, Disks disks) {
  public OldDirectory(CommandContext context, Plan plan, String memberName) {
    this(context, plan, memberName, new Disks(context));
  }

  /// Returns a copy that uses another member name, and shares the replays.
  public OldDirectory as(String other) {
    return new OldDirectory(context, plan, other, disks);
  }

  /// {@return whether this recovery uses the writes on this machine's disk at all}
  public boolean isWanted() {
    return plan.definition().at().isEmpty()
        && context.options().directory() != NodeOptions.Directory.IGNORE;
  }

  /// Returns whether to refuse the recovery when it is unclear if a directory's writes belong in
  /// the restore point. With `--at` no disk is used, and with `--directory` the operator has
  /// decided.
  public boolean mustAskOperator() {
    return isWanted() && context.options().directory() == NodeOptions.Directory.ASK;
  }

  /// Returns whether the recovery wants a directory's writes, because the directory may belong to a
  /// cluster that the plan replaces. A db without its WAL has no cluster id, so it may belong to
  /// any cluster.
  boolean counts(SeenDirectory directory) throws IOException {
    return isWanted()
        && (directory.findCluster().isPresent()
            ? isOfOldCluster(directory)
            : context.directories().hasRemains(directory.place()));
  }

  /// Returns whether the data directory holds a stopped member of the recovered cluster that has
  /// accepted writes since the recovery.
  public boolean hasRunIn(long cluster, long startRevision) throws IOException {
    SeenDirectory own = disks.own();
    return own.isOf(cluster) && !own.isInUse() && own.findRevision().orElse(0L) > startRevision;
  }

  /// Finds the data directory whose writes this machine reports to the recovery plan.
  ///
  /// A member that an earlier plan built but never used has a high revision and no writes of its
  /// own. The directory that the earlier plan set aside is reported instead.
  Optional<SeenDirectory> find() throws IOException {
    Directories directories = context.directories();
    Optional<SeenDirectory> found = disks.findRemains();
    Optional<String> interrupted =
        directories
            .findNote()
            .filter(note -> !note.unstarted().isEmpty())
            .map(Directories.Note::plan);
    for (Plan earlier : context.plans().all().reversed()) {
      if (isLeftUnusedBy(earlier, found, interrupted)) {
        found = directories.findMovedAside(earlier.id()).map(disks::at);
      }
    }
    return found;
  }

  /// {@return the cluster of the directory that [#find] returns}
  Optional<Long> findCluster() throws IOException {
    return findClusterOf(find());
  }

  private static Optional<Long> findClusterOf(Optional<SeenDirectory> found) throws IOException {
    return found.isEmpty() ? Optional.empty() : found.get().findCluster();
  }

  /// Returns whether an earlier recovery plan has set the real data directory aside, and has left
  /// nothing, or only a member without writes, in its place.
  private boolean isLeftUnusedBy(
      Plan earlier, Optional<SeenDirectory> found, Optional<String> interruptedPlan)
      throws IOException {
    Optional<Long> cluster = findClusterOf(found);
    if (cluster.isPresent()) {
      return cluster.equals(earlier.findClusterId()) && wasNeverUsed(earlier, found.orElseThrow());
    }
    if (interruptedPlan.equals(Optional.of(earlier.id()))) {
      return true;
    }
    return found.isEmpty() && isCancelledRewind(earlier);
  }

  /// Returns whether a recovery plan with `--at` was cancelled before its cluster had backups. Such
  /// a plan has not read the data directory that it set aside.
  private boolean isCancelledRewind(Plan earlier) throws IOException {
    return earlier.definition().at().isPresent()
        && earlier.has(Step.CANCELLED, "")
        && context.findUnsaved().map(Plan::id).equals(Optional.of(earlier.id()));
  }

  private boolean wasNeverUsed(Plan earlier, SeenDirectory built) throws IOException {
    if (earlier.hasReplaced() && !earlier.has(Step.CANCELLED, "")) {
      return false;
    }
    // A member that never had a quorum may still have accepted writes, if it was started with
    // `--force-new-cluster`.
    Optional<Long> revision = built.findRevision();
    if (revision.isEmpty()) {
      return !earlier.hasReplaced();
    }
    return revision.equals(earlier.findRecoveryPoint().map(RecoveryPoint::startRevision))
        && !disks.hasChangedUsers(built, earlier);
  }

  /// Finds the abandoned recovery plan that created a cluster. The result is empty if the current
  /// plan restores that cluster's backups.
  Optional<Plan> findGivenUp(Optional<Long> cluster) throws IOException {
    Optional<Plan> maker = context.plans().findAbandoned(cluster);
    if (maker.isEmpty()) {
      return Optional.empty();
    }
    boolean isBeingRestored =
        context.generationOf(plan).folders().stream()
            .anyMatch(folder -> folder.findClusterId().equals(cluster));
    return isBeingRestored ? Optional.empty() : maker;
  }

  Optional<Report> findReport() throws IOException {
    return Optional.ofNullable(plan.reports().get(memberName));
  }

  /// {@return the voter of the replaced cluster whose log a directory has}
  Optional<Peer> findOldVoterOf(SeenDirectory directory) throws IOException {
    return directory
        .findIdentity()
        .filter(ids -> isOldCluster(ids.clusterId()))
        .flatMap(ids ->
            plan.definition().oldVoters().stream()
                .filter(voter -> voter.id() == ids.nodeId())
                .findFirst());
  }

  boolean isOfOldCluster(SeenDirectory directory) throws IOException {
    return directory.findCluster().filter(this::isOldCluster).isPresent();
  }

  boolean isOldCluster(long cluster) {
    return plan.definition().oldClusters().contains(cluster);
  }
}
