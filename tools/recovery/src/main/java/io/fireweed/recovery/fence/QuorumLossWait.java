package io.fireweed.recovery.fence;

import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.disks.WriteComparison;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupReads;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.recovery.settings.SharedStoreCheck;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Waits until the old cluster cannot have a quorum, and refuses if it has one. Each public method
/// checks once, and may pause before it tells the caller to try again.
///
/// Clocks may differ, so the first machine also watches the repository for the length of one backup
/// run, but at most a minute. A new read or tick in that time proves a quorum. A tick does not
/// count if its machine takes part in the plan, or if `--lost` does not name its member.
///
/// While the last backup's read is still fresh, `down` steps are enough in only two cases: the
/// steps of machines that have backed up their members rule out a quorum, or every machine with a
/// fresh read takes part in the plan. Otherwise the machines watch the repository as above. A read
/// or tick in the first 15 seconds restarts the watch, and a later one causes a refusal.
///
/// If the furthest disk lists fewer voters than the backups, neither list may have a quorum. The
/// machines also wait for the report of a learner, whose disk may hold the newest writes.
public final class QuorumLossWait {
  /// Right after a crash, the last backup still shows a quorum. Machines that begin together get
  /// this long to report to each other that it is gone, even if another backup appears meanwhile.
  private static final Duration RECENT_GRACE = Duration.ofSeconds(15);

  /// Pods get longer, because the other pods first have to notice the plan.
  private static final Duration RECENT_GRACE_IN_POD = Duration.ofMinutes(2);

  private final CommandContext context;
  private final Plan plan;
  private final PossibleMembers possibleMembers;
  private final DownSteps down;
  private final OldQuorum.Advisor advisor;
  private final BackupReads backupReads;
  private final Duration began;

  /// The voter lists in this machine's unused directories, which are read only once.
  private Optional<List<List<Peer>>> onDisks = Optional.empty();

  /// How much longer the last backup's read was fresh when this command began to wait for it to
  /// expire.
  private Optional<Duration> announced = Optional.empty();

  public QuorumLossWait(
      CommandContext context,
      Plan plan,
      PossibleMembers possibleMembers,
      OldQuorum.Advisor advisor) {
    this.context = context;
    this.plan = plan;
    this.possibleMembers = possibleMembers;
    this.down = new DownSteps(context, plan);
    this.advisor = advisor;
    this.backupReads = new BackupReads(context.backups(), context.waiter());
    this.began = context.waiter().elapsed();
  }

  /// {@return whether this machine must keep waiting, because it may be a member that was added
  /// after the last backup and is not in the plan yet}
  public boolean awaitsOwnName() throws IOException {
    PossibleMembers.PlanView view = PossibleMembers.PlanView.of(plan);
    if (!possibleMembers.hasUnknownAddresses(view)
        && view.has(context.machine().name())
        && context.options().decisions().fits(plan)) {
      return false;
    }
    try (ClientProbe probe = possibleMembers.probe(view)) {
      possibleMembers.recordIn(plan, probe);
      List<Address> unknownAddresses =
          possibleMembers.silent(PossibleMembers.PlanView.of(plan), probe);
      return possibleMembers.mayBeNew(
              plan.definition(),
              unknownAddresses.stream().filter(lost().address().negate()).toList())
          && !isGone(assess(probe, down::count, List.of()), context.machine().name());
    }
  }

  /// {@return whether the old cluster cannot have a quorum, so that this machine may stop its
  /// member} The plan first learns whether that member is down.
  public boolean mayStop(PlanRole role) throws IOException {
    String ownName = role.name();
    down.renew(role);
    if (onDisks.isEmpty()) {
      onDisks = Optional.of(new DiskMembers(context).unreported(plan));
      onDisks.get().stream()
          .flatMap(voters -> plan.definition().unknown(voters).stream())
          .forEach(added -> possibleMembers.learn(added.clientUrls()));
    }
    try (ClientProbe probe = possibleMembers.probe(PossibleMembers.PlanView.of(plan))) {
      PlanDefinition before = plan.definition();
      possibleMembers.recordIn(plan, probe);
      if (!before.equals(plan.definition())
          || !isGone(
              assess(probe, down::count, smallerVoterSets(onDisks.get().stream())), ownName)) {
        return false;
      }
    }
    Optional<String> unlisted =
        new DiskMembers(context)
            .findServing(plan.definition().oldClusters()::contains, plan.definition().oldVoters());
    if (unlisted.isPresent()) {
      throw withdrawAndRefuse(
          ownName,
          new Finding(
              Code.CLUSTER_HAS_QUORUM,
              "cannot recover while a quorum is running: " + unlisted.get(),
              Advice.of("add its members to cluster.endpoints, and ").and(OldQuorum.HEAL)));
    }
    return true;
  }

