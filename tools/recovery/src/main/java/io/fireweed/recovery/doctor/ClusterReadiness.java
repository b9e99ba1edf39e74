package io.fireweed.recovery.doctor;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.MemberNames;
import io.fireweed.archive.object.Repository;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.check.ClusterCheck;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.doctor.Readiness.State;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.node.LocalContext;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.QuorumSearch;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.recovery.settings.MemberCheck;
import io.fireweed.recovery.settings.SettingsCheck;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks that the cluster has a quorum, that its members have the same keys, and that it has all
/// writes of its backups.
record ClusterReadiness(
    Machine machine,
    Repository repository,
    OtherRepository other,
    Network network,
    InstantSource clock,
    Instant now,
    Checklist checks) {
  record Members(List<Peer> voters, List<Peer> learners) {}

  /// {@return the members of the cluster}
  Members examine(Optional<Catalog> catalog, Optional<String> history) throws IOException {
    try (QuorumSearch search = findQuorum(catalog)) {
      ClientProbe probe = search.probe();
      if (search.serving().isEmpty()) {
        throw withoutQuorum();
      }
      ClientProbe.Responder serving = search.serving().get();
      MemberListing seen =
          new MemberListing(
              serving.clusterId(),
              serving.members(),
              probe.answers().stream()
                  .filter(responder -> responder.clusterId() == serving.clusterId())
                  .map(responder ->
                      new MemberListing.Answer(
                          responder.endpoint(), responder.id(), responder.status().getVersion()))
                  .toList());
      List<Peer> voters = SettingsCheck.voters(seen);
      if (voters.isEmpty()) {
        throw new UnavailableException(
            Code.MEMBER_NOT_READY,
            serving.endpoint() + " did not list the members of its cluster",
            "run the command again");
      }
      for (ClientProbe.Responder responder : probe.answers()) {
        if (responder.clusterId() != serving.clusterId()) {
          checks.add(
              Part.CLUSTER,
              State.FAILED,
              new Finding(
                  Code.TWO_CLUSTERS,
                  "two clusters answer at cluster.endpoints: "
                      + new ClusterId(serving.clusterId())
                      + " at "
                      + serving.endpoint()
                      + " and "
                      + new ClusterId(responder.clusterId())
                      + " at "
                      + responder.endpoint(),
                  "correct cluster.endpoints, or stop the member that does not belong"));
        }
      }
      if (catalog.isPresent()) {
        compareWithBackups(probe, serving, catalog.get(), history);
      } else {
        probe
            .findSplit(serving.clusterId())
            .ifPresent(split ->
                checks.add(
                    Part.CLUSTER,
                    State.FAILED,
                    new Finding(Code.CLUSTER_SPLIT, split, ClientProbe.AFTER_SPLIT)));
      }
      checks.attempt(
          Part.CLUSTER,
          () -> {
            // This check throws if the members that answer have different keys.
            if (HashAgreement.check(probe, id -> id == serving.clusterId(), _ -> List.of())
                instanceof HashAgreement.Result.Pending(_, Advice what)) {
              checks.add(
                  Part.CLUSTER,
                  State.WARNING,
                  new Finding(
                      Code.CHECK_SKIPPED,
                      "the keys of the members were not compared: still waiting " + what.text(),
                      "run the command again"));
            }
          });
      warnOfLeaderless(probe, serving.clusterId(), voters);
      List<String> silent =
          Peer.names(
              voters.stream()
                  .filter(voter -> probe.find(serving.clusterId(), voter.id()).isEmpty())
                  .toList());
      if (!silent.isEmpty()) {
        checks.add(
            Part.CLUSTER,
            State.WARNING,
            new Finding(
                Code.MEMBER_NOT_READY,
                "no answer from " + String.join(", ", silent),
                Advice.of("on their machines: ")
                    .runAnywhere("fireweed node start")
                    .and("; one whose disk is lost is replaced there: ")
                    .runAnywhere("fireweed node join")));
      } else if (!checks.has(Part.CLUSTER)) {
        checks.ok(
            Part.CLUSTER,
            Peer.names(voters) + " answer as cluster " + new ClusterId(serving.clusterId()));
      }
      List<Peer> learners =
          seen.members().stream().filter(Member::getIsLearner).map(ClientProbe::peerOf).toList();
      warnOfStoppedLearners(probe, serving.clusterId(), learners);
      warnOfEtcdAlarms(probe, serving.clusterId(), MemberNames.of(seen.members()));
      checks.attempt(
          Part.SETTINGS,
          () ->
              new SettingsReadiness(machine, repository, other, network, now, checks)
                  .examine(seen, catalog));
      return new Members(voters, learners);
    }
  }

  /// A configuration may name only this machine's member. If that is down, the others are asked at
  /// the addresses that the last backup has seen.
  private QuorumSearch findQuorum(Optional<Catalog> catalog) throws IOException {
    ClientOptions configured = machine.cluster().client();
    ClientOptions learned =
        catalog.stream()
            .flatMap(FormerAddresses::heads)
            .max(Comparator.comparing(Head::reached))
            .map(head -> KnownEndpoint.clientOf(machine.cluster(), head))
            .orElse(configured);
    QuorumSearch search = QuorumSearch.run(network, configured);
    if (!search.probe().responders().isEmpty()
        || configured.endpoints().containsAll(learned.endpoints())) {
      return search;
    }
    search.close();
    return QuorumSearch.run(network, learned);
  }

  /// A port that refuses connections shows that its member is down, and not merely slow.
  private UnavailableException withoutQuorum() throws IOException {
    Collection<Network.Port> ports =
        network
            .probe(
                machine.cluster().client().endpoints().stream()
                    .flatMap(endpoint -> Address.find(endpoint).stream())
                    .toList())
            .values();
    String consequence = ", so the settings cannot be compared with the cluster";
    Advice recovery =
        Advice.of("; if the quorum is lost for good, on each machine: ")
            .runAnywhere("fireweed node recover");
    if (Set.copyOf(ports).equals(Set.of(Network.Port.CLOSED))) {
      return new UnavailableException(
          Code.NO_QUORUM,
          "no member runs at cluster.endpoints" + consequence,
          Advice.of("check the configured endpoints. If etcd exits at its start, see why: ")
              .run("fireweed doctor " + ShellWord.of(machine.place().dataDir()))
              .and(recovery));
    }
    return new UnavailableException(
        Code.NO_QUORUM,
        "no quorum answered in time" + consequence,
        Advice.of(
                "try again if the machine is overloaded, and check the configured endpoints and certificates")
            .and(recovery));
  }

  /// A learner accepts no login, so it counts as running if its peer port is open.
  private void warnOfStoppedLearners(ClientProbe probe, long cluster, List<Peer> learners)
      throws IOException {
    for (Peer learner : learners) {
      if (probe.find(cluster, learner.id()).isEmpty() && !network.listens(learner)) {
        checks.add(
            Part.CLUSTER,
            State.WARNING,
            new Finding(
                Code.MEMBER_NOT_READY,
                "no answer from the learner " + learner.name(),
                Advice.of("start it on its machine; if it is gone for good: ")
                    .run("etcdctl member remove " + new MemberId(learner.id()))));
      }
    }
  }

  private void warnOfEtcdAlarms(ClientProbe probe, long cluster, MemberNames names) {
    List<EtcdAlarm> alarms =
        EtcdAlarm.reportedIn(
            probe.answers().stream()
                .filter(responder -> responder.clusterId() == cluster)
                .map(ClientProbe.Responder::status)
                .toList());
    EtcdWarning.ofAlarms(alarms, names)
        .forEach(warning -> checks.add(Part.CLUSTER, State.WARNING, warning.finding()));
  }

  private void warnOfLeaderless(ClientProbe probe, long cluster, List<Peer> voters) {
    List<Peer> leaderless =
        voters.stream()
            .filter(voter ->
                probe
                    .find(cluster, voter.id())
                    .filter(responder -> responder.status().getLeader() == 0)
                    .isPresent())
            .toList();
    if (!leaderless.isEmpty()) {
      checks.add(
          Part.CLUSTER,
          State.WARNING,
          new Finding(
              Code.MEMBER_NOT_READY,
              "no leader is known to " + String.join(", ", Peer.names(leaderless)),
              "check that they reach the peer URLs of the others, and see their logs"));
    }
  }

  private void compareWithBackups(
      ClientProbe probe, ClientProbe.Responder serving, Catalog catalog, Optional<String> history)
      throws IOException {
    Plans plans = new Plans(catalog.repository(), machine.cluster().name());
    Set<String> unchecked = new LinkedHashSet<>();
    BackupLineage lineage =
        new BackupLineage(
            catalog,
            SavedPlans.readFully(plans),
            history,
            WorkFiles.OnDisk.forAnyUser(machine, unchecked::add).findLastHead(),
            other);
    OtherClusterNames names = new OtherClusterNames(() -> Catalog.readRecent(repository, ""));
    ClusterCheck.Result finding =
        new ClusterCheck(machine, network, plans, lineage, names, now, unchecked::add)
            .check(probe, serving);
    unchecked.forEach(text ->
        checks.add(
            Part.CLUSTER,
            State.WARNING,
            new Finding(Code.CHECK_SKIPPED, text, "remove the cause, and run the command again")));
    switch (finding) {
      case ClusterCheck.Objection objection ->
          checks.add(Part.CLUSTER, State.FAILED, objection.finding());
      case ClusterCheck.Counts(Optional<Finding> doubt) ->
          doubt.ifPresent(found ->
              checks.add(
                  Part.CLUSTER,
                  State.WARNING,
                  found.withHint(
                      Advice.of("if they are right, back up: ").run("fireweed backup -c FILE"))));
      case ClusterCheck.Unknown _ ->
          checks.add(
              Part.CLUSTER,
              State.WARNING,
              new Finding(
                  Code.CHECK_SKIPPED,
                  "the cluster stopped answering before it was compared with the backups",
                  "run the command again"));
    }
  }

  /// Checks that this machine's data directory has no writes that the running cluster lacks, as it
  /// may if the member is stopped.
  void examineDirectory(Backups backups, Optional<String> history) throws IOException {
    if (MemberCheck.isOpen(machine.place().dataDir())) {
      LocalContext.startingChecks(
              machine,
              history,
              NodeOptions.ClusterChoice.OF_THE_BACKUPS,
              backups,
              new Plans(backups.repository(), machine.cluster().name()),
              Waiter.collecting(warning -> checks.warnUnlessListed(Part.CLUSTER, warning)),
              clock)
          .requireContained();
    }
  }
}
