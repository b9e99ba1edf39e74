package io.fireweed.recovery.node;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.client.Endpoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.check.ClusterCheck;
import io.fireweed.recovery.check.GapComparison;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.CachedClusterState;
import io.fireweed.recovery.evidence.LeftoverDirectory;
import io.fireweed.recovery.evidence.OtherRepositoryCheck;
import io.fireweed.recovery.fence.LaterCluster;
import io.fireweed.recovery.fence.LoneVoter;
import io.fireweed.recovery.fence.OtherClusters;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.HashAgreement.Result.Pending;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.PeerProbe;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.saved.BackupReads;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.recovery.settings.MemberCheck;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// `fireweed node wait`: returns when clients may come in.
public final class MemberWait {
  private static final Pending FOR_QUORUM =
      new Pending(Code.NO_QUORUM, Advice.of(HashAgreement.FOR_QUORUM));

  /// Listing all objects is too expensive to repeat at every poll.
  private static final Duration LIST_LIFE = Duration.ofSeconds(10);

  private final Machine machine;
  private final Directories directories;
  private final Network network;
  private final CachedClusterState cached;
  private final Wish wish;
  private final Waiter waiter;

  private Optional<Reaction> toWrongCluster = Optional.empty();
  private Optional<GapComparison> acrossGaps = Optional.empty();
  private Optional<Listed> listed = Optional.empty();

  /// The last listing of the backups, and when it was read.
  private record Listed(Duration at, Catalog own, OtherClusterNames others) {}

  /// Which members must have caught up.
  public enum Scope {
    THIS_MEMBER,
    /// The same, but it may be a learner, which some members are for good.
    THIS_VOTER_OR_LEARNER,
    ALL
  }

  /// What is waited for.
  ///
  /// @param history of the backups, where they have several
  public record Wish(
      Scope scope, NodeOptions.ClusterChoice clusterChoice, Optional<String> history) {}

  /// Handles a cluster that is certainly the wrong one, so that waiting cannot help.
  interface Reaction {
    void to(long cluster, Finding flaw) throws IOException;
  }

  public MemberWait(Machine machine, Keys keys, Wish wish, Waiter waiter) {
    this(
        machine,
        new DiskDirectories(new LocalDisk(), machine.place(), waiter::warnSkipped),
        new SocketNetwork(),
        CachedClusterState.of(machine, keys, waiter::warnSkipped),
        wish,
        waiter);
  }

  MemberWait(
      Machine machine,
      Directories directories,
      Network network,
      CachedClusterState cached,
      Wish wish,
      Waiter waiter) {
    this.cached = cached;
    this.machine = machine;
    this.directories = directories;
    this.network = network;
    this.wish = wish;
    this.waiter = waiter;
  }

  /// {@return this wait, which makes that comparison too if it is for all members}
  public MemberWait comparing(GapComparison comparison) {
    acrossGaps = Optional.of(comparison).filter(_ -> wish.scope() == Scope.ALL);
    return this;
  }

  void onWrongCluster(Reaction reaction) {
    toWrongCluster = Optional.of(reaction);
  }

  /// @param plans nothing if the store is out of reach: then the directory's mark tells whom to
  ///     expect
  public HashAgreement await(Optional<Plans> plans, OtherRepository other, InstantSource clock)
      throws IOException {
    while (true) {
      HashAgreement.Result result;
      try {
        result = poll(plans, other, clock);
      } catch (UnavailableException passing) {
        result =
            new Pending(
                Code.STORAGE_UNREACHABLE, Advice.of("for the store: " + FailureText.of(passing)));
      }
      switch (result) {
        case Pending(Code code, Advice what)
            when plans.filter(read -> read.all().isEmpty()).isPresent() ->
            waiter.pauseWithoutPlan(code, what);
        case Pending(Code code, Advice what) -> waiter.pause(code, what);
        case HashAgreement.Result.Agreed(HashAgreement agreement) -> {
          if (wish.scope() == Scope.ALL
              && findMark()
                  .filter(
                      found ->
                          found.member().equals(machine.name())
                              && found.machine().equals(machine.id()))
                  .isPresent()) {
            directories.deleteMark();
          }
          return agreement;
        }
      }
    }
  }

