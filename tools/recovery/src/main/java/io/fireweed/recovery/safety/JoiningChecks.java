package io.fireweed.recovery.safety;

import io.fireweed.api.rpc.Member;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.ClusterCheck;
import io.fireweed.recovery.check.ClusterToJoin;
import io.fireweed.recovery.check.FormerMember;
import io.fireweed.recovery.check.LeftOutWrites;
import io.fireweed.recovery.check.MovedCertificates;
import io.fireweed.recovery.check.OpenPlanCheck;
import io.fireweed.recovery.check.OtherClusterWarning;
import io.fireweed.recovery.check.OwnMemberCheck;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.disks.JoinCheck;
import io.fireweed.recovery.fence.ForcedStart;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The checks of `fireweed node join` where no plan is open, in their order. They come after
/// [OpeningChecks#atTheStart].
///
/// The lists from [#ifTheDirectoryHasAMember] to [#beforeRemovingTheFormerMember] also run within a
/// plan, on every machine that does not build a first member in this call.
public record JoiningChecks(CommandContext context) {
  private static final CheckRunner CHECKS = CheckRunner.STRICT;

  public void atTheStart() throws IOException {
    if (isOfTheBackups()) {
      CHECKS.run(
          "a plan under another cluster.name", new ClusterToJoin(context)::requireNotRenamed);
    }
  }

  /// {@return a serving member of the cluster that is to be joined}
  public Optional<ClientProbe.Responder> afterProbing(ClientProbe probe) throws IOException {
    return CHECKS.ask(
        "a replaced cluster that serves alone",
        () -> new ClusterToJoin(context).findServing(probe));
  }

  public void ifNoClusterServes() throws IOException {
    CHECKS.run("a cluster that had no other member", new ClusterToJoin(context)::requireOthers);
  }

  /// Refuses a cluster that lacks writes of the backups or of this disk.
  ///
  /// @return false if the cluster has stopped answering
  public boolean ifAClusterServes(ClientProbe.Responder serving, ClientProbe probe)
      throws IOException {
    Optional<ClusterCheck.Objection> objection = Optional.empty();
    if (isOfTheBackups()) {
      CHECKS.run("an unreadable spool", context.files()::requireReadableSpools);
      switch (CHECKS.ask(
          "a cluster that fails the cluster check",
          () -> ClusterCheck.of(context).check(probe, serving))) {
        case ClusterCheck.Counts(Optional<Finding> doubt) ->
            doubt.ifPresent(found -> context.waiter().warn(found.code(), found.message()));
        case ClusterCheck.Unknown _ -> {
          return false;
        }
        case ClusterCheck.Objection found -> objection = Optional.of(found);
      }
    } else {
      objection =
          CHECKS.ask(
              "a split cluster",
              () -> ClusterCheck.of(context).findSplit(probe, serving.clusterId()));
    }
    if (objection.filter(found -> !found.kind().isLeftBehind()).isPresent()) {
      throw ClusterToJoin.refusal(objection.orElseThrow());
    }
    // An objection about a member that was left behind waits until this disk has been checked. That
    // member may be this machine's, and then the check of the disk gives the better message.
    CHECKS.run("writes that only this machine has", new JoinCheck(context, serving)::require);
    if (objection.isPresent() && context.options().directory() != NodeOptions.Directory.IGNORE) {
      throw ClusterToJoin.refusal(objection.get());
    }
    CHECKS.run(
        "another cluster at the endpoints",
        () ->
            new OtherClusterWarning(context.machine(), context.waiter())
                .warn(probe, serving.clusterId()));
    return true;
  }

  /// @param own the name and peer URLs under which this machine will join
  public void afterFindingThePeerUrls(Peer own, List<Peer> members) throws IOException {
    IdentityCheck identity = new IdentityCheck(context);
    CHECKS.run("another machine's name", () -> identity.requireOwn(own, members));
    CHECKS.run("wrong directories", () -> identity.requireDirectories(own));
    CHECKS.run(
        "certificates that lack the member's new address",
        () -> new MovedCertificates(context).requireCertificatesFor(own));
  }

