package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.RepositoryProblem;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.QuotaCheck;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.workdir.Spool;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.certificates.SavedCertificates;
import io.fireweed.recovery.check.ClusterCheck;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.V2Keys;
import io.fireweed.recovery.guard.EmptyStartCheck;
import io.fireweed.recovery.guard.Guard;
import io.fireweed.recovery.guard.GuardUnit;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.kubeadm.Units;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.node.LocalNode;
import io.fireweed.recovery.node.NodeRecovery;
import io.fireweed.recovery.node.OpenPhase;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.probe.KnownEndpoint;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.QuorumSearch;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.saved.RecentHeads;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.recovery.settings.MemberCheck;
import io.fireweed.recovery.settings.RemovedAddresses;
import io.fireweed.recovery.settings.SettingsCheck;
import io.fireweed.recovery.settings.SharedStoreCheck;
import io.fireweed.restore.files.MachineFiles;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.ReplacedBackups;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// `fireweed doctor -c FILE`: checks whether a recovery would work now, by trying each of its steps
/// as far as that changes nothing.
public final class Readiness {

  private final Machine machine;
  private final Repository repository;
  private final OtherRepository other;
  private final UnaryOperator<Advice> hintForOther;
  private final FileSelection files;
  private final InstantSource clock;
  private final Instant now;
  private final Network network = new SocketNetwork();
  private final List<Item> items = new ArrayList<>();

  /// The subjects of the checks, in the order of the output.
  public enum Part {
    CLUSTER,
    SETTINGS,
    STORE,
    KEYS,
    BACKUPS,
    ROOM,
    MACHINES,
    GUARD,
    /// Checked only if files are configured to be saved beside the data.
    FILES
  }

  public enum State {
    OK,
    /// The check could not run, or found something that makes a recovery harder.
    WARNING,
    /// A recovery would fail or refuse, or its cluster would accept no writes.
    FAILED
  }

  /// The result of one check.
  public record Item(
      Part part, State state, Optional<Code> code, String message, Optional<Advice> next) {
    public static Item ok(Part part, String message) {
      return new Item(part, State.OK, Optional.empty(), message, Optional.empty());
    }

    public static Item warning(Part part, Finding finding) {
      return new Item(
          part,
          State.WARNING,
          Optional.of(finding.code()),
          finding.message(),
          Optional.of(finding.hint()));
    }

    public static Item failure(Part part, Finding finding) {
      return new Item(
          part,
          State.FAILED,
          Optional.of(finding.code()),
          finding.message(),
          Optional.of(finding.hint()));
    }
  }

  /// Writes, reads, lists and deletes a small object.
  public interface Probe {
    /// {@return further results about the storage}
    List<Item> run(Catalog catalog) throws IOException;
  }

  private interface Try {
    void run() throws IOException;
  }

  /// @param hintForOther makes the commands of a hint name the other repository
  public Readiness(
      Machine machine,
      Repository repository,
      OtherRepository other,
      UnaryOperator<Advice> hintForOther,
      FileSelection files,
      InstantSource clock) {
    this.other = other;
    this.hintForOther = hintForOther;
    this.files = files;
    this.machine = machine;
    this.repository = repository;
    this.clock = clock;
    this.now = clock.instant();
  }

