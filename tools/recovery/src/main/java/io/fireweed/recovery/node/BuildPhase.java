package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Label;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.peers.PeerUrl;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.text.ListText;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.check.MissingWrites;
import io.fireweed.recovery.check.OpenPlanCheck;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.evidence.OldDirectory;
import io.fireweed.recovery.evidence.ReportedDirectoryCheck;
import io.fireweed.recovery.evidence.V2Keys;
import io.fireweed.recovery.fence.ForcedStart;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.process.EtcdUser;
import io.fireweed.restore.cluster.KubernetesRestarts;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The second half of a recovery on one machine: builds the member, starts it, and waits until it
/// has caught up.
final class BuildPhase {
  /// After a wait of this length, the new db is checked once more before the member starts.
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  private static final String USERS_AND_LEASES = "users-and-leases";

  private final CommandContext context;
  private final Machine machine;
  private final Directories directories;
  private final DbOperations dbOperations;
  private final LearnerJoin.Wait waiting;
  private final List<Path> kept = new ArrayList<>();
  private final List<Advice> leftOut = new ArrayList<>();
  private final List<Finding> problems = new ArrayList<>();
  private Optional<DbOperations.Staged> staged = Optional.empty();
  private boolean holdsKubernetes;

  /// @param waiting lets a moment pass, or refuses to wait any longer
  BuildPhase(CommandContext context, LearnerJoin.Wait waiting) {
    this.waiting = waiting;
    this.context = context;
    this.machine = context.machine();
    this.directories = context.directories();
    this.dbOperations = context.dbOperations();
  }

  /// Does this machine's part in a plan whose restore point is chosen.
  ///
  /// @param nameInPlan the name under which the plan knows this machine
  RecoveryOutcome followPlan(Plan plan, String nameInPlan) throws IOException {
    RecoveryPoint recoveryPoint = plan.findRecoveryPoint().orElseThrow();
    OldDirectory old = new OldDirectory(context, plan, nameInPlan);
    new ReportedDirectoryCheck(old).requireAsReported();
    MissingWrites lacking =
        new MissingWrites(
            context, plan, recoveryPoint, nameInPlan, arrival(plan, recoveryPoint, nameInPlan));
    Optional<Peer> member = plan.definition().findMember(nameInPlan);
    if (!plan.has(Step.IN, nameInPlan)) {
      context.stopClients();
    }
    if (member.isEmpty()) {
      return retire(plan, recoveryPoint, lacking);
    }
    NewCluster cluster = plan.definition().clusterOf(recoveryPoint.voters());
    Part part = new Part(plan, recoveryPoint, nameInPlan, cluster, member.get().peerUrls());
    OpenPlanCheck check = new OpenPlanCheck(context, part.clusterId());
    EarlierCall earlier = checkEarlierCall(part, old, check);
    long id = placeMember(part, earlier.ownId(), old, check);
    directories.writeNote(new Directories.Note(plan.id(), "", part.peerUrls()));
    awaitBuilt(plan, recoveryPoint);
    Comparison compared = warnOfMissingWrites(part, lacking);
    HashAgreement agreement = startAndAwait(part.clusterId(), id);
    checkStartedMember(part, agreement, earlier, check);
    recordAsIn(part, id, agreement);
    return finish(part, agreement, compared.missing());
  }

  /// This machine's part in a plan that gives it a member.
  ///
  /// @param nameInPlan the name under which the plan knows this machine
  private record Part(
      Plan plan,
      RecoveryPoint recoveryPoint,
      String nameInPlan,
      NewCluster cluster,
      List<String> peerUrls) {
    long clusterId() {
      return cluster.id().value();
    }
  }

  /// What an earlier call for the same plan has left on this machine.
  ///
  /// @param ownId of the member in the data directory, if that member may start
  /// @param isRestartingCluster whether the new cluster has already run, and is down now
  private record EarlierCall(Optional<Long> ownId, boolean isRestartingCluster) {}