  private HashAgreement.Result poll(
      Optional<Plans> plans, OtherRepository second, InstantSource clock) throws IOException {
    if (plans.isPresent()) {
      plans.get().refresh();
    }
    Optional<Plan> open = plans.flatMap(all -> all.findOpen(clock.instant()));
    Optional<Long> made = open.isPresent() ? open.get().findClusterId() : Optional.empty();
    if (open.isPresent() && made.isEmpty()) {
      return new Pending(
          Code.RECOVERY_IN_PROGRESS,
          Advice.of("for plan " + open.get().id() + " to make its cluster; if it is not wanted: ")
              .run("fireweed recover cancel REPO"));
    }
    Map<Long, Plan> replaced = plans.isPresent() ? plans.get().replaced() : Map.of();
    LongPredicate allowed =
        id -> open.isEmpty() ? !replaced.containsKey(id) : made.equals(Optional.of(id));
    HashAgreement.RequiredVoters required = requiredVoters(plans, open);
    try (ClientProbe probe =
        new ClientProbe(network, machine.cluster().client(), List.of(), ClientProbe.Wait.FOR_ALL)
            .warnOfTlsFailures(waiter::warnSkipped)) {
      boolean isChecked =
          wish.clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS
              && !probe.responders().isEmpty();
      Optional<ClusterCheck> check =
          isChecked && plans.isPresent()
              ? Optional.of(check(plans.get(), second, clock.instant()))
              : Optional.empty();
      Optional<ClientProbe.Responder> serving =
          check.isPresent()
              ? check.get().lineage().findServing(probe, allowed)
              : probe.findServing(allowed);
      Optional<Pending> awaited =
          check.isPresent() ? findByBackups(check.get(), probe, serving) : Optional.empty();
      if (awaited.isEmpty()
          && isChecked
          && serving.isPresent()
          && check.filter(MemberWait::hasBackups).isEmpty()) {
        awaited = findByCache(probe, serving.get(), allowed, plans, second);
      }
      // Clients that know the same endpoints would write to both.
      awaited = awaited.or(() -> findReplaced(probe, replaced));
      if (awaited.isEmpty() && isChecked && serving.isPresent() && wish.scope() == Scope.ALL) {
        awaited = findLeftOut(probe, serving.get(), check, clock);
      }
      if (awaited.isEmpty() && isChecked && serving.isPresent()) {
        awaited = findBySettings(probe, serving.get());
      }
      if (awaited.isEmpty() && serving.isPresent() && check.isPresent() && acrossGaps.isPresent()) {
        awaited =
            acrossGaps
                .get()
                .findContradiction(check.get(), serving.get().clusterId())
                .map(MemberWait::forTheBackups);
      }
      if (awaited.isPresent() || serving.isEmpty()) {
        return awaited.orElse(FOR_QUORUM);
      }
      return compareMembers(probe, serving.get().clusterId(), required, plans, clock.instant());
    }
  }

  private ClusterCheck check(Plans plans, OtherRepository second, Instant now) throws IOException {
    Listed lists = lists(plans);
    return new ClusterCheck(
        machine,
        network,
        plans,
        new BackupLineage(lists.own(), plans.all(), wish.history(), cached.saved(), second),
        lists.others(),
        now,
        waiter::warnSkipped);
  }

  private static boolean hasBackups(ClusterCheck check) {
    return !check.lineage().catalog().folders().isEmpty();
  }

