package io.fireweed.recovery.context;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.control.Clients;
import io.fireweed.recovery.control.MemberProcess;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.LinkTargets;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// What the parts of one command on one machine share.
///
/// @param dbOperationsFactory creates the [DbOperations], which need the other parts of this
///   context
public record CommandContext(
    Machine machine,
    NodeOptions options,
    BackupView backups,
    Plans plans,
    Directories directories,
    WorkFiles files,
    MemberProcess process,
    Optional<Clients> clients,
    Network network,
    Function<CommandContext, DbOperations> dbOperationsFactory,
    Waiter waiter,
    InstantSource clock) {

  public Instant now() {
    return clock.instant();
  }

  public DbOperations dbOperations() {
    return dbOperationsFactory.apply(this);
  }

  public Guard guard() {
    return new Guard(machine, directories, files);
  }

  /// Saves the plans' current bans, so that the guard knows them even without the store.
  public void updateGuard() {
    try {
      guard().remember(plans.all(), now());
    } catch (Fault | IOException unwritten) {
      waiter.warn(
          Code.WORK_DIR_UNUSABLE,
          "without the store, the guard will not know of this recovery: "
              + FailureText.of(unwritten));
    }
  }

  /// Reads the plans again, and waits for the store if it fails. Refuses if the plan has ended,
  /// unless the other machines have finished it, because this machine can then still join them.
  public void refresh(Plan plan) throws IOException {
    while (true) {
      try {
        plans.refresh();
        break;
      } catch (UnavailableException passing) {
        waiter.pause(Code.STORAGE_UNREACHABLE, "for the store: " + FailureText.of(passing));
      }
    }
    updateGuard();
    if (plan.state(now()) != Plan.State.FINISHED) {
      plans.requireOpen(plan, now());
    }
  }

  /// {@return the plan that created the latest cluster, if that cluster has no backups yet}
  public Optional<Plan> findUnsaved() throws IOException {
    return plans.replaced().values().stream()
        .max(Comparator.comparingLong(plan -> plan.definition().number()))
        .filter(plan ->
            backups.catalog().folders().stream()
                .filter(folder -> folder.findNewest().isPresent())
                .flatMap(folder -> folder.findClusterId().stream())
                .allMatch(plan.definition().oldClusters()::contains));
  }

  /// {@return the data directories near the member's directory, and those in which a backup has
  /// last seen the member}
  public List<MemberDir> nearbyDirectories() throws IOException {
    return directories.nearby(
        Stream.concat(
                backups.catalog().folders().stream()
                    .filter(folder -> folder.machine().equals(machine.id()))
                    .flatMap(folder -> folder.head().stream()),
                files.findLastHead().map(KeptHead::head).stream())
            .flatMap(head ->
                LastSeenMember.find(head).stream()
                    .filter(seen -> seen.name().equals(machine.name()))
                    .flatMap(seen ->
                        Stream.concat(Stream.of(seen.place()), LinkTargets.find(head).stream())))
            .toList());
  }

  /// {@return the backups that a plan restores}
  public ClusterGeneration generationOf(Plan plan) throws IOException {
    return plan.generationIn(backups.catalog());
  }

  public RestoreGraph restores() throws IOException {
    return RestoreGraph.of(backups.catalog());
  }

  /// @param urls where to ask in addition to the configured endpoints
  public ClientProbe probeClients(List<String> urls, ClientProbe.Wait wait) throws IOException {
    return new ClientProbe(network, client(), urls, wait).warnOfTlsFailures(waiter::warnSkipped);
  }

  /// {@return the options for connecting to the configured members, and to those that backups and
  /// plans name}
  public ClientOptions client() {
    return machine.cluster().clientKnowing(learnedUrls());
  }

  /// {@return the members' URLs at the last backup and in the last plan}
  private List<String> learnedUrls() {
    Endpoint own = machine.cluster().client().endpoints().getFirst();
    return Stream.concat(
            backups.catalog().folders().stream()
                .flatMap(folder -> folder.head().stream())
                .max(Comparator.comparing(Head::reached))
                .stream()
                .flatMap(head -> KnownEndpoint.all(head).stream())
                .map(KnownEndpoint::url),
            plans.all().reversed().stream()
                .limit(1)
                .flatMap(plan -> plan.definition().members().stream())
                .flatMap(member -> Address.all(member.peerUrls()).stream())
                .map(peer ->
                    (own.transport().isEncrypted() ? "https://" : "http://")
                        + new Address(peer.host(), own.port())))
        .toList();
  }

  /// Stops this machine's clients, if it has any.
  public void stopClients() throws IOException {
    if (clients.isPresent()) {
      clients.get().stop();
    }
  }
}