  /// {@return whether the old cluster cannot regain a quorum, so that the restore point may be
  /// chosen} Only a report counts as stopped here, because a `down` step can be taken back.
  public boolean mayChoosePoint(String ownName) throws IOException {
    List<List<Peer>> fewer = smallerVoterSets(plan.findDiskVoters(0).stream());
    try (ClientProbe probe = possibleMembers.probe(PossibleMembers.PlanView.of(plan))) {
      return isGone(
          assess(
              probe,
              voters ->
                  new OldQuorum.VoterSet(voters, plan.stoppedBy(Step.REPORT, voters), Set.of()),
              fewer),
          ownName);
    }
  }

  /// Members that were removed since the last backup leave a smaller quorum behind.
  private List<List<Peer>> smallerVoterSets(Stream<List<Peer>> lists) {
    return lists
        .filter(voters ->
            voters.size() < plan.definition().oldVoters().size()
                && plan.definition().unknown(voters).isEmpty())
        .toList();
  }

  private interface Count {
    OldQuorum.VoterSet of(List<Peer> voters) throws IOException;
  }

  private OldQuorum.Status assess(ClientProbe probe, Count count, List<List<Peer>> more)
      throws IOException {
    context
        .options()
        .decisions()
        .warnings(plan)
        .forEach(text -> context.waiter().warn(Code.WRONG_MEMBERS, text));
    List<OldQuorum.VoterSet> voterSets = new ArrayList<>();
    for (List<Peer> voters :
        Stream.concat(Stream.of(plan.definition().oldVoters()), more.stream()).toList()) {
      voterSets.add(count.of(voters));
    }
    // A member that was started with `--force-new-cluster` lists only itself, and the other members
    // may still serve without it.
    if (WriteComparison.mayBeForced(plan.first().oldVoters(), plan.definition().oldVoters())) {
      voterSets.add(count.of(plan.first().oldVoters()));
    }
    OldQuorum.Status status =
        new OldQuorum(context, probe, advisor)
            .assess(
                voterSets,
                possibleMembers.silent(PossibleMembers.PlanView.of(plan), probe),
                lost(),
                backupReads.findFresh(context.now(), machinesWithLiveTicks()));
    if (status instanceof OldQuorum.Status.Gone
        || status instanceof OldQuorum.Status.DeclaredLost) {

      new RestartedMembers(context, plan).requireNone(probe);
    }
    return status;
  }

  /// {@return the machines whose new ticks prove a quorum} Machines that take part in the plan are
  /// left out, because they upload old ticks from their spools.
  private Predicate<String> machinesWithLiveTicks() throws IOException {
    Set<String> taking = takingPart();
    List<Peer> voters = plan.definition().oldVoters();
    if (voters.stream().anyMatch(lost().member())) {
      LastSeenMember.all(context.backups().catalog())
          .forEach((machine, seen) -> {
            if (voters.stream().filter(lost().member().negate()).anyMatch(seen::isOf)) {
              taking.add(machine);
            }
          });
    }
    return machine -> !taking.contains(machine);
  }

  private Set<String> takingPart() throws IOException {
    Set<String> taking = new HashSet<>(down.stoppedByMachine().keySet());
    taking.add(context.machine().id());
    return taking;
  }

  /// {@return the recent backups that saw a quorum, if the machines' steps do not show that it has
  /// ended}
  ///
  /// The steps of a machine that has never backed up its member do not count, because it may be a
  /// clone whose original is still running. Backups by machines that take part in the plan are
  /// ignored, because those machines would see the quorum themselves.
  private Optional<BackupReads.Activity> findUnexplainedBackups() throws IOException {
    Map<String, Head> heads = backupReads.freshHeads();
    Set<String> taking = takingPart();
    context.backups().catalog().folders().stream()
        .filter(folder -> taking.contains(folder.machine()))
        .forEach(folder -> heads.remove(folder.headPath()));
    if (heads.isEmpty() || isWatchNeedless()) {
      return Optional.empty();
    }
    Map<String, LastSeenMember> seen = LastSeenMember.all(context.backups().catalog());
    List<Peer> voters = plan.definition().oldVoters();
    List<Peer> open = new ArrayList<>(voters);
    down.stoppedByMachine()
        .forEach((machine, names) ->
            open.removeIf(voter ->
                names.contains(voter.name())
                    && Optional.ofNullable(seen.get(machine))
                        .filter(one -> one.isOf(voter))
                        .isPresent()));
    if (!OldQuorum.VoterSet.of(voters).hasQuorumOf(open)) {
      return Optional.empty();
    }
    RestartedMembers restarted = new RestartedMembers(context, plan);
    for (Map.Entry<String, Head> one : Map.copyOf(heads).entrySet()) {
      if (!plan.definition().oldClusters().contains(one.getValue().clusterId())
          || !restarted.isOfPlan(one.getValue())) {
        heads.remove(one.getKey());
      }
    }
    return heads.isEmpty() ? Optional.empty() : Optional.of(backupReads.activityOf(heads));
  }

  /// A machine that has reported has already watched the backups, and a copy of a repository never
  /// changes.
  private boolean isWatchNeedless() {
    return !plan.having(Step.REPORT).isEmpty()
        || context.options().access() == NodeOptions.Access.COPY;
  }