  /// {@return what to wait for, judged by the backups in the repository}
  private Optional<Pending> findByBackups(
      ClusterCheck check, ClientProbe probe, Optional<ClientProbe.Responder> serving)
      throws IOException {
    if (!hasBackups(check)) {
      waiter.warn(
          Code.BACKUPS_NOT_FOUND,
          "%s has no backups of %s, so only what this machine remembers tells the right cluster from one that started empty; check repository and cluster.name"
              .formatted(check.plans().repository().store().location(), machine.cluster().name()));
    }
    if (serving.isEmpty()) {
      return check.findRenamed().map(MemberWait::awaited);
    }
    Optional<String> former =
        hasBackups(check) || serving.get().status().getHeader().getRevision() > 1
            ? Optional.empty()
            : check.names().findFormer(machine, check.lineage().catalog(), waiter::warnSkipped);
    if (former.isPresent()) {
      return Optional.of(
          forTheBackups(
              new Finding(
                  Code.WRONG_SETTING,
                  "the running cluster has never taken a write, but %s was backed up at its addresses"
                      .formatted(Bytes.ofUtf8(former.get())),
                  "correct cluster.name")));
    }
    return switch (check.check(probe, serving.get())) {
      case ClusterCheck.Unknown _ -> Optional.of(FOR_QUORUM);
      case ClusterCheck.Counts(Optional<Finding> doubt) -> {
        doubt.ifPresent(found -> waiter.warn(found.code(), found.message()));
        yield Optional.empty();
      }
      case ClusterCheck.Objection objection -> {
        if (toWrongCluster.isPresent()
            && objection.kind() == ClusterCheck.Kind.NOT_SAVED
            && check.refutes(serving.get())) {
          toWrongCluster.get().to(serving.get().clusterId(), objection.finding());
        }
        if (toWrongCluster.isPresent() && objection.kind() == ClusterCheck.Kind.OUTVOTED) {
          toWrongCluster
              .get()
              .to(
                  serving.get().clusterId(),
                  objection.finding().withHint(OtherClusters.FOR_THOSE_WRITES));
        }
        yield Optional.of(awaited(objection));
      }
    };
  }

  /// {@return what to wait for without backups, judged by what this machine has cached}
  private Optional<Pending> findByCache(
      ClientProbe probe,
      ClientProbe.Responder serving,
      LongPredicate allowed,
      Optional<Plans> plans,
      OtherRepository second)
      throws IOException {
    Optional<String> objection = findWithoutBackups(serving, plans, second);
    if (objection.isPresent()) {
      return Optional.of(
          forTheBackups(
              new Finding(
                  Code.CLUSTER_CONTRADICTS_BACKUPS,
                  "cluster %s at %s is at revision %d, but %s"
                      .formatted(
                          new ClusterId(serving.clusterId()),
                          serving.endpoint(),
                          serving.status().getHeader().getRevision(),
                          objection.get()),
                  "stop it, and check the store, repository and cluster.name")));
    }
    serving.connection().unchecked().forEach(waiter::warnSkipped);
    Optional<BackupLineage.Result> there =
        plans.isEmpty() && wish.history().isEmpty()
            ? OtherRepositoryCheck.alone(second, cached.replaced()).of(serving)
            : Optional.empty();
    if (there.orElse(null) instanceof BackupLineage.Result.Breaks(Finding finding)) {
      return Optional.of(forTheBackups(finding));
    }
    for (ClientProbe.Responder rival : probe.others(serving.clusterId(), endpoints()).toList()) {
      if (allowed.test(rival.clusterId()) && findWithoutBackups(rival, plans, second).isEmpty()) {
        return Optional.of(
            forOne(
                new Finding(
                    Code.TWO_CLUSTERS, ClientProbe.describeOther(rival), ClientProbe.STOP_ONE)));
      }
    }
    return new LaterCluster(cached.replaced(), List.of())
        .findAmong(
            probe
                .peers(waiter::warnSkipped)
                .beyond(
                    serving.status().getHeader().getRevision(), id -> id != serving.clusterId()),
            probe)
        .map(MemberWait::forOne)
        .or(() -> there.map(_ -> FOR_QUORUM));
  }

