package io.fireweed.recovery.fence;

import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.context.OperatorDecisions;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.settings.IdentityCheck;
import io.fireweed.recovery.settings.RemovedAddresses;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds members that the old cluster may have gained since its last backup.
///
/// An **unknown address** is one that some machine has recorded, but that belongs to no member of
/// the plan. If it is silent, it may be a quorum by itself. It becomes known when a member that is
/// not behind the backups lists it.
///
/// If a member or disk that is not behind the backups knows an additional voter, or a voter at
/// another address, its machine writes the step `voters`. The plan uses the list of the member that
/// is furthest ahead, also for the new cluster unless the operator gave `--members`. Every machine
/// needs a release that knows this step.
public final class PossibleMembers {

  private final CommandContext context;
  private final Set<KnownEndpoint> known = new LinkedHashSet<>();
  private final RemovedAddresses removed;
  private final Set<String> fenced;

  /// The client URLs of members that were added after the backups.
  private final Set<String> added = new HashSet<>();

  public PossibleMembers(CommandContext context, PlanDefinition definition) throws IOException {
    this.context = context;
    context
        .machine()
        .cluster()
        .client()
        .endpoints()
        .forEach(endpoint -> known.add(new KnownEndpoint(endpoint.toString(), Optional.empty())));
    List<Head> heads = BackupLineage.of(context).allHeads();
    this.removed = RemovedAddresses.of(heads);

    Instant newest =
        heads.stream().map(Head::reached).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    heads.stream()
        .filter(head -> head.reached().plus(GracePeriods.STALE_BACKUP).isAfter(newest))
        .forEach(head -> known.addAll(KnownEndpoint.all(head)));
    this.fenced = fenced(heads);
    learn(definition);
  }

  /// {@return the endpoints that only the backups of a replaced cluster know} An earlier plan has
  /// already waited for them, and its own cluster has been backed up since.
  private Set<String> fenced(List<Head> heads) throws IOException {
    Map<Long, Plan> replaced = context.plans().replaced();
    Set<String> old = new HashSet<>();
    Set<String> current = new HashSet<>();
    context.machine().cluster().client().endpoints().forEach(own -> current.add(own.toString()));
    for (Head head : heads) {
      Plan plan = replaced.get(head.clusterId());
      boolean isOld =
          plan != null
              && plan.findClusterId().filter(context.backups().catalog()::hasBackupsOf).isPresent();
      KnownEndpoint.all(head).forEach(one -> (isOld ? old : current).add(one.url()));
    }
    old.removeAll(current);
    return old;
  }

  /// Adds the members that were added after a plan's backups.
  public void learn(PlanDefinition definition) throws IOException {
    learn(new LaterMembers(context).urls(definition));
  }

  void learn(List<String> clientUrls) {
    added.addAll(clientUrls);
    clientUrls.forEach(url -> known.add(new KnownEndpoint(url, Optional.empty())));
  }

  /// A plan as it was opened and as it is now, with the addresses that machines have added to it.
  ///
  /// @param unheard new members that may have joined the old cluster already
  public record PlanView(
      PlanDefinition first, PlanDefinition definition, List<String> urls, List<Peer> unheard) {
    public PlanView(PlanDefinition first, PlanDefinition definition) {
      this(first, definition, List.of(), List.of());
    }

    public static PlanView of(Plan plan) throws IOException {
      return new PlanView(plan.first(), plan.definition(), plan.addresses(), unheard(plan));
    }

    /// {@return the new members that `--without` leaves out, and that have not reported} A single
    /// one is ignored unless another left-out member could form a quorum with it.
    private static List<Peer> unheard(Plan plan) throws IOException {
      PlanDefinition definition = plan.definition();
      List<Peer> leftOut =
          definition.unknown(definition.members()).stream()
              .filter(one -> plan.has(Step.WITHOUT, one.name()))
              .filter(one -> !plan.has(Step.REPORT, one.name()) && !plan.has(Step.LOST, one.name()))
              .toList();
      if (leftOut.size() != 1) {
        return leftOut;
      }
      Set<String> stopped = plan.stoppedBy(Step.REPORT, definition.oldVoters());
      boolean hasCompany =
          plan.having(Step.WITHOUT).stream()
              .map(PlanDefinition::memberOf)
              .anyMatch(name ->
                  !name.equals(leftOut.getFirst().name())
                      && !stopped.contains(name)
                      && !plan.isLost(name));
      return hasCompany ? leftOut : List.of();
    }

    List<Peer> peers() {
      return Stream.of(definition.oldVoters(), definition.members(), first.oldVoters())
          .flatMap(List::stream)
          .filter(peer -> !unheard.contains(peer))
          .distinct()
          .toList();
    }

    /// Returns whether the old cluster had a member of this name. The new members are not searched,
    /// because a name that only they have may have joined the old cluster at another address.
    boolean hadMember(String name) {
      return Stream.of(definition, first)
          .anyMatch(one -> one.findVoter(name).isPresent() || one.oldLearners().contains(name));
    }

    public boolean has(String name) {
      return definition.names().contains(name) || first.names().contains(name);
    }
  }