  /// A report under a name that the plan no longer has was not counted.
  private MissingWrites.Arrival arrival(Plan plan, RecoveryPoint recoveryPoint, String nameInPlan)
      throws IOException {
    boolean isLate =
        !plan.reports().containsKey(nameInPlan)
            || (!recoveryPoint.voters().contains(nameInPlan)
                && (plan.has(Step.WITHOUT, nameInPlan) || plan.isLost(machine.name())));
    return isLate ? MissingWrites.Arrival.LATE : MissingWrites.Arrival.IN_TIME;
  }

  /// Stops the old member of a machine that has no member in the new cluster.
  private RecoveryOutcome retire(Plan plan, RecoveryPoint recoveryPoint, MissingWrites lacking)
      throws IOException {
    directories.noteStopped(plan.id());
    context.process().stop();
    return new RecoveryOutcome(
        Optional.of(plan.id()),
        Optional.of(recoveryPoint),
        Optional.empty(),
        kept,
        lacking.all(directories.findRemains()),
        Optional.empty(),
        List.of(),
        List.of());
  }

  private EarlierCall checkEarlierCall(Part part, OldDirectory old, OpenPlanCheck check)
      throws IOException {
    Plan plan = part.plan();
    check.requireAsSaved();
    boolean hasRun =
        plan.has(Step.IN, part.nameInPlan())
            || old.hasRunIn(part.clusterId(), part.recoveryPoint().startRevision());
    if (hasRun) {
      check.requireResumable();
    }
    Optional<Long> own =
        findOwnId(
            part.clusterId(),
            OldMemberSearch.votersOf(plan).stream()
                .filter(voter -> !voter.name().equals(part.nameInPlan()))
                .map(Peer::id)
                .toList());
    boolean isRestartingCluster =
        own.isPresent()
            && (hasRun || check.isSaved() || plan.having(Step.IN).size() > 1)
            && !directories.isInUse()
            && check.isDown();
    if (isRestartingCluster) {
      check.requireNoOldCopy();
    }
    return new EarlierCall(own, isRestartingCluster);
  }

  /// Puts a first member or a learner into the data directory, unless one is there.
  ///
  /// @return the member's id
  private long placeMember(Part part, Optional<Long> own, OldDirectory old, OpenPlanCheck check)
      throws IOException {
    Plan plan = part.plan();
    RecoveryPoint recoveryPoint = part.recoveryPoint();
    if (own.isEmpty()) {
      if (recoveryPoint.voters().contains(machine.name())
          && isUnbuilt(plan)
          && buildInitialMember(plan, recoveryPoint, part.cluster())) {
        return part.cluster().requireMember(machine.name()).id().value();
      }
      // etcd accepts one learner at a time, so the db is built before the learner is added.
      requireQuorumWithoutThisMember(plan, recoveryPoint);
      dbOperations.requireRoom(dbOperations.prepare(plan, recoveryPoint));
      stopStaticPod();
    }
    return new LearnerJoin(
            context, waiting, part.clusterId(), part.peerUrls(), check::requireJoinable)
        .carryOut(own, added -> buildLearner(part, added, old));
  }

  private void buildLearner(Part part, long id, OldDirectory old) throws IOException {
    NewMember learner =
        new NewMember(
            machine.name(),
            part.peerUrls().stream().map(PeerUrl::parse).toList(),
            new MemberId(id));
    MemberDir stage = stage(part.plan(), part.recoveryPoint(), part.cluster(), learner).place();
    new ReportedDirectoryCheck(old).requireAsReported();
    install(stage, part.plan().id(), part.plan().id(), part.peerUrls());
  }

  private Comparison warnOfMissingWrites(Part part, MissingWrites lacking) throws IOException {
    String tag = part.plan().id();
    warnOf(part.recoveryPoint().candidate().losses().stream().map(StoredAdvice::read).toList());
    lacking
        .findReplacedEnd(directories.findMovedAside(tag))
        .ifPresent(text -> context.waiter().warn(Code.WRITES_MISSING, text));
    return compareBeforeStart(() -> lacking.all(directories.findMovedAside(tag)));
  }