  /// {@return what to wait for if members run, or have writes, outside the serving cluster}
  private Optional<Pending> findLeftOut(
      ClientProbe probe,
      ClientProbe.Responder serving,
      Optional<ClusterCheck> check,
      InstantSource clock)
      throws IOException {
    if (check.isPresent()) {
      Catalog catalog = check.get().lineage().catalog();
      Plans plans = check.get().plans();
      Instant now = check.get().now();
      Optional<Finding> lone =
          plans.findOpen(now).isEmpty()
              ? LoneVoter.find(
                  serving.clusterId(), serving.voters(), plans.all(), catalog, waiter::warnSkipped)
              : Optional.empty();
      if (lone.isPresent()) {
        return Optional.of(forTheBackups(lone.get()));
      }
      Optional<ReplacedBackups> apart =
          check
              .get()
              .lineage()
              .other()
              .findRunning(catalog, plans.all(), head -> BackupReads.isFresh(head, now));
      if (apart.isPresent()) {
        return Optional.of(
            new Pending(
                Code.REPLACED_CLUSTER_RUNNING,
                Advice.of(
                        "for the new cluster alone; %s. This ends two runs after you "
                            .formatted(apart.get().text()))
                    .and(apart.get().hint())));
      }
    }
    return isForcedOut(serving, clock.instant()) && probe.findSplit(serving.clusterId()).isEmpty()
        ? Optional.of(
            new Pending(
                Code.DATA_DIR_OUTDATED,
                Advice.of(
                        "for %s, which the cluster no longer lists, as after --force-new-cluster; %s may have writes that it lacks. Compare them, and bring it in: "
                            .formatted(machine.name(), machine.place().dataDir()))
                    .run("fireweed node join")))
        : Optional.empty();
  }

  /// {@return what to wait for if the member with this name runs elsewhere than configured}
  private Optional<Pending> findBySettings(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    List<Peer> voters = serving.voters();
    Optional<Peer> own =
        voters.stream().filter(voter -> voter.name().equals(machine.name())).findFirst();
    if (own.isEmpty() || probe.find(serving.clusterId(), own.get().id()).isEmpty()) {
      return Optional.empty();
    }
    if (!network.isLocal(own.get())) {
      return voters.stream()
          .filter(
              voter ->
                  network.isLocal(voter) && probe.find(serving.clusterId(), voter.id()).isEmpty())
          .findFirst()
          .map(
              here ->
                  new Pending(
                      Code.WRONG_SETTING,
                      Advice.of(
                          "for %s, whose address this machine has; correct member.name, which is %s"
                              .formatted(here.name(), machine.name()))));
    }
    long idle = idleRevision(serving.clusterId());
    if (idle == 0 || serving.findRevision().filter(revision -> revision < idle).isEmpty()) {
      return Optional.empty();
    }
    String found =
        "runs on another directory, while %s has later writes, up to revision %d"
            .formatted(machine.place().dataDir(), idle);
    if (toWrongCluster.isPresent()) {
      toWrongCluster
          .get()
          .to(
              serving.clusterId(),
              new Finding(
                  Code.WRONG_SETTING, machine.name() + " " + found, DirectoryCheck.NAME_THE_NEWER));
    }
    return Optional.of(
        new Pending(
            Code.WRONG_SETTING,
            Advice.of(
                "for %s on member.data-dir: it %s. Stop it, and %s"
                    .formatted(machine.name(), found, DirectoryCheck.NAME_THE_NEWER))));
  }

  /// {@return the revision of the data directory if it belongs to that cluster and is unused, or
  /// else 0}
  private long idleRevision(long cluster) {
    try {
      return MemberCheck.isOpen(machine.place().dataDir())
              && !directories.isInUse()
              && directories.findIdentity().filter(own -> own.clusterId() == cluster).isPresent()
          ? directories.findRoster().map(Roster::revision).orElse(0L)
          : 0;
    } catch (IOException failure) {
      warnUnlessDenied(failure);
      return 0;
    }
  }

