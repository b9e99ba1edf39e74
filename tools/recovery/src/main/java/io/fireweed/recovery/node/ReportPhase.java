package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.check.CloneBackups;
import io.fireweed.recovery.check.ForgottenPlan;
import io.fireweed.recovery.check.ServingCluster;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.directory.LinkTargets;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.recovery.evidence.LocalBackups;
import io.fireweed.recovery.evidence.OldDirectory;
import io.fireweed.recovery.evidence.RestartedMembers;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.fence.ClientBarrier;
import io.fireweed.recovery.fence.DownSteps;
import io.fireweed.recovery.fence.PossibleMembers;
import io.fireweed.recovery.fence.QuorumLossWait;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.settings.Mounts;
import io.fireweed.recovery.settings.PlanRole;
import io.fireweed.recovery.settings.SharedStoreCheck;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Candidate;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Rewind;
import io.fireweed.restore.plan.RivalLogs;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The first half of a recovery on one machine. It waits until the old cluster cannot have a
/// quorum, stops the member, and reports what its disk holds. When all machines have reported, it
/// chooses the restore point.
///
/// Before it builds its offers, a machine uploads its agent's spools, and refuses if it cannot read
/// one. If the backups grow beyond the best offer before the point is fixed, the plan is refused,
/// and the next one has those writes. It is also refused if the backups have grown since the report
/// with that offer, unless its tail is a segment with the same rows, or the same log was reported
/// later.
///
/// A cluster that went back in time with `--at` differs from the backups on purpose. Until it has a
/// backup, a further recovery uses its disks without comparing them, and is refused if none
/// survives.
final class ReportPhase {

  /// More names would not fit into a label. The base and the last segment imply the others.
  private static final int MAX_NAMED_OBJECTS = 5000;

  private static final Advice WITHOUT_STORE =
      Advice.of(
              "If no first member reaches the store: name the copy as repository: on one machine, and there run: ")
          .runAnywhere("fireweed recover cancel")
          .and("; then: ")
          .run("fireweed node restore --lost NAMES")
          .and("; on the others, with a copy of that: ")
          .runAnywhere("fireweed node join --from DIR");

  /// The field of a report with the revision at which its whole log ends, if the ticks go further.
  private static final String BEFORE_TICKS = "before-ticks";

  private final CommandContext context;
  private final Plan plan;
  private final PossibleMembers possibleMembers;
  private final DownSteps down;
  private final QuorumLossWait quorumLoss;
  private final ClientBarrier barrier;

  /// This machine's role, with the opening for which it was determined.
  private Optional<Map.Entry<PlanDefinition, PlanRole>> cachedRole = Optional.empty();

  ReportPhase(CommandContext context, Plan plan) throws IOException {
    this.context = context;
    this.plan = plan;
    this.possibleMembers = new PossibleMembers(context, plan.definition());
    this.down = new DownSteps(context, plan);
    this.barrier = new ClientBarrier(context, plan);
    this.quorumLoss =
        new QuorumLossWait(context, plan, possibleMembers, down, new ServingCluster(context));
  }