  /// {@return the answers at every address that is known}
  public ClientProbe probe(PlanView view) throws IOException {
    return context.probeClients(
        Stream.concat(
                Stream.concat(
                        view.definition().oldVoters().stream(), view.first().oldVoters().stream())
                    .flatMap(peer -> peer.clientUrls().stream()),
                unknownUrls(view).stream())
            .toList(),
        ClientProbe.Wait.FOR_ALL);
  }

  private List<String> unknownUrls(PlanView view) {
    List<Address> spokenFor =
        Address.all(
            Stream.concat(
                    view.first().learnerUrls().stream(),
                    known.stream()
                        .filter(one -> one.member().filter(view::hadMember).isPresent())
                        .map(KnownEndpoint::url))
                .toList());
    return Stream.concat(known.stream().map(KnownEndpoint::url), view.urls().stream())
        .distinct()
        .filter(url ->
            Address.find(url)
                .filter(address ->
                    !spokenFor.contains(address)
                        && view.peers().stream()
                            .noneMatch(peer -> context.network().isAddressOf(address, peer)))
                .isPresent())
        .toList();
  }

  /// The address of a removed member is still asked, but the recovery does not wait for it.
  private List<String> awaitedUrls(PlanView view) {
    return unknownUrls(view).stream()
        .filter(url ->
            !(removed.has(url) || fenced.contains(url))
                || added.contains(url)
                || view.urls().contains(url))
        .toList();
  }

  boolean hasUnknownAddresses(PlanView view) {
    return !unknownUrls(view).isEmpty();
  }

  /// {@return the unknown addresses that have not answered}
  public List<Address> silent(PlanView view, ClientProbe probe) {
    List<Address> heard = probe.heard();
    return Address.all(awaitedUrls(view)).stream()
        .filter(address -> !heard.contains(address))
        .distinct()
        .toList();
  }

  /// {@return whether this machine may have a member that the plan does not know yet}
  public boolean mayBeNew(PlanDefinition definition, List<Address> unknownAddresses)
      throws IOException {
    Optional<Peer> own = definition.findVoter(context.machine().name());
    return unknownAddresses.stream().anyMatch(context.network()::isLocal)
        && !(own.isPresent() && new IdentityCheck(context).isKnownAs(own.get()));
  }

  /// Adds to the plan the voters and addresses that this machine knows and the plan lacks.
  void recordIn(Plan plan, ClientProbe probe) throws IOException {
    Optional<Roster> roster = findRoster(PlanView.of(plan), probe);
    if (roster.isPresent()) {
      recordIn(plan, roster.get());
    }
    List<String> urls = awaitedUrls(PlanView.of(plan));
    if (!plan.addresses().containsAll(urls)) {
      Label _ =
          plan.write(Step.ADDRESSES, context.machine().name(), Plan.blank().withAll("url", urls));
    }
  }

  /// Updates the voters of a plan that was left open while its cluster kept running. Returns
  /// whether the plan has changed.
  public boolean recordSavedVoters(Plan plan, BackupView.Saved saved) throws IOException {
    PlanDefinition before = plan.definition();
    Optional<Head> later =
        context.backups().catalog().folders().stream()
            .filter(folder -> before.at().isEmpty() && folder.id().equals(saved.history()))
            .flatMap(folder -> folder.head().stream())
            .filter(head -> head.reached().isAfter(before.time()))
            .findFirst();
    if (later.isPresent()) {
      recordIn(
          plan,
          new Roster(
              later.get().clusterId(),
              saved.revision(),
              later.get().appliedIndex(),
              DiskDirectories.votersOf(saved.members())));
    }
    return !before.equals(plan.definition());
  }