  private HashAgreement.Result compareMembers(
      ClientProbe probe,
      long cluster,
      HashAgreement.RequiredVoters required,
      Optional<Plans> plans,
      Instant now)
      throws IOException {
    if (wish.scope() == Scope.THIS_VOTER_OR_LEARNER && isLearner(probe, cluster)) {
      return checkLearner(probe, cluster);
    }
    HashAgreement.Result result =
        wish.scope() == Scope.ALL
            ? HashAgreement.checkForClients(probe, id -> id == cluster, required, endpoints())
            : HashAgreement.check(probe, id -> id == cluster, required);
    if (result instanceof HashAgreement.Result.Agreed(HashAgreement agreed)) {
      LoneVoter.findDoubt(probe, cluster, endpoints())
          .ifPresent(doubt -> waiter.warn(Code.FORCED_MEMBER, doubt));
      warnOfDirectory(probe, agreed);
      if (wish.scope() == Scope.ALL) {
        plans.ifPresent(all -> warnOfLosses(all, probe, cluster, now));
      } else {
        warnOfOther(probe, cluster, machine, waiter);
      }
    }
    if (result instanceof Pending(Code code, Advice what) && isLearner(probe, cluster)) {
      return new Pending(
          code,
          what.and("; this member is a learner. Unless its join still runs: ")
              .run("fireweed node join"));
    }
    return result;
  }

  /// A learner answers no linearizable read and no HashKV, so only its revision is compared.
  private HashAgreement.Result checkLearner(ClientProbe probe, long cluster) throws IOException {
    Optional<Long> wanted =
        probe
            .findServing(id -> id == cluster)
            .map(serving -> serving.status().getHeader().getRevision());
    // It is asked again, so that its answer is later than the cluster's.
    Optional<Long> reached =
        findLearner(probe, cluster)
            .flatMap(learner -> probe.find(cluster, learner.getID()))
            .flatMap(
                learner ->
                    ClientProbe.tryCall(
                        () -> learner.ask(Rpc.STATUS, StatusRequest.getDefaultInstance())))
            .filter(status -> status.getLeader() != 0)
            .map(status -> status.getHeader().getRevision());
    if (wanted.isEmpty() || reached.isEmpty() || reached.get() < wanted.get()) {
      return new Pending(
          Code.MEMBER_NOT_READY,
          Advice.of("for the learner " + machine.name() + " to catch up and answer"));
    }
    HashAgreement.Result result = HashAgreement.check(probe, id -> id == cluster, _ -> List.of());
    if (result instanceof HashAgreement.Result.Agreed) {
      warnOfOther(probe, cluster, machine, waiter);
      waiter.say(
          Advice.of("note: this member is a learner, and has caught up. If it is meant to vote: ")
              .run("fireweed node join"));
    }
    return result;
  }

  private boolean isLearner(ClientProbe probe, long cluster) {
    return findLearner(probe, cluster).isPresent();
  }

  private Optional<Member> findLearner(ClientProbe probe, long cluster) {
    return probe.findServing(id -> id == cluster).stream()
        .flatMap(serving -> serving.members().stream())
        .filter(member -> member.getIsLearner() && member.getName().equals(machine.name()))
        .findFirst();
  }

  /// Whoever lets the clients in may not have seen how the recovery ended.
  private void warnOfLosses(Plans plans, ClientProbe probe, long cluster, Instant now) {
    try {
      Optional<Plan> recent =
          plans
              .findMaker(cluster)
              .filter(
                  plan ->
                      Duration.between(plan.definition().time(), now)
                              .abs()
                              .compareTo(GracePeriods.SETTLED)
                          < 0);
      for (String name : recent.map(plan -> plan.having(Step.IN)).orElse(List.of())) {
        recent.orElseThrow().find(Step.IN, name).stream()
            .flatMap(step -> step.all("loss").stream())
            .forEach(
                loss ->
                    waiter.warn(
                        Code.WRITES_MISSING,
                        Advice.of("left out of this cluster: ").and(StoredAdvice.read(loss))));
      }
      if (recent.filter(plan -> plan.definition().at().isEmpty()).isPresent()) {
        warnOfOldMembers(recent.get(), probe);
      }
    } catch (Fault | IOException unread) {
      waiter.warnSkipped(
          "cannot read which writes the recovery has left out: " + FailureText.of(unread));
    }
  }