  /// {@return the results, sorted by part}
  ///
  /// @param history the operator's choice, where the backups have several
  public List<Item> examine(
      Probe store, Optional<String> history, Scratch scratch, Progress progress)
      throws IOException {
    List<Catalog> read = new ArrayList<>();
    attempt(
        Part.STORE,
        () -> {
          read.add(
              Catalog.readRecent(repository, "").ofCluster(Optional.of(machine.cluster().name())));
          List<Item> more = store.run(read.getFirst());
          ok(Part.STORE, repository.store().location() + " can be written, read and listed");
          items.addAll(more);
        });
    Optional<Catalog> catalog = read.stream().findFirst();
    List<Peer> voters = new ArrayList<>();
    attempt(Part.CLUSTER, () -> voters.addAll(examineCluster(catalog, history)));
    attempt(
        Part.SETTINGS,
        () ->
            new StartReadiness(machine, voters)
                .examine(
                    catalog.map(all -> new SavedCertificates(machine, all, history)), scratch, now)
                .forEach(this::addUnlessListed));
    if (catalog.isPresent()) {
      if (Peer.names(voters).contains(machine.name())
          && items.stream()
              .noneMatch(item -> item.part() == Part.CLUSTER && item.state() == State.FAILED)) {
        attempt(
            Part.CLUSTER,
            () ->
                examineDirectory(
                    new Backups(
                        catalog.get(),
                        machine.cluster().name(),
                        scratch,
                        progress,
                        other,
                        Optional.empty()),
                    history));
      }
      attempt(Part.BACKUPS, () -> examineBackups(catalog.get(), history, scratch, progress));
      examineSpools();
      V2Keys.of(catalog.get(), _ -> true, Optional.of(machine.place()))
          .findUnsaved()
          .ifPresent(finding -> add(Part.BACKUPS, State.WARNING, finding));
      attempt(Part.MACHINES, () -> examineMachines(catalog.get(), voters));
      if (!files.isEmpty()) {
        attempt(Part.FILES, () -> examineFiles(catalog.get(), history));
      }
    }
    if (machine.findKubeadm().isPresent()) {
      attempt(
          Part.BACKUPS,
          () ->
              KubeadmSettings.findOtherEtcd(machine.findKubeadm().get())
                  .ifPresent(finding -> add(Part.BACKUPS, State.WARNING, finding)));
    }
    attempt(Part.GUARD, () -> examineGuard(catalog));
    for (Part part : Part.values()) {
      if (items.stream().noneMatch(item -> item.part() == part)
          && !(part == Part.FILES && files.isEmpty())) {
        add(
            part,
            State.WARNING,
            new Finding(Code.CHECK_SKIPPED, "not checked, because of another finding", ""));
      }
    }
    return items.stream().sorted(Comparator.comparing(Item::part)).toList();
  }

