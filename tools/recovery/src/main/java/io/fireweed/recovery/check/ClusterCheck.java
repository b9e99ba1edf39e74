package io.fireweed.recovery.check;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.MemberNames;
import io.fireweed.backup.connect.LeaderlessMember;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.FirstFinding;
import io.fireweed.recovery.evidence.StandbyCheck;
import io.fireweed.recovery.evidence.UnsavedClusters;
import io.fireweed.recovery.fence.OtherClusters;
import io.fireweed.recovery.fence.Rivals;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.PeerProbe;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.restore.plan.BannedExtract;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RenamedPlan;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Decides whether a running cluster is the cluster that this machine should belong to. `node
/// start`, `wait`, `join`, `recover` and `doctor` all use this check, so that no command accepts or
/// recommends what another refuses.
///
/// If two sides of a split both serve under one cluster id, neither side is accepted. The other
/// side is also looked for wherever a backup has seen a member in the last 30 days. Serving members
/// are also refused if a backup saw them removed by a member that they still list, and that does
/// not answer.
///
/// The cluster is refused if a member that answers only at its peer port has a higher revision, and
/// belongs to one of these:
///
/// - a cluster that no backup or plan knows;
/// - another cluster from the same restore, or the cluster whose backups were restored;
/// - a cluster with the same id and another member list.
///
/// Servers whose TLS handshake fails block a restored cluster if they hold a majority of the old
/// addresses, and otherwise cause a warning.
///
/// @param unchecked gets a warning for each comparison that could not be made
public record ClusterCheck(
    Machine machine,
    Network network,
    Plans plans,
    BackupLineage lineage,
    OtherClusterNames names,
    Instant now,
    Consumer<String> unchecked) {
  public sealed interface Result {}

  /// The running cluster is accepted, because no evidence speaks against it.
  ///
  /// @param doubt a warning about what could not be proven
  public record Counts(Optional<Finding> doubt) implements Result {}

  /// The cluster could not be judged, because its member stopped answering during the check.
  public record Unknown() implements Result {}

  public record Objection(Kind kind, Finding finding) implements Result {
    Objection(Kind kind, Code code, String message, Advice hint) {
      this(kind, new Finding(code, message, hint));
    }
  }

  public enum Kind {
    /// The running cluster is not the cluster that the backups and recovery plans describe.
    NOT_SAVED,
    /// A second cluster is running, and has an equally good claim to be the real cluster.
    RIVAL,
    /// Members outside the running cluster may have later writes than the cluster. This kind of
    /// objection is looked for last.
    LEFT_BEHIND,
    /// A member without a quorum answers, and is known to have writes that the running cluster
    /// lacks.
    OUTVOTED;

    public boolean isLeftBehind() {
      return this == LEFT_BEHIND || this == OUTVOTED;
    }
  }

  public Result check(ClientProbe probe, ClientProbe.Responder serving) throws IOException {
    long cluster = serving.clusterId();
    Optional<Objection> objection =
        FirstFinding.among(() -> findSplit(probe, cluster), () -> findReplacedByPlan(serving));
    if (objection.isPresent()) {
      return objection.get();
    }
    return switch (lineage.of(serving)) {
      case BackupLineage.Result.Unknown _ -> new Unknown();
      case BackupLineage.Result.Breaks(Finding finding) -> new Objection(Kind.NOT_SAVED, finding);
      case BackupLineage.Result.Continues(Optional<Finding> doubt) -> {
        serving.connection().unchecked().forEach(unchecked);
        lineage.damagedReports(cluster).forEach(unchecked);
        Optional<Objection> beyond =
            FirstFinding.among(
                () -> findSavedElsewhere(serving), () -> findOtherClusterOrMember(probe, serving));
        yield beyond.isPresent() ? beyond.get() : checkForUnsavedCluster(serving, doubt);
      }
    };
  }

  private Optional<Objection> findOtherClusterOrMember(
      ClientProbe probe, ClientProbe.Responder serving) throws IOException {
    if (lineage.catalog().folders().isEmpty() && lineage.allHeads().isEmpty()) {
      return Optional.empty();
    }
    long cluster = serving.clusterId();
    long revision = serving.status().getHeader().getRevision();
    return FirstFinding.among(
        () -> findSecondMatch(probe, cluster),
        () -> others().findBesideRestore(probe, serving).map(ClusterCheck::leftBehind),
        () -> others().findLater(probe, cluster, revision).map(ClusterCheck::leftBehind),
        () -> findLeftBehind(probe, serving));
  }

  /// Returns whether a running cluster lacks backed-up writes for certain, so that waiting longer
  /// cannot get the cluster accepted.
  public boolean refutes(ClientProbe.Responder serving) throws IOException {
    return lineage.refutes(serving) || findSavedElsewhere(serving).isPresent();
  }

  private Optional<Objection> findSavedElsewhere(ClientProbe.Responder serving) throws IOException {
    if (lineage.history().isPresent()) {
      return Optional.empty();
    }
    return FirstFinding.among(
            () -> new StandbyCheck(machine, lineage, unchecked).findLack(serving),
            () -> names.findLack(serving, lineage.catalog(), unchecked))
        .map(found -> new Objection(Kind.NOT_SAVED, found));
  }

  /// Objects if a restored cluster without backups runs beside the serving cluster. If the serving
  /// cluster was backed up or recovered after that restore, there is only a warning.
  private Result checkForUnsavedCluster(ClientProbe.Responder serving, Optional<Finding> doubt)
      throws IOException {
    long cluster = serving.clusterId();
    Optional<UnsavedClusters.Found> found =
        new UnsavedClusters(network, lineage)
            .findBeside(cluster, serving.voters(), Set.of(Network.Port.OPEN));
    if (found.isEmpty()) {
      return new Counts(doubt);
    }
    String also = "there is also " + found.get().told();
    if (!isRehearsal(found.get(), cluster)) {
      return leftBehind(Rivals.secondCluster(also));
    }
    String earlier = doubt.map(one -> one.message() + ". And ").orElse("");
    return new Counts(
        Optional.of(
            new Finding(
                Code.TWO_CLUSTERS,
                earlier + also + "; unless that is a rehearsal, stop one of the two",
                "")));
  }

  /// A restored cluster counts as a rehearsal if the serving cluster was backed up or recovered
  /// after that restore.
  private boolean isRehearsal(UnsavedClusters.Found restored, long serving) throws IOException {
    Optional<Plan> maker = plans.findMaker(serving);
    if (maker.isPresent() && maker.get().definition().time().isAfter(restored.made())) {
      return true;
    }
    return lineage.allHeads().stream()
        .anyMatch(head -> head.clusterId() == serving && head.reached().isAfter(restored.made()));
  }

  /// Objects if the members of one cluster id have split into sides that disagree.
  /// `--accept-other-history` does not overrule this objection.
  public Optional<Objection> findSplit(ClientProbe probe, long cluster) throws IOException {
    Optional<String> split = probe.findSplit(cluster);
    if (split.isEmpty()) {
      split = former().findWider(probe, cluster, wider -> wider.findSplit(cluster));
    }
    return split.map(found ->
        new Objection(Kind.RIVAL, Code.CLUSTER_SPLIT, found, Advice.of(ClientProbe.AFTER_SPLIT)));
  }

  /// Objects if a recovery plan for the same cluster exists under another `cluster.name`.
  public Optional<Objection> findRenamed() throws IOException {
    return RenamedPlan.find(plans, lineage.catalog(), Optional.empty(), now)
        .map(renamed ->
            new Objection(
                Kind.NOT_SAVED,
                Code.NEWER_WRITES_ELSEWHERE,
                renamed.told(),
                Advice.of(renamed.advice() + ". If that was for a clone, first: ")
                    .run("fireweed backup")));
  }

  private static Objection leftBehind(Finding found) {
    return new Objection(Kind.LEFT_BEHIND, found);
  }

  private Optional<Objection> findReplacedByPlan(ClientProbe.Responder serving) throws IOException {
    Plan replacing = plans.replaced().get(serving.clusterId());
    if (replacing == null) {
      return findRenamed();
    }
    String message =
        "plan %s has replaced cluster %s, which still runs at %s"
            .formatted(replacing.id(), new ClusterId(serving.clusterId()), serving.endpoint());
    long revision = serving.status().getHeader().getRevision();
    Finding finding =
        BannedExtract.explains(lineage.catalog(), replacing, serving.clusterId(), revision)
            ? new Finding(Code.CLUSTER_TOKEN_REUSED, message, BackupHints.NEW_TOKEN)
            : new Finding(Code.REPLACED_CLUSTER_RUNNING, message, insteadOfReplaced(replacing));
    return Optional.of(new Objection(Kind.NOT_SAVED, finding));
  }

  public static Advice insteadOfReplaced(Plan replacing) {
    return Advice.of(
            "stop its members, and start the new ones, or if those are lost, run on each machine: ")
        .runAnywhere("fireweed node recover")
        .and(". Or, ")
        .and(replacing.howToAbandon());
  }

  /// {@return an objection if a member with the same cluster id may have writes that the quorum
  /// lacks}
  Optional<Objection> findLeftBehind(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    return FirstFinding.among(
        () -> findLeaderless(probe, serving),
        () ->
            former().findWider(probe, serving.clusterId(), wider -> findLeaderless(wider, serving)),
        () -> findAtPeerPort(probe, serving),
        () -> findDivergedMember(probe, serving));
  }

  /// {@return an objection if a second running cluster matches the backups too}
  private Optional<Objection> findSecondMatch(ClientProbe probe, long cluster) throws IOException {
    for (ClientProbe.Responder responder :
        probe.others(cluster, machine.cluster().client().endpoints()).toList()) {
      if (!plans.replaced().containsKey(responder.clusterId())
          && lineage.of(responder) instanceof BackupLineage.Result.Continues) {
        return Optional.of(
            new Objection(
                Kind.RIVAL,
                Code.TWO_CLUSTERS,
                ClientProbe.describeOther(responder) + ", and fits the backups as well",
                Advice.of(ClientProbe.STOP_ONE)));
      }
    }
    return Optional.empty();
  }

  private Optional<Objection> findLeaderless(ClientProbe probe, ClientProbe.Responder serving) {
    return probe.responders().stream()
        .filter(responder -> responder.clusterId() == serving.clusterId())
        .filter(
            responder -> responder.status().getLeader() == 0 || responder.status().getIsLearner())
        .map(responder ->
            new LeaderlessMember(responder.endpoint(), responder.status(), responder::ask))
        .flatMap(member ->
            member.findLackOf(serving::ask, MemberNames.of(serving.members()), unchecked).stream())
        .findFirst()
        .map(ClusterCheck::outvoted);
  }

  /// Looks for later writes on members that answer only at their peer port. A member with the same
  /// member list as the serving cluster is ignored, because it will soon follow the leader.
  private Optional<Objection> findAtPeerPort(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    Set<Long> listed = serving.members().stream().map(Member::getID).collect(Collectors.toSet());
    List<PeerProbe.MemberRevision> ahead =
        probe
            .peers(unchecked)
            .with(former().peerUrls(cluster -> cluster == serving.clusterId()))
            .peerOnlyBeyond(
                serving.status().getHeader().getRevision(),
                cluster ->
                    cluster.id().value() == serving.clusterId()
                        && !hasIds(cluster.members(), listed));
    for (PeerProbe.MemberRevision member : ahead) {
      Optional<Long> current = serving.findRevision();
      if (current.isPresent() && current.get() < member.revision()) {
        return Optional.of(
            outvoted(
                "a member at %s has no quorum, and has writes up to revision %d that the serving members lack, as after --force-new-cluster"
                    .formatted(member.endpoint(), member.revision())));
      }
    }
    return Optional.empty();
  }

  private static boolean hasIds(List<MemberRow> members, Set<Long> ids) {
    return members.stream().map(row -> row.id().value()).collect(Collectors.toSet()).equals(ids);
  }

  private static Objection outvoted(String found) {
    return new Objection(
        Kind.OUTVOTED,
        Code.CLUSTER_SPLIT,
        found,
        Advice.of(
                "stop that member, and keep its data directory. On its machine, this then tells how to get those writes: ")
            .runAnywhere("fireweed node join"));
  }

  /// {@return an objection if a listed member does not respond, and a backup saw it diverge}
  ///
  /// A member started with `--force-new-cluster` removes the other members without their knowledge,
  /// so they can still form a quorum of their own.
  private Optional<Objection> findDivergedMember(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    List<Member> listed = serving.members();
    Set<Long> ids = listed.stream().map(Member::getID).collect(Collectors.toSet());
    List<Head> heads = lineage.heads(serving.clusterId());
    for (Member member : listed) {
      long id = member.getID();
      if (probe.find(serving.clusterId(), id).isPresent()) {
        continue;
      }
      if (heads.stream().anyMatch(head -> head.members().wentOnWithout(ids).contains(id))) {
        return diverged(
            member,
            " had removed the serving members, as by --force-new-cluster; it does not answer, and may have writes that they lack",
            "for those writes, stop these members, start that one, and then on their machines: ");
      }
      if (heads.stream().anyMatch(head -> head.isSplit() && head.apart().contains(id))) {
        return diverged(
            member,
            " does not answer, and a backup has seen it with other writes than these members have",
            "on its machine, this tells how to get those writes: ");
      }
    }
    return Optional.empty();
  }

  private static Optional<Objection> diverged(Member member, String afterName, String beforeJoin) {
    return Optional.of(
        new Objection(
            Kind.LEFT_BEHIND,
            Code.CLUSTER_SPLIT,
            HashAgreement.nameOf(member) + afterName,
            Advice.of(beforeJoin)
                .runAnywhere("fireweed node join")
                .and(". To go on, and lose them: ")
                .run("etcdctl member remove " + Long.toHexString(member.getID()))));
  }

  FormerAddresses former() throws IOException {
    return others().former();
  }

  OtherClusters others() {
    return new OtherClusters(network, machine.cluster().client(), lineage, now, unchecked);
  }

  public static ClusterCheck of(CommandContext context) {
    return new ClusterCheck(
        context.machine(),
        context.network(),
        context.plans(),
        BackupLineage.of(context),
        new OtherClusterNames(context.backups()::allClusters),
        context.now(),
        context.waiter()::warnSkipped);
  }
}