  /// {@return this machine's role, once the restore point is chosen}
  PlanRole carryOut() throws IOException {
    requireNotLeftOut();
    boolean isUnnamed = true;
    while (isUnnamed && !isPointChosen()) {
      isUnnamed = quorumLoss.awaitsOwnName();
    }
    requireNameInPlan(context, PossibleMembers.PlanView.of(plan));
    context.options().decisions().requireFit(plan);
    new SuccessorSearch(context).requireNotOvertaken(plan, context.now());
    PlanRole role = role();
    if (isPointChosen()) {
      requireNoOldCluster();
      new ForgottenPlan(context, plan).requireNoOtherServing();
    } else if (plan.has(Step.REPORT, role.name())) {
      OldDirectory old = new OldDirectory(context, plan, role.name());
      old.requireAsReported();
      old.requireNoneUnread();
      // A reboot may have started the clients again.
      context.stopClients();
    } else {
      if (plan.definition().at().isEmpty()) {
        new CloneBackups(context).requireNone();
      }
      if (context.machine().isPod()) {
        // Pods with blank volumes take part only once the plan calls their members lost.
        context.options().decisions().record(plan);
      }
      report();
    }
    context.options().decisions().record(plan);
    while (!isPointChosen()) {
      barrier.upgradeReport(role().name());
      if (context.options().access() == NodeOptions.Access.COPY) {
        throw new RefusedException(
            Code.WAITING_FOR_MACHINES,
            "plan "
                + plan.id()
                + " still waits for reports, so the member cannot be built yet; this machine's report is now in the copy",
            Advice.of(
                    "bring the new files of all folders of the copy into the repository; when the point is fixed there, bring a new copy and run this command again. ")
                .and(WITHOUT_STORE));
      }
      List<String> unreported = plan.unreported();
      List<String> unconfirmed = barrier.unconfirmed();
      PlanDefinition counted = plan.definition();
      if (!unreported.isEmpty()) {
        context
            .waiter()
            .pause(
                Advice.of(
                        "for the reports of "
                            + unreported
                            + (context.machine().isPod()
                                ? ", whose pods follow by themselves; see their logs. "
                                : ": run this command there too. "))
                    .and(howToGoOn(unreported))
                    .and(SharedStoreCheck.adviceIfUnshared(context, plan)));
      } else if (!unconfirmed.isEmpty()) {
        context
            .waiter()
            .pause(
                "for "
                    + unconfirmed
                    + " to tell that their clients are stopped: run this command there again, with this release of Fireweed. Or stop their clients yourself, and go on with --without "
                    + String.join(",", unconfirmed)
                    + ", which leaves them out until they join");
      } else if (quorumLoss.mayChoosePoint(role().name())
          && !isPointChosen()
          && counted.equals(plan.definition())) {
        choosePoint();
      }
    }
    // The stored point fixes the voters too, so the role is determined once more below.
    RecoveryPoint _ = plan.confirmRecoveryPoint();
    warnOfLeftOut();
    warnOfClients();
    return role();
  }