  private void checkStartedMember(
      Part part, HashAgreement agreement, EarlierCall earlier, OpenPlanCheck check)
      throws IOException {
    if (part.recoveryPoint().voters().size() > 1
        && part.plan().expected().size() > 1
        && agreement.names().size() == 1) {
      requireNotAlone(part.clusterId());
    }
    requireAsBuilt(part.plan(), part.recoveryPoint(), agreement);
    if (earlier.isRestartingCluster()) {
      requireSoundOrStop(check);
    } else {
      check.requireAsSaved();
    }
  }

  private void recordAsIn(Part part, long id, HashAgreement agreement) throws IOException {
    Plan plan = part.plan();
    Label _ =
        plan.write(
            Step.IN,
            machine.name(),
            Plan.blank()
                .with("member", id)
                .with("revision", agreement.revision())
                .with("hash", agreement.hash())
                .withAll("loss", leftOut.stream().map(Advice::text).toList()));
    if (agreement.names().containsAll(plan.expected())) {
      directories.deleteMark();
    }
    if (context.options().access() == NodeOptions.Access.COPY) {
      context
          .waiter()
          .say(
              "to end the plan, bring this file of the copy into the repository: "
                  + plan.path(Step.IN, part.nameInPlan()));
    }
  }

  /// Starts this machine's clients, if it has any, once all members are equal. Until that is done
  /// the directory keeps its note, by which a second call finds the plan.
  private RecoveryOutcome finish(Part part, HashAgreement atStart, List<Advice> missing)
      throws IOException {
    HashAgreement agreement = atStart;
    // A repeated call has to build the point again for this, which only Kubernetes is worth.
    if (staged.isPresent() || holdsKubernetes) {
      dbOperations.checkSecrets(part.plan(), part.recoveryPoint()).ifPresent(this::noteProblem);
    }
    Optional<ClientNotes> clientNotes = Optional.empty();
    if (context.clients().isPresent()) {
      // The warnings come first, since they may explain why the clients fail to start.
      clientNotes = Optional.of(reviewForClients(part, missing));
      agreement = awaitAll(part.plan(), part.clusterId());
      directories.deleteMark();
      startClients();
    }
    findLostV2Keys(part.plan()).ifPresent(this::noteProblem);
    directories.finish();
    context.updateGuard();
    return new RecoveryOutcome(
        Optional.of(part.plan().id()),
        Optional.of(part.recoveryPoint()),
        Optional.of(agreement),
        kept,
        missing,
        clientNotes,
        problems,
        // With kubeadm, the control plane has just been restarted, and the notes say the rest.
        holdsKubernetes && machine.findKubeadm().isEmpty() ? KubernetesRestarts.ALL : List.of());
  }

  /// Records something that keeps the application from working, and lets the recovery go on. It is
  /// said at once too, because a later step may fail or wait.
  private void noteProblem(Finding problem) {
    problems.add(problem);
    context.waiter().warn(problem);
  }

  /// This reads the old log once more, so the clients do not wait for it.
  private Optional<Finding> findLostV2Keys(Plan plan) throws IOException {
    return V2Keys.of(
            context.backups().catalog(),
            plan.definition().oldClusters()::contains,
            directories.findMovedAside(plan.id()))
        .findLost();
  }

  private ClientNotes reviewForClients(Part part, List<Advice> missing) throws IOException {
    Optional<MemberDir> late =
        missing.isEmpty() ? Optional.empty() : directories.findMovedAside(part.plan().id());
    ClientNotes notes = dbOperations.review(part.plan(), part.recoveryPoint(), late);
    notes.warnings().forEach(text -> context.waiter().warn(Code.CLIENTS_NEED_ATTENTION, text));
    return notes;
  }

  private void startClients() throws IOException {
    if (problems.isEmpty()) {
      context.clients().orElseThrow().start();
    } else {
      context.clients().orElseThrow().startWithoutWaiting();
    }
    if (machine.findKubeadm().isPresent()) {
      new Units(machine.findKubeadm().get()).resumeBackups(context.waiter()::say);
    }
  }

  /// The kubelet keeps restarting a failed member, even while its directory is being replaced.
  private void stopStaticPod() throws IOException {
    if (machine.findKubeadm().isPresent()) {
      context.process().stop();
    }
  }