  /// Amends the plan if a member list is newer than the plan's, and has additional voters.
  public void recordIn(Plan plan, Roster roster) throws IOException {
    if (addsVoters(plan.definition(), roster)
        && !plan.has(Step.POINT, "")
        && !plan.has(Step.VOTERS, context.machine().name())
        && plan.findRoster().filter(told -> Roster.ORDER.compare(told, roster) >= 0).isEmpty()) {
      context
          .waiter()
          .say(
              "the voters have changed since the last backup; the plan now counts "
                  + ListText.of(Peer.names(roster.voters())));
      Label _ = plan.write(Step.VOTERS, context.machine().name(), roster.label());
      context.refresh(plan);
    }
  }

  /// {@return the newest member list of a responder or of this disk, if it has voters that the plan
  /// lacks}
  public Optional<Roster> findRoster(PlanView view, ClientProbe probe) throws IOException {
    List<Roster> rosters = new ArrayList<>();
    for (ClientProbe.Responder responder : probe.responders()) {
      rosters.add(
          new Roster(
              responder.clusterId(),
              responder.status().getHeader().getRevision(),
              responder.status().getRaftAppliedIndex(),
              responder.members().stream()
                  .filter(member -> !member.getIsLearner() && !member.getName().isEmpty())
                  .map(ClientProbe::peerOf)
                  .toList()));
    }
    if (context.options().directory() != NodeOptions.Directory.IGNORE) {
      context
          .directories()
          .findRoster()
          .filter(roster -> isCorroborated(view, roster))
          .ifPresent(rosters::add);
    }
    List<Roster> current = new ArrayList<>();
    for (Roster roster : rosters) {
      if (isCurrent(view.definition(), roster)) {
        current.add(roster);
      }
    }
    return current.stream()
        .max(Roster.ORDER)
        .filter(roster -> !view.definition().unknown(roster.voters()).isEmpty());
  }

  /// A db may list members that are long gone, so each additional voter must also be known from
  /// another source.
  private boolean isCorroborated(PlanView view, Roster roster) {
    List<Address> unknownAddresses = Address.all(unknownUrls(view));
    OperatorDecisions decisions = context.options().decisions();
    return Set.copyOf(Peer.names(roster.voters())).size() == roster.voters().size()
        && view.definition().unknown(roster.voters()).stream()
            .allMatch(voter ->
                voter.name().equals(context.machine().name())
                    || view.definition()
                        .findMember(voter.name())
                        .filter(planned -> planned.peerUrls().equals(voter.peerUrls()))
                        .isPresent()
                    || decisions.lost().contains(voter.name())
                    || decisions.without().contains(voter.name())
                    || unknownAddresses.stream()
                        .anyMatch(address -> context.network().isAddressOf(address, voter)));
  }

  private boolean addsVoters(PlanDefinition definition, Roster roster) throws IOException {
    return !definition.unknown(roster.voters()).isEmpty() && isCurrent(definition, roster);
  }

  /// {@return whether a member list is from the cluster that is to be replaced, and is not older
  /// than its backups}
  private boolean isCurrent(PlanDefinition definition, Roster roster) throws IOException {
    return !roster.voters().isEmpty()
        && definition.oldClusters().contains(roster.cluster())
        && !context.plans().replaced().containsKey(roster.cluster())
        && !context.plans().knewBetter(definition, roster)
        && !wasNeverStarted(roster)
        && context.backups().catalog().folders().stream()
            .filter(folder -> folder.id().equals(definition.history()))
            .allMatch(folder ->
                roster.revision() >= folder.findNewest().map(ObjectName::to).orElse(0L)
                    && folder
                        .head()
                        .filter(head ->
                            head.clusterId() == roster.cluster()
                                && head.appliedIndex() > roster.index())
                        .isEmpty());
  }

  /// A directory that a cancelled plan has built lists the voters of a cluster that never ran.
  private boolean wasNeverStarted(Roster roster) throws IOException {
    Optional<Plan> maker = context.plans().findMaker(roster.cluster());
    return maker.isPresent()
        && !maker.get().hasReplaced()
        && !context.backups().catalog().hasBackupsOf(roster.cluster());
  }
}