  /// Refuses a machine that still has the member which an earlier plan has replaced. The others
  /// cannot know that it has not joined since, and count its address as alive.
  private void requireNotLeftOut() throws IOException {
    String name = context.machine().name();
    Optional<Plan> missed =
        context
            .directories()
            .findIdentity()
            .map(WalMetadata::clusterId)
            .map(context.plans().replaced()::get);
    if (missed.isPresent() && !PossibleMembers.PlanView.of(plan).has(name)) {
      List<String> addresses =
          missed.get().definition().findVoter(name).stream()
              .flatMap(voter -> Address.all(voter.clientUrls()).stream())
              .map(Address::toString)
              .toList();
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "this machine has no part in plan %s: %s has not joined the cluster since plan %s"
                  .formatted(plan.id(), name, missed.get().id()),
              Advice.of(
                      (addresses.isEmpty()
                              ? ""
                              : "keep its etcd stopped; if the other machines wait for its address, add there: --lost "
                                  + ShellWord.of(String.join(",", addresses))
                                  + ". ")
                          + "When the cluster runs, here: ")
                  .run("fireweed node join"))
          .refusal();
    }
  }

  /// Only the logs of a majority would show that members were removed since the last backup.
  private void warnOfLeftOut() throws IOException {
    List<Peer> voters = plan.definition().oldVoters();
    SortedMap<String, Report> reports = plan.reports();
    List<String> leftOut =
        Peer.names(voters).stream()
            .filter(
                name ->
                    plan.has(Step.WITHOUT, name)
                        && !plan.isLost(name)
                        && !reports.containsKey(name))
            .toList();
    long logs = reports.values().stream().filter(report -> report.witness().isPresent()).count();
    Set<String> stopped = plan.stoppedBy(Step.REPORT, voters);
    List<String> unread =
        Peer.names(voters).stream()
            .filter(name -> plan.isLost(name) && !plan.has(Step.WITHOUT, name))
            .filter(name -> !stopped.contains(name))
            .toList();
    if (!unread.isEmpty() && logs <= voters.size() / 2 && plan.definition().at().isEmpty()) {
      context
          .waiter()
          .warn(
              Code.WRITES_MISSING,
              "the disks of "
                  + unread
                  + " were not read, because of --lost; if one has survived, it may hold later writes");
    }
    if (!leftOut.isEmpty() && logs <= voters.size() / 2) {
      context
          .waiter()
          .warn(
              Code.OLD_CLUSTER_MAY_BE_RUNNING,
              "make sure that etcd is off on "
                  + ListText.of(leftOut)
                  + ": too few logs survive to show that no member was removed since the last backup, and what is left of such a cluster can serve by itself");
    }
  }

  private void warnOfClients() {
    List<String> absent =
        plan.definition().names().stream()
            .filter(
                name ->
                    !plan.has(Step.REPORT, name)
                        && !plan.isLost(name)
                        && !name.equals(context.machine().name()))
            .toList();
    if (context.clients().isPresent() && !absent.isEmpty()) {
      context
          .waiter()
          .warn(
              Code.CLIENTS_NEED_ATTENTION,
              "nothing has stopped the clients on "
                  + ListText.of(absent)
                  + "; make sure that they cannot reach the new members");
    }
  }

  /// Refuses a machine whose name the plan does not have.
  static void requireNameInPlan(CommandContext context, PossibleMembers.PlanView view) {
    if (!view.has(context.machine().name())) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "member.name is %s, but the recovery knows only %s"
                  .formatted(context.machine().name(), String.join(", ", view.definition().names()))
              + Finding.UNTOUCHED,
          Advice.of(
                  "correct it. If it became a member after the last backup, first run this command on a machine whose disk knows that. For other members: ")
              .run("fireweed recover REPO --members members.yaml"));
    }
  }

  /// {@return this machine's role} It can change when the plan learns of other voters.
  private PlanRole role() throws IOException {
    if (cachedRole.filter(last -> last.getKey().equals(plan.definition())).isEmpty()) {
      cachedRole = Optional.of(Map.entry(plan.definition(), PlanRole.determine(context, plan)));
    }
    return cachedRole.orElseThrow().getValue();
  }

  private boolean isPointChosen() throws IOException {
    context.refresh(plan);
    return plan.has(Step.POINT, "");
  }

  /// The old cluster may have come back in the hours since the point was chosen.
  private void requireNoOldCluster() throws IOException {
    try (ClientProbe probe =
        context.probeClients(
            plan.definition().oldVoters().stream()
                .flatMap(voter -> voter.clientUrls().stream())
                .toList(),
            ClientProbe.Wait.BRIEFLY)) {
      // The cluster of an imported snapshot is known only by the ids of its members.
      Set<Long> old = new HashSet<>(plan.definition().oldClusters());
      plan.definition().oldVoters().stream()
          .flatMap(voter -> probe.find(voter.id()).stream())
          .forEach(member -> old.add(member.clusterId()));
      Optional<ClientProbe.Responder> serving = probe.findServing(old::contains);
      if (serving.isPresent()) {
        throw new RefusedException(
            Code.REPLACED_CLUSTER_RUNNING,
            "cannot continue the recovery: the old cluster answers again at "
                + serving.get().endpoint(),
            Advice.of("stop its members, and run the command again; or, ")
                .and(
                    plan.hasReplaced()
                        ? plan.howToAbandon()
                        : Advice.of("to keep it: ").run("fireweed recover cancel REPO")));
      }
      new RestartedMembers(context, plan).requireNone(probe);
    }
  }

  /// {@return false if the point was fixed meanwhile}
  private boolean awaitNoQuorum() throws IOException {
    while (!isPointChosen()) {
      down.renew(role());
      if (quorumLoss.mayStop(role().name())) {
        return true;
      }
    }
    return false;
  }

  private void report() throws IOException {
    if (!awaitNoQuorum()) {
      return;
    }
    context.dbOperations().uploadSpool(plan);
    context.backups().refresh();
    possibleMembers.learn(plan.definition());
    BackupView.Saved saved = context.backups().read(plan.definition());
    if (possibleMembers.recordSavedVoters(plan, saved) && !awaitNoQuorum()) {
      return;
    }
    context.dbOperations().requireRoom(saved.dbBytes());
    context.dbOperations().warnOfStaleLocks(plan);
    Optional<Lack> unsaved = new LocalBackups(context, plan).findForReport(saved);
    OldDirectory old = new OldDirectory(context, plan, role().name());
    LinkTargets.requireLinked(context.machine().place());
    if (old.isWanted() && context.options().directory() == NodeOptions.Directory.ASK) {
      Mounts.requireMounted(context);
    }
    old.requireNoneElsewhere(saved.revision());
    old.requireNotOutlived();
    old.requireNotGivenUp();
    // Building the point may have taken minutes, in which members have come back.
    if (context.directories().isInUse() && !awaitNoQuorum()) {
      return;
    }
    PlanRole role = role();
    unsaved =
        Stream.concat(unsaved.stream(), findOnlyInProcess(role, saved).stream())
            .max(Comparator.comparingLong(Lack::revision));
    context.waiter().say("the old cluster cannot have a quorum; stopping " + role.name());
    context.stopClients();
    context.directories().noteStopped(plan.id());
    context.process().stop();
    Report report = old.as(role.name()).report(role.voter().map(Peer::name), saved.revision());
    if (unsaved.isPresent()
        && (report.witness().isEmpty() || report.whole().revision() < unsaved.get().revision())) {
      report = report.withUnsaved(unsaved.get().revision(), unsaved.get().text().text());
    }
    context
        .waiter()
        .say(
            (plan.definition().at().isPresent()
                    ? "the plan goes back to revision " + saved.revision() + " of the backups"
                    : "the backups reach revision " + saved.revision())
                + "; "
                + role.name()
                + ": "
                + report.disk());
    Optional<Long> end =
        role.voter().isPresent()
            ? old.findEndBeforeTicks(report, role.voter().get(), saved)
            : Optional.empty();
    // Others may fix the point as soon as the report is there.
    context.options().decisions().record(plan);
    possibleMembers.recordIn(plan, report.roster());
    Label _ =
        plan.write(
            Step.REPORT,
            role.name(),
            Plan.stopping(
                    barrier.inRequiredFormat(
                        new RestartedMembers(context, plan).stamped(report.label())),
                    role().voter())
                .withAll(BEFORE_TICKS, end.stream().map(String::valueOf).toList())
                .with(EarlierReports.SAVED, saved.revision())
                .with("machine", context.machine().id())
                .with("access", context.options().access().name().toLowerCase(Locale.ROOT)));
    context.updateGuard();
  }

  /// {@return the unsaved revision of a member that runs on deleted files} Upstream etcd exits
  /// within 30 s then, so there is no time to save those writes.
  private Optional<Lack> findOnlyInProcess(PlanRole role, BackupView.Saved saved)
      throws IOException {
    if (role.voter().isEmpty()
        || !new OldDirectory(context, plan, role.name()).isWanted()
        || context.directories().findRemains().isPresent()) {
      return Optional.empty();
    }
    try (ClientProbe probe =
        context.probeClients(role.voter().get().clientUrls(), ClientProbe.Wait.BRIEFLY)) {
      return probe
          .find(role.voter().get().id())
          .map(responder -> responder.status().getHeader().getRevision())
          .filter(revision -> revision > saved.revision())
          .map(
              revision ->
                  new Lack(
                      revision,
                      "its member has answered at revision %d, on files that were deleted"
                          .formatted(revision),
                      Advice.NONE));
    }
  }

  private void choosePoint() throws IOException {
    if (!plan.misreported().isEmpty()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " cannot choose a restore point: the reports of "
              + String.join(", ", plan.misreported())
              + " came from former addresses, not from where those members ran last",
          Advice.of("the next plan knows the new ones: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine that has a member now"));
    }
    Optional<List<Peer>> later = plan.findLaterVoters(0);
    if (later.isPresent()) {
      List<Peer> unknown = plan.definition().unknown(later.get());
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " cannot choose a restore point: it counts the voters that the backups saw, but a disk also knows "
              + ListText.of(Peer.names(unknown))
              + " at "
              + ListText.of(unknown.stream().flatMap(voter -> voter.peerUrls().stream()).toList()),
          Advice.of("the next plan counts them: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine, theirs too"));
    }
    if (plan.starters().isEmpty()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan "
              + plan.id()
              + " cannot start a cluster: none of its first members reaches the repository",
          Advice.of("choose others after: ")
              .run("fireweed recover cancel REPO")
              .and(". ")
              .and(WITHOUT_STORE));
    }
    RivalLogs.requireNone(plan.id(), plan.reports());
    RecoveryPoint recoveryPoint =
        RecoveryPoint.of(
            plan.reports(),
            plan.definition().oldVoters().size(),
            plan.starters(),
            plan.has(Step.DROP, "") ? UncommittedTail.DROP : UncommittedTail.KEEP);
    context.backups().refresh();
    new SuccessorSearch(context).requireNotOvertaken(plan, context.now());
    new ForgottenPlan(context, plan).requireNoFirstBackup();
    requireNotUndone(recoveryPoint.candidate());
    requireAllSaved(recoveryPoint.candidate(), recoveryPoint.source());
    requireTicksOfTheLogs(recoveryPoint.candidate());
    plan.fix(
        recoveryPoint.lacking(
            new EarlierReports(context, plan).losses(recoveryPoint.candidate().revision())),
        context.backups().objects(recoveryPoint.candidate()).stream()
            .limit(MAX_NAMED_OBJECTS)
            .toList());
  }

  /// An agent elsewhere may store its spool while the plan waits.
  private void requireAllSaved(Candidate candidate, String source) throws IOException {
    long saved = context.backups().read(plan.definition()).revision();
    if (saved > candidate.revision()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s would lose writes: the reports end at revision %d, but the backups reach %d now"
              .formatted(plan.id(), candidate.revision(), saved),
          Advice.of("the next plan has those writes: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine"));
    }
    requireCompared(candidate, source, saved);
  }

  /// Refuses a disk that was compared with the backups before a late spool extended them. It may
  /// hold other writes at those revisions.
  private void requireCompared(Candidate candidate, String source, long saved) throws IOException {
    Optional<Long> compared =
        EarlierReports.findCompared(plan, source).filter(then -> then < saved);
    if (compared.isEmpty()) {
      return;
    }
    for (Map.Entry<String, Report> one : plan.reports().entrySet()) {
      // The same log on another machine may have been compared since.
      if (List.of(one.getValue().whole().end(), one.getValue().committed().end())
              .contains(candidate.end())
          && one.getValue().witness().isPresent()
          && EarlierReports.findCompared(plan, one.getKey())
              .filter(then -> then >= saved)
              .isPresent()) {
        return;
      }
    }
    // A faster machine may have fixed the point, and added its tail to the backups.
    if (!context.backups().hasSavedEnd(plan, candidate) && !isPointChosen()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s could lose writes: the backups ended at revision %d when the disks reported, and reach %d now; the disk of %s has not been compared with those writes, and may have others"
              .formatted(plan.id(), compared.get(), saved, source),
          Advice.of("the next plan compares them: ")
              .run("fireweed recover cancel REPO")
              .and("; then this command on each machine"));
    }
  }

  /// Refuses ticks that a majority of whole logs lack. Ticks hold only committed writes, so every
  /// majority has a log with them.
  private void requireTicksOfTheLogs(Candidate candidate) throws IOException {
    SortedMap<String, Long> ends = new TreeMap<>();
    for (String name : plan.having(Step.REPORT)) {
      plan.find(Step.REPORT, name)
          .filter(label -> label.find(BEFORE_TICKS).isPresent())
          .ifPresent(label -> ends.put(name, label.number(BEFORE_TICKS)));
    }
    // A log that has the ticks shows that the others are old copies.
    if (ends.size() > plan.definition().oldVoters().size() / 2
        && plan.reports().values().stream().allMatch(report -> report.witness().isEmpty())) {
      long end = Collections.max(ends.values());
      throw new RefusedException(
          Code.BACKUPS_MAY_BE_OF_CLONE,
          "plan %s cannot choose a restore point: the agents' temporary increments reach revision %d, but the logs of the majority %s are whole and end by %d. Either a clone wrote those increments, or the disks are old copies"
              .formatted(plan.id(), candidate.revision(), ListText.of(ends.keySet()), end),
          Advice.of("see what they add: ")
              .run("fireweed diff REPO@rev:%d REPO@rev:%d".formatted(end, candidate.revision()))
              .and(". Then: ")
              .run("fireweed recover cancel REPO")
              .and("; to leave that out: ")
              .run("fireweed recover REPO --at rev:" + end)
              .and("; to have it: ")
              .run("fireweed recover REPO --at rev:" + candidate.revision())
              .and(". Then this command on each machine"));
    }
  }

  /// Refuses to bring back writes that an earlier plan has undone. They stay the newest point of
  /// the backups until that plan's cluster is backed up.
  private void requireNotUndone(Candidate candidate) throws IOException {
    Optional<Plan> back =
        context
            .findUnsaved()
            .filter(
                earlier ->
                    earlier.definition().at().isPresent() && !earlier.has(Step.CANCELLED, ""));
    Optional<RecoveryPoint> then =
        back.isPresent() ? back.get().findRecoveryPoint() : Optional.empty();
    if (plan.definition().at().isPresent() || then.isEmpty()) {
      return;
    }
    Rewind rewind = back.orElseThrow().definition().rewind().orElseThrow();
    ClusterGeneration generation = context.generationOf(plan);
    if (rewind.undoes(generation, candidate.revision())
        && candidate.revision() < then.get().startRevision()) {
      String id = back.orElseThrow().id();
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "this recovery would bring back the writes up to revision %d that plan %s has undone: no disk or backup is left of the cluster that went back in time"
              .formatted(candidate.revision(), id),
          Advice.of("to go back again: ")
              .run("fireweed recover cancel REPO")
              .and("; ")
              .run(
                  "fireweed recover REPO --at "
                      + rewind.word(generation)
                      + rewind.dropped().map(_ -> " --drop-stale-locks").orElse(""))
              .and(". To have those writes after all, end both plans: ")
              .run("fireweed recover cancel REPO")
              .and("; ")
              .run("fireweed recover cancel REPO --id " + id)
              .and(". Then this command on each machine"));
    }
  }

  private Advice howToGoOn(List<String> unreported) {
    return OperatorDecisions.leavesNone(unreported, plan.definition(), plan.expected())
        ? Advice.of(
                "No member can start without them. If they are lost, write a plan with other members, after: ")
            .run("fireweed recover cancel REPO")
        : Advice.of(
            "Or go on with --without "
                + String.join(",", unreported)
                + ", which loses the writes after the last backup that only their disks hold; first make sure that no etcd serves there");
  }
}