  private OldQuorum.Lost lost() {
    OperatorDecisions decisions = context.options().decisions();
    return new OldQuorum.Lost(
        voter -> decisions.callsLost(voter) || plan.isLost(voter.name()),
        address -> decisions.callsLost(address) || plan.has(Step.LOST, address.toString()));
  }

  private boolean isGone(OldQuorum.Status status, String ownName) throws IOException {
    Waiter waiter = context.waiter();
    switch (status) {
      case OldQuorum.Status.Gone _ -> {
        Optional<BackupReads.Activity> backups =
            findUnexplainedBackups().filter(one -> !one.hasEnded());
        if (backups.isEmpty()) {
          return true;
        }
        // A run may store its head some seconds after the quorum has died, but not this late.
        if (backups.get().last().compareTo(RECENT_GRACE) > 0) {
          Finding recent = new OldQuorum.Status.Recent(backups.get().fresh()).finding();
          throw withdrawAndRefuse(
              ownName,
              recent.withHint(
                  Advice.of("if these machines are clones, give them a copy of the repository; ")
                      .and(recent.hint())));
        }
        waiter.pause(
            Code.OLD_CLUSTER_MAY_BE_RUNNING,
            "for the time of one backup (about %d s), to make sure that the old cluster is down: it had a quorum at the last backup, and these machines could be clones"
                .formatted(backups.get().overdueAfter().toSeconds()));
      }
      case OldQuorum.Status.DeclaredLost _ -> {
        if (backupReads.hasWatchedEnough() || isWatchNeedless()) {
          return true;
        }
        waiter.pause(
            Code.OLD_CLUSTER_MAY_BE_RUNNING,
            "for the time of one backup (about %d s), in case the machines that --lost names still serve and back up"
                .formatted(backupReads.watchTime().toSeconds()));
      }
      case OldQuorum.Status.Alive(Finding finding) -> {
        // The cluster that answers may be the new cluster, which the other machines have created
        // meanwhile.
        context.refresh(plan);
        if (!plan.has(Step.POINT, "")) {
          throw withdrawAndRefuse(ownName, finding);
        }
      }
      case OldQuorum.Status.Unsettled(String awaited) ->
          waiter.pause(Code.OLD_CLUSTER_MAY_BE_RUNNING, awaited);
      case OldQuorum.Status.Recent recent -> waitOut(recent, ownName);
      case OldQuorum.Status.Unknown(List<String> silent) -> {
        String next =
            "run this command on their machines too; name those that are gone for good: --lost "
                + String.join(",", silent)
                + " (if one of them runs, you get two clusters)"
                + SharedStoreCheck.adviceIfUnshared(context, plan);
        if (waiter.isTimedOut()) {
          // This machine's `down` step stays in the plan, for machines that come later.
          throw new RefusedException(
              Code.OLD_CLUSTER_MAY_BE_RUNNING,
              "cannot confirm that the old cluster is down: no answer from "
                  + String.join(", ", silent)
                  + ", which may still be running",
              Advice.of(next + ". To start the old members instead, first: ")
                  .run("fireweed recover cancel REPO"));
        }
        waiter.pause(
            Code.OLD_CLUSTER_MAY_BE_RUNNING,
            "for an answer from "
                + String.join(", ", silent)
                + ", which may still be running: "
                + next);
      }
    }
    return false;
  }

  /// Pauses while the last backup's read is still fresh. The command waits for only one such read:
  /// a read or tick that has appeared since shows a running cluster, unless other machines soon
  /// report that it has stopped.
  private void waitOut(OldQuorum.Status.Recent recent, String ownName) throws IOException {
    Waiter waiter = context.waiter();
    Duration grace = context.machine().isPod() ? RECENT_GRACE_IN_POD : RECENT_GRACE;
    boolean hasShownLife = backupReads.hasAnyAppeared();
    if (!plan.has(Step.REPORT, ownName)
        && (waiter.isTimedOut()
            || (hasShownLife && waiter.elapsed().minus(began).compareTo(grace) > 0))) {
      throw withdrawAndRefuse(ownName, recent.finding());
    }
    announced = announced.or(() -> Optional.of(recent.fresh()));
    waiter.pause(
        Code.OLD_CLUSTER_MAY_BE_RUNNING,
        hasShownLife
            ? "for other machines to report that the quorum, which a backup has just seen, is gone"
            : "for up to %d s, to see whether the quorum, which a backup has just seen, is gone; other machines can report that sooner"
                .formatted(announced.orElseThrow().toSeconds() + 1));
  }

  /// Withdraws this machine from the plan as far as possible, because a quorum is running. Returns
  /// the refusal to throw.
  private RefusedException withdrawAndRefuse(String ownName, Finding finding) throws IOException {
    plan.withdraw(ownName);
    context.updateGuard();
    return new RefusedException(
        finding.code(),
        finding.message() + (plan.has(Step.REPORT, ownName) ? "" : Finding.UNTOUCHED),
        finding
            .hint()
            .and(
                plan.has(Step.CANCELLED, "")
                    ? Advice.NONE
                    : Advice.of(". To keep that cluster, first end the open plan: ")
                        .run("fireweed recover cancel REPO")));
  }
}