  /// {@return the id of the member in the data directory, if that member may start}
  public Optional<Long> beforeChoosingTheMember(long cluster, List<Member> listed)
      throws IOException {
    String name = context.machine().name();
    OwnMemberCheck member = new OwnMemberCheck(context);
    List<Long> others =
        listed.stream()
            .filter(one -> !List.of("", name).contains(one.getName()))
            .map(Member::getID)
            .toList();
    Optional<Long> own =
        CHECKS.ask("a copy of another member's directory", () -> member.findOwnId(cluster, others));
    boolean isBlank =
        own.isPresent()
            && CHECKS.ask(
                "a start on a blank disk under the old id",
                () -> member.hasLostItsLog(own.get(), listed));
    if (isBlank) {
      context.waiter().say(name + " has started on a blank disk under its old id, and is replaced");
    }
    CHECKS.run("a running member of another cluster", () -> member.requireNoForeignMember(cluster));
    return isBlank ? Optional.empty() : own;
  }

  public void ifANewMemberIsNeeded(long dbBytes) throws IOException {
    CHECKS.run(
        "too little room for the new member", () -> context.dbOperations().requireRoom(dbBytes));
  }

  /// {@return whether the member in the data directory may be kept}
  public boolean ifTheDirectoryHasAMember(FormerMember former, long own) throws IOException {
    return !CHECKS.ask("a different raft log", () -> former.isOfAnotherLog(own));
  }

  /// {@return the member that the cluster lists for this machine}
  public Optional<Member> afterListingTheMembers(FormerMember former, List<Member> listed)
      throws IOException {
    return CHECKS.ask("peer URLs of another member", () -> former.find(listed));
  }

  /// @param plan present within a plan. Otherwise [#ifAClusterServes] has checked the cluster.
  /// @param found the member that the cluster lists for this machine
  public void beforeStoppingTheMember(
      Optional<OpenPlanCheck> plan,
      FormerMember former,
      Optional<Member> found,
      List<Member> listed,
      ClientProbe probe,
      ClientProbe.Responder serving)
      throws IOException {
    if (plan.isPresent()) {
      CHECKS.run(
          "a new cluster that is split or lacks writes",
          () -> plan.get().requireJoinable(probe, serving));
    }
    if (found.isPresent()) {
      CHECKS.run(
          "a running member that must not be stopped",
          () -> former.requireSafeToStop(found.get(), listed, probe));
    }
  }

  public void beforeRemovingTheFormerMember(FormerMember former, Member found, ClientProbe probe)
      throws IOException {
    CHECKS.run("a former member that still runs", () -> former.requireNotRunning(found, probe));
  }

  /// Warns, and refuses nothing.
  ///
  /// @param missed the plan that has made the cluster without this machine
  public LeftOutWrites.Comparison beforeStartingTheMember(Optional<Plan> missed)
      throws IOException {
    if (missed.isEmpty()) {
      return List::of;
    }
    return CHECKS.ask(
        "writes that a missed recovery has left out",
        () -> new LeftOutWrites(context).compareLate(missed.get()));
  }

  /// @param listed the members that the cluster listed before the join
  public void afterStartingTheMember(HashAgreement agreement, long id, List<Member> listed)
      throws IOException {
    if (agreement.names().size() == 1
        && listed.stream()
            .anyMatch(member ->
                member.getID() != id
                    && !member.getIsLearner()
                    && !member.getName().equals(context.machine().name()))) {
      try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.BRIEFLY)) {
        CHECKS.run("a start as a cluster of one", () -> ForcedStart.requireNone(probe, agreement));
      }
    }
  }

  private boolean isOfTheBackups() {
    return context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS;
  }
}