  private void attempt(Part part, Try work) throws InterruptedIOException {
    try {
      work.run();
    } catch (Fault fault) {
      String message = FailureText.of(fault);
      // The work may have listed the cause before it failed on it; the failure has the better hint.
      items.removeIf(item -> item.part() == part && item.message().equals(message));
      items.add(new Item(part, State.FAILED, fault.code(), message, fault.hint()));
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (IOException failure) {
      add(
          part,
          State.FAILED,
          Finding.of(failure, Code.CHECK_SKIPPED, "run this as root, as a recovery does"));
    }
  }

  private void ok(Part part, String message) {
    items.add(Item.ok(part, message));
  }

  private void add(Part part, State state, Finding flaw) {
    items.add(
        new Item(
            part,
            state,
            Optional.of(flaw.code()),
            flaw.message(),
            Optional.of(flaw.hint()).filter(hint -> !hint.isEmpty())));
  }

  /// {@return the voters of the cluster}
  private List<Peer> examineCluster(Optional<Catalog> catalog, Optional<String> history)
      throws IOException {
    try (QuorumSearch search = QuorumSearch.run(network, machine.cluster().client())) {
      ClientProbe probe = search.probe();
      ClientProbe.Responder serving =
          search
              .serving()
              .orElseThrow(
                  () ->
                      new UnavailableException(
                          Code.NO_QUORUM,
                          "no quorum answered in time, so the settings cannot be compared with the cluster",
                          Advice.of(
                                  "try again if the machine is overloaded, and check the configured endpoints and certificates; if the quorum is lost for good, on each machine: ")
                              .runAnywhere("fireweed node recover")));
      MemberListing seen =
          new MemberListing(
              serving.clusterId(),
              serving.members(),
              probe.answers().stream()
                  .filter(responder -> responder.clusterId() == serving.clusterId())
                  .map(
                      responder ->
                          new MemberListing.Answer(
                              responder.endpoint(),
                              responder.id(),
                              responder.status().getVersion()))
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
          add(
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
            .ifPresent(
                split ->
                    add(
                        Part.CLUSTER,
                        State.FAILED,
                        new Finding(Code.CLUSTER_SPLIT, split, ClientProbe.AFTER_SPLIT)));
      }
      attempt(
          Part.CLUSTER,
          () -> {
            // It fails if the members that answer have different keys.
            if (HashAgreement.check(probe, id -> id == serving.clusterId(), _ -> List.of())
                instanceof HashAgreement.Result.Pending(_, Advice what)) {
              add(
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
        add(
            Part.CLUSTER,
            State.WARNING,
            new Finding(
                Code.MEMBER_NOT_READY,
                "no answer from " + String.join(", ", silent),
                Advice.of("on their machines: ")
                    .runAnywhere("fireweed node start")
                    .and("; one whose disk is lost is replaced there: ")
                    .runAnywhere("fireweed node join")));
      } else if (items.stream().noneMatch(item -> item.part() == Part.CLUSTER)) {
        ok(
            Part.CLUSTER,
            Peer.names(voters) + " answer as cluster " + new ClusterId(serving.clusterId()));
      }
      warnOfEtcdAlarms(probe, serving.clusterId());
      attempt(Part.SETTINGS, () -> examineSettings(seen, catalog));
      return voters;
    }
  }

  private void warnOfEtcdAlarms(ClientProbe probe, long cluster) {
    List<EtcdAlarm> alarms =
        EtcdAlarm.reportedIn(
            probe.answers().stream()
                .filter(responder -> responder.clusterId() == cluster)
                .map(ClientProbe.Responder::status)
                .toList());
    EtcdWarning.ofAlarms(alarms)
        .forEach(warning -> add(Part.CLUSTER, State.WARNING, warning.finding()));
  }

  private void warnOfLeaderless(ClientProbe probe, long cluster, List<Peer> voters) {
    List<Peer> leaderless =
        voters.stream()
            .filter(
                voter ->
                    probe
                        .find(cluster, voter.id())
                        .filter(responder -> responder.status().getLeader() == 0)
                        .isPresent())
            .toList();
    if (!leaderless.isEmpty()) {
      add(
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
    unchecked.forEach(
        text ->
            add(
                Part.CLUSTER,
                State.WARNING,
                new Finding(
                    Code.CHECK_SKIPPED, text, "remove the cause, and run the command again")));
    switch (finding) {
      case ClusterCheck.Objection objection -> add(Part.CLUSTER, State.FAILED, objection.finding());
      case ClusterCheck.Counts(Optional<Finding> doubt) ->
          doubt.ifPresent(
              found ->
                  add(
                      Part.CLUSTER,
                      State.WARNING,
                      found.withHint(
                          Advice.of("if they are right, back up: ")
                              .run("fireweed backup -c FILE"))));
      case ClusterCheck.Unknown _ ->
          add(
              Part.CLUSTER,
              State.WARNING,
              new Finding(
                  Code.CHECK_SKIPPED,
                  "the cluster stopped answering before it was compared with the backups",
                  "run the command again"));
    }
  }

  /// The directory of a stopped member may have writes that the running cluster lacks.
  private void examineDirectory(Backups backups, Optional<String> history) throws IOException {
    if (MemberCheck.isOpen(machine.place().dataDir())) {
      LocalNode.startCheck(
              machine,
              history,
              NodeOptions.ClusterChoice.OF_THE_BACKUPS,
              backups,
              new Plans(backups.repository(), machine.cluster().name()),
              Waiter.collecting(this::warnUnlessListed),
              clock)
          .requireContained();
    }
  }

  private void addUnlessListed(Item item) {
    if (items.stream().noneMatch(listed -> listed.message().equals(item.message()))) {
      items.add(item);
    }
  }

  private void warnUnlessListed(Finding warning) {
    if (items.stream().noneMatch(item -> item.message().equals(warning.message()))) {
      add(Part.CLUSTER, State.WARNING, warning);
    }
  }

  private void examineSpools() {
    try {
      Spool.allAside(machine.workDir(), machine.cluster().name(), machine.id())
          .forEach(aside -> add(Part.BACKUPS, State.WARNING, aside));
    } catch (IOException unread) {
      add(
          Part.BACKUPS,
          State.WARNING,
          new Finding(
              Code.CHECK_SKIPPED,
              "the spools were not checked: " + FailureText.of(unread),
              "run this as root, as a recovery does"));
    }
  }

  private void examineSettings(MemberListing seen, Optional<Catalog> catalog) throws IOException {
    List<KnownEndpoint> before =
        catalog.stream()
            .flatMap(all -> all.folders().stream())
            .flatMap(folder -> folder.head().stream())
            .flatMap(head -> KnownEndpoint.all(head).stream())
            .toList();
    LeftOutMembers.Source plans =
        () ->
            LeftOutMembers.unjoined(
                SavedPlans.inOrder(
                    List.of(
                        catalog.isPresent()
                            ? new Plans(catalog.get().repository(), machine.cluster().name()).all()
                            : List.of(),
                        other.plans())));
    List<KnownEndpoint> awaited =
        RemovedAddresses.of(catalog.stream().flatMap(Readiness::heads).toList())
            .leaveOut(
                new SettingsCheck(machine.cluster(), Optional.of(machine), repository, plans)
                    .endpoints(before, seen));
    LeftOutMembers leftOut = LeftOutMembers.among(awaited, seen, Optional.empty(), plans, network);
    MemberCheck.Result result = new MemberCheck(machine, network, leftOut).of(seen, awaited);
    for (Finding flaw : result.flaws()) {
      if (flaw.code() == Code.MEMBER_LEFT_OUT) {
        // It hinders a recovery no more than a member that is down.
        add(Part.CLUSTER, State.WARNING, flaw);
      } else {
        add(Part.SETTINGS, State.FAILED, flaw);
      }
    }
    result.unchecked().ifPresent(flaw -> add(Part.SETTINGS, State.WARNING, flaw));
    if (items.stream().noneMatch(item -> item.part() == Part.SETTINGS)) {
      ok(
          Part.SETTINGS,
          machine.name()
              + " has "
              + machine.place().dataDir()
              + (machine.findKubeadm().isPresent()
                  ? ", as its manifest says"
                  : machine.isPod() ? "" : "; start and stop were read, not run"));
    }
  }

  private void examineBackups(
      Catalog catalog, Optional<String> history, Scratch scratch, Progress progress)
      throws IOException {
    Plans plans = new Plans(catalog.repository(), machine.cluster().name());
    plans
        .findOpen(now)
        .ifPresent(
            open ->
                add(
                    Part.BACKUPS,
                    State.FAILED,
                    new Finding(
                        Code.RECOVERY_IN_PROGRESS,
                        "plan " + open.id() + " is still open, and a recovery would follow it",
                        Advice.of("see it: ")
                            .run("fireweed recover status REPO")
                            .and("; if it is not wanted: ")
                            .run("fireweed recover cancel REPO"))));
    Optional<ReplacedBackups> here = ReplacedBackups.find(catalog, plans.cluster(), now);
    (here.isPresent()
            ? here
            : other.findRunning(
                catalog, plans.all(), head -> ReplacedBackups.isAlarming(head, now)))
        .ifPresent(
            replaced ->
                add(
                    Part.BACKUPS,
                    State.FAILED,
                    new Finding(replaced.code(), replaced.text(), replaced.hint())));
    Duration every =
        heads(catalog).map(Head::every).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    Overview overview = Overview.of(catalog, now, Optional.of(Alarms.silence(every)));
    for (RepositoryProblem problem : overview.findings()) {
      if (problem.isAboutLaterWrites()) {
        // A recovery stops for such writes only if the restore was meant to have all.
        boolean stopsRecovery =
            plans.findOutdated(catalog, overview.generations().getFirst()).isPresent();
        add(
            Part.BACKUPS,
            stopsRecovery ? State.FAILED : State.WARNING,
            new Finding(problem.code(), problem.text(), BackupHints.ACCEPT));
      } else if (problem.subject() != RepositoryProblem.Subject.SETTINGS) {
        // Wrong settings are reported with their machines.
        add(
            Part.BACKUPS,
            State.FAILED,
            new Finding(
                problem.code(), problem.text(), Advice.of("see: ").run("fireweed points REPO")));
      }
    }
    List<ObjectName> bases =
        catalog.folders().stream().flatMap(folder -> folder.all(ObjectKind.BASE).stream()).toList();
    boolean isEncrypted = bases.stream().anyMatch(ObjectName::isEncrypted);
    Keys keys = catalog.repository().keys();
    if (isEncrypted && !keys.hasRecipient()) {
      add(Part.KEYS, State.FAILED, NodeRecovery.NO_RECIPIENTS);
    }
    long dbBytes = 0;
    if (isEncrypted && !keys.hasIdentity()) {
      add(
          Part.KEYS,
          State.WARNING,
          new Finding(
              Code.KEYS_NEEDED,
              "the backups are encrypted, and were not opened, so Kubernetes' Secrets were not checked either: a recovery needs the recovery kit",
              "to try it, run this command again with --identity"));
    } else {
      Backups backups = new Backups(catalog, machine.cluster().name(), scratch, progress);
      OpenPhase.Draft draft =
          new OpenPhase(backups, plans)
              .draft(new Moment.Latest(), history, Optional.empty(), Optional.empty(), now);
      dbBytes = draft.dbBytes();
      draft
          .losses()
          .forEach(
              loss ->
                  add(
                      Part.BACKUPS,
                      State.FAILED,
                      new Finding(
                          Code.WRITES_MISSING,
                          loss.text(),
                          Advice.of("see: ").run("fireweed verify REPO"))));
      ok(
          Part.KEYS,
          isEncrypted ? "the identity opens the newest point" : "the backups are not encrypted");
      ok(
          Part.BACKUPS,
          "revision "
              + draft.revision()
              + " was built, for "
              + Peer.names(draft.opening().members()));
      attempt(
          Part.KEYS,
          () ->
              items.addAll(
                  SecretsReadiness.examine(machine, backups, backups.build(draft.opening()))));
    }
    long size = dbBytes;
    QuotaCheck quota = QuotaCheck.of(catalog);
    quota
        .findWarning(size)
        .ifPresent(
            full -> add(Part.ROOM, quota.isExceededBy(size) ? State.FAILED : State.WARNING, full));
    attempt(
        Part.ROOM,
        () -> {
          new DiskDirectories(new LocalDisk(), machine.place())
              .requireRoom(size, 0, scratch.fresh("room"));
          new WorkFiles.OnDisk(new LocalDisk(), machine).requireRoom();
          ok(Part.ROOM, "a second db fits beside the data, and one in the temporary folder");
        });
  }

  private static Stream<Head> heads(Catalog catalog) {
    return catalog.folders().stream().flatMap(folder -> folder.head().stream());
  }

  private void examineMachines(Catalog catalog, List<Peer> voters) throws IOException {
    RecentHeads recent = RecentHeads.of(catalog, now);
    SortedMap<String, Head> heads = recent.byMachine();
    if (voters.size() > 1 && SharedStoreCheck.mayBeUnshared(catalog)) {
      add(Part.MACHINES, State.FAILED, SharedStoreCheck.flaw(repository));
    }
    for (RecentHeads.WrongSetting wrong : recent.wrongSettings()) {
      if (!wrong.machine().equals(machine.id()) && wrong.code() != Code.MEMBER_LEFT_OUT) {
        add(
            Part.MACHINES,
            State.FAILED,
            new Finding(
                wrong.code(),
                "on the machine " + wrong.machine() + ": " + wrong.text(),
                Advice.of("on that machine: ").runAnywhere("fireweed doctor -c FILE")));
      }
    }
    for (Clocks.Skew skew : recent.skews()) {
      add(
          Part.MACHINES,
          State.WARNING,
          new Finding(
              Code.CLOCKS_DIFFER,
              skew.told(),
              "set the clocks; until then, name a point by its revision"));
    }
    List<String> unseen =
        Peer.names(
            voters.stream()
                .filter(
                    voter ->
                        heads.values().stream()
                            .noneMatch(head -> LastSeenMember.isNamedIn(head, voter)))
                .toList());
    if (!unseen.isEmpty()) {
      add(
          Part.MACHINES,
          State.WARNING,
          new Finding(
              Code.BACKUP_BEHIND,
              "there is no recent backup from "
                  + String.join(", ", unseen)
                  + ", so the settings and the access to the repository are unchecked there",
              Advice.of("set member: on each of them, and run there: ")
                  .runAnywhere("fireweed backup")));
    }
    List<String> founders =
        Stream.concat(
                machine.member().founder().stream(),
                heads.entrySet().stream()
                    .filter(one -> !one.getKey().equals(machine.id()))
                    .flatMap(one -> one.getValue().notes("founder").stream()))
            .distinct()
            .sorted()
            .toList();
    if (founders.size() > 1) {
      add(
          Part.MACHINES,
          State.FAILED,
          new Finding(
              Code.WRONG_SETTING,
              "member.founder differs between the machines: " + String.join(", ", founders),
              "set the same member.founder on every machine"));
    }
    if (!voters.isEmpty() && items.stream().noneMatch(item -> item.part() == Part.MACHINES)) {
      List<String> unread =
          heads.values().stream()
              .filter(head -> LastSeenMember.find(head).isEmpty())
              .flatMap(head -> head.notes(Head.MEMBER).stream())
              .toList();
      ok(
          Part.MACHINES,
          "those of "
              + Peer.names(voters)
              + " save here, and found their settings right"
              + (unread.isEmpty()
                  ? ""
                  : "; the backups of "
                      + unread
                      + " may not read member.data-dir, and did not check it"));
    }
  }

  private void examineFiles(Catalog catalog, Optional<String> history) throws IOException {
    Keys keys = catalog.repository().keys();
    if (!keys.hasRecipient()) {
      throw new RefusedException(
          Code.FILES_NOT_SAVED,
          "no files are saved: the setting files needs an encrypted repository, and the configuration has no recipients",
          Advice.of("make a new one: ").run("fireweed init NEW_REPO --encrypt"));
    }
    FileSet here = FileSet.of(files);
    here.lacks()
        .forEach(
            lack ->
                add(
                    Part.FILES,
                    State.FAILED,
                    new Finding(
                        Code.FILES_NOT_SAVED,
                        "not every file can be saved: " + lack.text(),
                        "put it there, or correct files:")));
    Optional<MachineFiles> own =
        MachineFiles.all(
                catalog, new ClusterGenerations(catalog).choose(new Moment.Latest(), history))
            .stream()
            .filter(one -> one.machine().equals(machine.id()))
            .findFirst();
    if (own.isEmpty()) {
      throw new NotFoundException(
          Code.FILES_NOT_SAVED,
          "the repository has no files of this machine",
          Advice.of("save them: ").run("fireweed backup -c FILE"));
    }
    StoredSet newest = own.get().newest();
    if (keys.hasIdentity()) {
      FileSet _ = own.get().read(newest);
    }
    if (!newest.holds(here, keys)) {
      add(
          Part.FILES,
          State.WARNING,
          new Finding(
              Code.FILES_NOT_SAVED,
              "the files here are not those that were last saved, at "
                  + newest.name().timeOrEpoch(),
              Advice.of("save them: ").run("fireweed backup -c FILE")));
    } else if (here.lacks().isEmpty()) {
      ok(Part.FILES, "those of this machine are saved as they are");
    }
  }

  private void examinePodGuard(KubeadmFolder folder) throws IOException {
    boolean cannotFound = !StaticPods.mayFound(folder.require(Component.ETCD));
    if (new Units(folder).isGuardEnabled() && cannotFound) {
      ok(Part.GUARD, "it runs before the kubelet, and would let this member start");
      return;
    }
    add(
        Part.GUARD,
        State.WARNING,
        new Finding(
            Code.GUARD_NOT_ACTIVE,
            cannotFound
                ? Units.GUARD
                    + " is not enabled: after a recovery, nothing keeps an old member from starting"
                : "etcd's manifest lacks "
                    + StaticPods.NEVER_FOUNDING
                    + ": on a blank disk it would found an empty cluster",
            Advice.of("on one machine after the other, since it may restart etcd: ")
                .run("fireweed init --kubeadm --guard")));
  }

  private void examineGuard(Optional<Catalog> catalog) throws IOException {
    Guard guard = new Guard(machine);
    Optional<Plans> plans =
        catalog.isPresent()
            ? Optional.of(new Plans(catalog.get().repository(), machine.cluster().name()))
            : Optional.empty();
    List<Plan> known =
        SavedPlans.inOrder(List.of(plans.map(Plans::all).orElse(List.of()), other.plans()));
    Optional<RefusedException> objection = guard.findObjection(known, now);
    if (objection.isPresent() && catalog.isPresent() && guard.isReplaced(known)) {
      objection =
          Optional.of(guard.findBannedExtract(known, catalog.get()).orElse(objection.get()));
    }
    List<String> inOther = other.plans().stream().map(Plan::id).toList();
    if (objection.isPresent()
        && guard.findBanningPlan(known, now).filter(inOther::contains).isPresent()) {
      Finding ban = Finding.of(objection.get(), Code.DATA_DIR_OUTDATED, "");
      throw new RefusedException(ban.withHint(hintForOther.apply(ban.hint())));
    }
    if (objection.isEmpty() && plans.isPresent() && guard.mayBeRenamed(plans.get())) {
      objection = guard.findUnderOtherName(plans.get(), now);
    }
    if (objection.isEmpty()) {
      objection =
          new EmptyStartCheck(machine)
              .findObjection(
                  () ->
                      catalog.stream()
                          .flatMap(read -> read.folders().stream())
                          .flatMap(folder -> folder.head().stream())
                          .toList());
    }
    if (objection.isPresent()) {
      throw objection.get();
    }
    if (machine.findKubeadm().isPresent()) {
      examinePodGuard(machine.findKubeadm().get());
      return;
    }
    if (machine.isPod()) {
      ok(Part.GUARD, "etcd starts only with the permit on its volume");
      return;
    }
    Optional<String> unit =
        RunningMember.all().stream()
            .filter(process -> process.runsOn(machine.place()))
            .findFirst()
            .flatMap(RunningMember::findUnit);
    new GuardUnit(Path.of("/"))
        .findFlaw(unit, machine.workDir())
        .ifPresentOrElse(
            flaw -> add(Part.GUARD, State.WARNING, flaw),
            () -> ok(Part.GUARD, "it runs before etcd.service, and would let this member start"));
  }
}