  private HashAgreement awaitAll(Plan plan, long cluster) throws IOException {
    while (true) {
      try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
        switch (HashAgreement.checkForClients(
            probe,
            one -> one == cluster,
            _ -> plan.expected(),
            machine.cluster().client().endpoints())) {
          case HashAgreement.Result.Agreed(HashAgreement agreement) -> {
            return agreement;
          }
          case HashAgreement.Result.Pending(Code code, Advice what) ->
              waiting.pause(
                  code,
                  what.and(", before the clients start; to leave a machine out until it joins: ")
                      .run("fireweed recover REPO --without NAME"));
        }
      }
    }
  }

  /// Joins a cluster that needs no plan. Its leader sends all the data.
  RecoveryOutcome joinWithoutPlan(
      long cluster, List<Member> listed, List<String> urls, long dbBytes) throws IOException {
    Optional<Long> own =
        findOwnId(
            cluster,
            listed.stream()
                .filter(member -> !List.of("", machine.name()).contains(member.getName()))
                .map(Member::getID)
                .toList());
    if (own.isPresent() && hasLostItsLog(own.get(), listed)) {
      context
          .waiter()
          .say(machine.name() + " has started on a blank disk under its old id, and is replaced");
      own = Optional.empty();
    }
    requireNoForeignMember(cluster);
    boolean isInterrupted = directories.findNote().isPresent();
    Optional<Plan> missed = findMissedPlan(cluster);
    if (missed.isPresent()
        && !isInterrupted
        && (own.isPresent() || directories.findMovedAside(missed.get().id()).isPresent())) {
      // An earlier join has already reported the missing writes.
      missed = Optional.empty();
    }
    String tag = missed.map(Plan::id).orElse(Directories.JOIN_TAG);
    if (own.isEmpty()) {
      dbOperations.requireRoom(dbBytes);
      if (missed.isPresent()) {
        context.stopClients();
      }
      stopStaticPod();
    }
    if (directories.findNote().filter(note -> !note.isAboutStop()).isEmpty()) {
      directories.writeNote(new Directories.Note("", "", urls));
    }
    long id =
        new LearnerJoin(context, waiting, cluster, urls, LearnerJoin.Check.DONE)
            .carryOut(
                own,
                added ->
                    install(
                        dbOperations.stageEmpty(new WalMetadata(added, cluster)), "", tag, urls));
    directories.writeNote(new Directories.Note("", "", urls));
    Comparison compared = missed.isPresent() ? compareLate(missed.get()) : List::of;
    HashAgreement agreement = startAndAwait(cluster, id);
    if (agreement.names().size() == 1
        && listed.stream()
            .anyMatch(
                member ->
                    member.getID() != id
                        && !member.getIsLearner()
                        && !member.getName().equals(machine.name()))) {
      try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
        ForcedStart.requireNone(probe, agreement);
      }
    }
    List<Advice> missing = compared.missing();
    Optional<ClientNotes> clientNotes = Optional.empty();
    if (context.clients().isPresent() && context.clients().get().areStopped()) {
      startClients();
      clientNotes =
          Optional.of(
              new ClientNotes(
                  List.of(),
                  List.of(),
                  machine.findKubeadm().stream()
                      .flatMap(folder -> new Units(folder).findAgentAdvice().stream())
                      .toList()));
    }
    directories.finish();
    context.updateGuard();
    return new RecoveryOutcome(
        Optional.empty(),
        Optional.empty(),
        Optional.of(agreement),
        kept,
        missing,
        clientNotes,
        problems,
        List.of());
  }

  /// Lists the writes of this machine's old directories that the restore point lacks.
  private interface Comparison {
    List<Advice> missing() throws IOException;
  }

  private Comparison compareLate(Plan missed) throws InterruptedIOException {
    return compareBeforeStart(
        () -> MissingWrites.ofLate(context, missed, directories.findMovedAside(missed.id())));
  }

  /// Warns of missing writes before the member starts, because the operator may not repeat a
  /// command whose start fails. If the comparison itself fails, it is repeated after the start.
  private Comparison compareBeforeStart(Comparison comparison) throws InterruptedIOException {
    try {
      List<Advice> missing = comparison.missing();
      warnOf(missing);
      return () -> missing;
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException failure) {
      return comparison;
    }
  }

  private void warnOf(List<Advice> losses) {
    leftOut.addAll(losses);
    losses.forEach(
        text ->
            context
                .waiter()
                .warn(Code.WRITES_MISSING, Advice.of("left out of the new cluster: ").and(text)));
  }

  /// {@return whether the member has started on a blank disk under its old id}
  ///
  /// With `--initial-cluster-state existing`, etcd gets that id from the other members and begins
  /// an empty log. The leader remembers a longer log, so the member crashes at each start.
  private boolean hasLostItsLog(long id, List<Member> listed) throws IOException {
    return listed.stream().anyMatch(member -> member.getID() == id && !member.getName().isEmpty())
        && directories.logEnd() == 0;
  }

  /// {@return the plan that made a cluster without this machine}
  private Optional<Plan> findMissedPlan(long cluster) throws IOException {
    return context.plans().findMaker(cluster).filter(plan -> !plan.has(Step.IN, machine.name()));
  }

  /// Refuses to replace a running member of another cluster, which wrong endpoints would cause.
  private void requireNoForeignMember(long cluster) throws IOException {
    long here = directories.findIdentity().map(WalMetadata::clusterId).orElse(cluster);
    if (here != cluster
        && context.plans().all().stream()
            .noneMatch(plan -> plan.definition().oldClusters().contains(here))
        && directories.isInUse()) {
      throw new RefusedException(
          Code.DATA_DIR_OF_OTHER_CLUSTER,
          "cannot join cluster %s: a member of another cluster, %s, is running on %s"
              .formatted(new ClusterId(cluster), new ClusterId(here), machine.place().dataDir()),
          "correct cluster.endpoints; if they are right, stop that member, and run the command again");
    }
  }

  /// {@return the member id in this machine's directory, if it may start in that cluster}
  ///
  /// @param others the ids of the members with other names
  private Optional<Long> findOwnId(long cluster, List<Long> others) throws IOException {
    Optional<Long> id =
        directories
            .findWholeIdentity()
            .filter(identity -> identity.clusterId() == cluster)
            .map(WalMetadata::nodeId);
    Optional<RecoveryMark> copied =
        context.guard().findCopied(context.plans().all(), context.now());
    if (copied.isEmpty() && id.filter(others::contains).isEmpty()) {
      boolean isGivenUp =
          context.options().verb() == NodeOptions.Verb.JOIN
              && context.options().directory() == NodeOptions.Directory.IGNORE
              && !directories.isInUse();
      return id.filter(_ -> !isGivenUp);
    }
    if (copied
        .filter(
            mark -> !mark.member().equals(machine.name()) && !mark.machine().equals(machine.id()))
        .isPresent()) {
      // A copy of the seed member leads a second cluster, which looks just like the real one.
      context.process().stop();
    } else if (directories.isInUse()) {
      throw new RefusedException(
          Code.WRONG_MACHINE,
          "cannot replace %s: the member that runs on it is not this machine's %s"
              .formatted(machine.place().dataDir(), machine.name()),
          "correct member.name and machine-id; if the directory is a copy, stop its member, and run the command again");
    }
    return Optional.empty();
  }

  /// {@return whether no member with the planned id can ever have started}
  private boolean isUnbuilt(Plan plan) throws IOException {
    Optional<String> recorded =
        plan.find(Step.BUILT, machine.name()).map(label -> label.text("build"));
    boolean isOurs =
        recorded.isEmpty()
            || recorded.equals(directories.findNote().map(Directories.Note::unstarted));
    // A copy of the repository may lack what an earlier call recorded, so only a new id is safe.
    return isOurs
        && !plan.has(Step.IN, machine.name())
        && context.options().access() == NodeOptions.Access.SHARED;
  }

  private void requireQuorumWithoutThisMember(Plan plan, RecoveryPoint recoveryPoint) {
    List<String> voters =
        Stream.concat(recoveryPoint.voters().stream(), plan.having(Step.IN).stream())
            .distinct()
            .toList();
    if (voters.contains(machine.name()) && voters.size() < 3) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "cannot build %s from plan %s: that is done only once, and only where the repository records it. Its directory is not here, and it cannot join because the others have no quorum without it"
              .formatted(machine.name(), plan.id()),
          Advice.of("on a copy of that machine, correct member.name and run: ")
              .run("fireweed node join")
              .and(". If its disk is lost: ")
              .run("fireweed recover cancel REPO")
              .and(", then a new plan"));
    }
  }

  /// Builds one of the members with which the cluster starts.
  ///
  /// @return false if the plan has recorded another build of this member
  private boolean buildInitialMember(Plan plan, RecoveryPoint recoveryPoint, NewCluster cluster)
      throws IOException {
    NewMember member = cluster.requireMember(machine.name());
    DbOperations.Staged stage = stage(plan, recoveryPoint, cluster, member);
    dbOperations.recordRestore(plan, recoveryPoint, cluster.id());
    context.process().stop();
    context.refresh(plan);
    new ReportedDirectoryCheck(new OldDirectory(context, plan, machine.name())).requireAsReported();
    String build =
        directories
            .findNote()
            .filter(note -> note.plan().equals(plan.id()))
            .map(Directories.Note::unstarted)
            .filter(token -> !token.isEmpty())
            .orElse(HistoryRecord.newId());
    directories.writeNote(new Directories.Note(plan.id(), build, member.peerUrlTexts()));
    Label recorded =
        plan.write(
            Step.BUILT,
            machine.name(),
            Plan.blank()
                .with("build", build)
                .with("machine", machine.id())
                .with("cluster-id", cluster.id().value())
                .with("content", stage.content())
                .with("hash", stage.hash())
                .with(USERS_AND_LEASES, stage.usersAndLeases()));
    if (!recorded.text("build").equals(build)) {
      return false;
    }
    replace(stage.place(), plan.id());
    return true;
  }

  private DbOperations.Staged stage(
      Plan plan, RecoveryPoint recoveryPoint, NewCluster cluster, NewMember member)
      throws IOException {
    DbOperations.Staged stage = dbOperations.stage(plan, recoveryPoint, cluster, member);
    requireEqual(plan, "content", stage.content(), "the db that this machine built");
    staged = Optional.of(stage);
    return stage;
  }

  private void install(MemberDir stage, String plan, String tag, List<String> urls)
      throws IOException {
    directories.writeNote(new Directories.Note(plan, HistoryRecord.newId(), urls));
    replace(stage, tag);
  }

  private void replace(MemberDir stage, String tag) throws IOException {
    if (directories.isInUse()) {
      context.process().stop();
    }
    kept.addAll(directories.replace(stage, tag));
    kept.forEach(path -> context.waiter().say("the old directory is kept as " + path));
  }

  /// A member without a quorum never gets ready, and systemd would end it.
  private void awaitBuilt(Plan plan, RecoveryPoint recoveryPoint) throws IOException {
    Instant began = context.now();
    while (context.options().access() == NodeOptions.Access.SHARED) {
      context.refresh(plan);
      if (plan.having(Step.BUILT).size() > recoveryPoint.voters().size() / 2) {
        break;
      }
      context
          .waiter()
          .pause("for a quorum of " + ListText.of(recoveryPoint.voters()) + " to be built");
    }
    if (staged.isPresent() && context.now().isAfter(began.plus(LONG_WAIT))) {
      dbOperations.requireUnchanged(
          recoveryPoint, staged.get().hash(), OptionalLong.of(staged.get().usersAndLeases()));
    } else if (staged.isEmpty() && !plan.has(Step.IN, machine.name())) {
      // An earlier call has built the member, and may have refused to start it.
      Optional<Label> built = plan.find(Step.BUILT, machine.name());
      if (built.isPresent()) {
        dbOperations.requireUnchanged(
            recoveryPoint,
            built.get().number("hash"),
            built.get().find(USERS_AND_LEASES).isPresent()
                ? OptionalLong.of(built.get().number(USERS_AND_LEASES))
                : OptionalLong.empty());
      }
    }
  }

  private HashAgreement startAndAwait(long cluster, long id) throws IOException {
    // If the guard is too slow, its systemd unit decides by the files that this writes.
    context.updateGuard();
    context
        .process()
        .handOver(() -> EtcdUser.findSaved(context.backups().catalog(), machine.name()));
    context.process().start();
    for (int round = 0; ; round++) {
      try (ClientProbe probe =
          context.probeClients(
              List.of(), round % 4 == 3 ? ClientProbe.Wait.FOR_ALL : ClientProbe.Wait.BRIEFLY)) {
        Optional<String> lacking = LearnerJoin.promote(probe, cluster, id);
        switch (lacking.isPresent()
            ? new HashAgreement.Result.Pending(Code.MEMBER_NOT_READY, Advice.of(lacking.get()))
            : HashAgreement.check(
                probe, one -> one == cluster, listed -> List.of(nameIn(listed, id)))) {
          case HashAgreement.Result.Agreed(HashAgreement agreement) -> {
            probe.find(cluster, id).ifPresent(own -> examine(new StartedMember(context, own)));
            return agreement;
          }
          case HashAgreement.Result.Pending(Code code, Advice what) -> waiting.pause(code, what);
        }
      }
      context.process().requireAlive();
    }
  }

  private void examine(StartedMember member) {
    member.checkQuota().ifPresent(this::noteProblem);
    holdsKubernetes = member.holdsKubernetes();
  }

  /// Missing writes may show only once the cluster has a quorum. The member is then stopped, to
  /// keep clients out.
  private void requireSoundOrStop(OpenPlanCheck check) throws IOException {
    try {
      check.requireJoinable();
    } catch (RefusedException refusal) {
      context.process().stop();
      Finding cause = Finding.of(refusal, Code.CLUSTER_CONTRADICTS_BACKUPS, "");
      throw new RefusedException(
          cause.withMessage(cause.message() + "; " + machine.name() + " was stopped again"));
    }
  }

  /// `member.start` may still have `--force-new-cluster` from an earlier attempt.
  private void requireNotAlone(long cluster) throws IOException {
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
      if (probe
          .findServing(one -> one == cluster)
          .filter(responder -> responder.members().size() == 1)
          .isPresent()) {
        throw new RefusedException(
            Code.FORCED_MEMBER,
            "the member has started without the others of the plan, as a cluster of one, as after --force-new-cluster",
            Advice.of("take that flag out of member.start, and restart etcd. Then end the plan: ")
                .run("fireweed recover cancel REPO")
                .and("; and on the other machines: ")
                .runAnywhere("fireweed node join"));
      }
    }
  }

  private String nameIn(List<Member> listed, long id) {
    return listed.stream()
        .filter(member -> member.getID() == id)
        .findFirst()
        .map(HashAgreement::nameOf)
        .orElseThrow(
            () ->
                new RefusedException(
                    Code.DATA_DIR_OUTDATED,
                    "member "
                        + Long.toHexString(id)
                        + " was removed from the cluster while this command waited for it",
                    Advice.of("bring this machine in again with: ").run("fireweed node join")));
  }

  /// Until the first write, the running members must have the hash of the db that was built.
  private static void requireAsBuilt(
      Plan plan, RecoveryPoint recoveryPoint, HashAgreement agreement) throws IOException {
    if (agreement.revision() == recoveryPoint.startRevision()) {
      requireEqual(plan, "hash", agreement.hash(), "HashKV of the running members");
    }
  }

  private static void requireEqual(Plan plan, String field, long found, String what)
      throws IOException {
    for (String other : plan.having(Step.BUILT)) {
      long expected = plan.find(Step.BUILT, other).map(label -> label.number(field)).orElse(found);
      if (expected != found) {
        throw new CorruptException(
            Code.MEMBERS_DIFFER,
            "%s differs from what %s built: expected hash %d, found %d"
                .formatted(what, other, expected, found),
            Advice.of("keep clients out; use one release of fireweed everywhere, and a new plan: ")
                .run("fireweed recover cancel REPO"));
      }
    }
  }
}