  private void warnOfOldMembers(Plan plan, ClientProbe probe) throws IOException {
    Optional<Long> point = plan.findRecoveryPoint().map(fixed -> fixed.candidate().revision());
    if (point.isEmpty()) {
      return;
    }
    for (PeerProbe.MemberRevision old :
        probe
            .peers(waiter::warnSkipped)
            .with(Peer.peerUrls(plan.definition().oldVoters()))
            .beyond(point.get(), plan.definition().oldClusters()::contains)) {
      waiter.warn(
          Code.WRITES_MISSING,
          Advice.of(
                  "left out of this cluster: an old member still answers at %s, at revision %d, and the point was %d. On its machine, this tells how to get those writes: "
                      .formatted(old.endpoint(), old.revision(), point.get()))
              .runAnywhere("fireweed node join"));
    }
  }

  private List<Endpoint> endpoints() {
    return machine.cluster().client().endpoints();
  }

  /// {@return why a cluster without backups may be the wrong one}
  ///
  /// Only a repository that answers can show that the cluster is new. Without a repository or a
  /// cached backup, this objects only to a cluster that seems to have started empty.
  private Optional<String> findWithoutBackups(
      ClientProbe.Responder serving, Optional<Plans> plans, OtherRepository second)
      throws IOException {
    Optional<String> known = cached.findObjection(serving);
    long revision = serving.findRevision().orElse(0L);
    if (known.isPresent()
        || cached.saved().isPresent()
        || RestoreGraph.isBumpBetween(1, revision)
        || (plans.isPresent()
            ? plans.get().repository().store().exists(Repository.MARK)
            : second.revision() > 0)) {
      return known;
    }
    String blind = "no repository answers that could vouch for it, and it has ";
    if (revision <= 1) {
      return Optional.of(blind + "never taken a write");
    }
    return Optional.of(blind + "fewer members than cluster.endpoints")
        .filter(
            _ ->
                serving.members().size() == 1 && machine.cluster().client().endpoints().size() > 1);
  }

  static void warnOfOther(ClientProbe probe, long cluster, Machine machine, Waiter waiter) {
    probe
        .findOther(cluster, machine.cluster().client().endpoints())
        .ifPresent(other -> waiter.warn(Code.TWO_CLUSTERS, other + ". " + ClientProbe.STOP_ONE));
  }

  /// Warns of a wrong `member.data-dir`, which is harmless now but would break the next recovery.
  private void warnOfDirectory(ClientProbe probe, HashAgreement agreed) {
    Optional<Peer> own =
        probe.responders().stream()
            .filter(responder -> responder.clusterId() == agreed.cluster().value())
            .limit(1)
            .flatMap(responder -> responder.voters().stream())
            .filter(voter -> voter.name().equals(machine.name()) && network.isLocal(voter))
            .findFirst();
    try {
      if (own.isPresent()
          && agreed.names().contains(machine.name())
          && MemberCheck.isOpen(machine.place().dataDir())) {
        new DirectoryCheck(directories, List::of)
            .findFlaw(own.get())
            .ifPresent(
                flaw ->
                    waiter.warn(
                        flaw.code(), Advice.of(flaw.message() + "; see: ").run("fireweed doctor")));
      }
    } catch (IOException failure) {
      warnUnlessDenied(failure);
    }
  }

  /// A client's unit normally runs as a user who may not read the data directory.
  private void warnUnlessDenied(IOException failure) {
    if (!(failure instanceof AccessDeniedException || failure instanceof NoSuchFileException)) {
      waiter.warnSkipped("member.data-dir was not checked: " + FailureText.of(failure));
    }
  }

  private boolean isForcedOut(ClientProbe.Responder serving, Instant now) throws IOException {
    MemberDir place = machine.place();
    if (serving.members().stream()
            .anyMatch(member -> List.of("", machine.name()).contains(member.getName()))
        || !Files.isReadable(place.walDir())) {
      return false;
    }
    return directories
            .findIdentity()
            .filter(own -> own.clusterId() == serving.clusterId())
            .isPresent()
        && directories.isRecent(place, now)
        && LeftoverDirectory.mayBeForced(directories, place, serving.voters());
  }

  private static Pending awaited(ClusterCheck.Objection objection) {
    return objection.kind() == ClusterCheck.Kind.NOT_SAVED
        ? forTheBackups(objection.finding())
        : forOne(objection.finding());
  }

  private static Pending forTheBackups(Finding finding) {
    return new Pending(
        finding.code(),
        Advice.of(
                "for the cluster of the backups: %s. To use the running cluster, and give up what it lacks, add --accept-other-history. Otherwise, "
                    .formatted(finding.message()))
            .and(finding.hint()));
  }

  private static Pending forOne(Finding finding) {
    Advice hint = finding.hint();
    return new Pending(
        finding.code(),
        Advice.of(
                "for one cluster: "
                    + finding.message()
                    + (Character.isUpperCase(hint.text().charAt(0)) ? ". " : "; "))
            .and(hint));
  }

  private Listed lists(Plans plans) throws IOException {
    if (listed
        .filter(last -> waiter.elapsed().minus(last.at()).compareTo(LIST_LIFE) < 0)
        .isEmpty()) {
      listed =
          Optional.of(
              new Listed(
                  waiter.elapsed(),
                  Catalog.readRecent(plans.repository(), machine.cluster().name() + "/"),
                  new OtherClusterNames(() -> Catalog.readRecent(plans.repository(), ""))));
    }
    return listed.orElseThrow();
  }

  /// The user of a client's unit may not look into the data directory.
  private Optional<RecoveryMark> findMark() throws IOException {
    try {
      return directories.findMark();
    } catch (AccessDeniedException closed) {
      return Optional.empty();
    }
  }

  private HashAgreement.RequiredVoters requiredVoters(Optional<Plans> plans, Optional<Plan> open)
      throws IOException {
    Optional<RecoveryMark> mark = findMark();
    Optional<Plan> plan =
        open.or(
            () ->
                plans.stream()
                    .flatMap(all -> all.all().stream())
                    .filter(one -> mark.map(RecoveryMark::plan).equals(Optional.of(one.id())))
                    .findFirst());
    List<String> expected =
        plan.map(Plan::expected).or(() -> mark.map(RecoveryMark::awaited)).orElse(List.of());
    List<String> leftOut = plan.map(one -> one.having(Step.WITHOUT)).orElse(List.of());
    return listed ->
        wish.scope() != Scope.ALL
            ? List.of(machine.name())
            : Stream.concat(
                    expected.stream(),
                    listed.stream()
                        .filter(member -> !member.getIsLearner())
                        .map(HashAgreement::nameOf)
                        .filter(name -> !leftOut.contains(name)))
                .toList();
  }

  private static Optional<Pending> findReplaced(ClientProbe probe, Map<Long, Plan> replaced) {
    return probe
        .findServing(replaced::containsKey)
        .map(responder -> replaced.get(responder.clusterId()))
        .map(
            plan ->
                new Pending(
                    Code.REPLACED_CLUSTER_RUNNING,
                    Advice.of(
                            "for the new cluster alone; the cluster that plan "
                                + plan.id()
                                + " has replaced answers, and does not count: stop it; or, ")
                        .and(plan.howToAbandon())));
  }
}
