package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.catalog.Replacements;
import io.fireweed.archive.compare.GracePeriods;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.OtherClusterNames;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RenamedPlan;
import io.fireweed.restore.plan.SeenRestores;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Looks for signs that a newer cluster has succeeded the cluster whose backups a recovery is about
/// to restore.
///
/// On such a sign, `node recover` refuses to open a plan. An operator who writes the plan with
/// `fireweed recover` only gets a warning.
///
/// If a plan restores a history that was already replaced, the voters of the later plans count as
/// old voters too. No plan is written for the backups of an abandoned cluster, unless `--history`
/// names them.
///
/// Before any member has joined a plan's cluster, the plan is refused if another cluster was
/// restored from either repository since the plan was opened. After members have joined, the plan
/// is refused only if the other cluster has backups, or serves while the plan's cluster does not.
public record SuccessorSearch(BackupView backups, Plans plans) {
  private static final String REPLACED = "another cluster may have replaced this one: ";

  /// A sign that a recovery is about to restore outdated backups, or those of the wrong cluster.
  ///
  /// @param advice what to do if the sign matters
  /// @param unless the condition under which the operator may ignore the sign
  private record Sign(String message, Advice advice, String unless) {}

  public SuccessorSearch(CommandContext context) {
    this(context.backups(), context.plans());
  }

  /// Refuses to let this machine open a recovery plan by itself if there is a sign that the backups
  /// are outdated or belong to another cluster.
  public void requireNone(PlanDefinition definition, CommandContext context) throws IOException {
    Optional<Long> own = findOwnCluster(context);
    Optional<String> history = context.options().history();
    Duration age = Duration.between(context.restores().lastBackup(), context.now());
    if (age.compareTo(GracePeriods.STALE_BACKUP) >= 0) {
      context
          .waiter()
          .warn(
              Code.BACKUP_BEHIND,
              "the last backup is %d days old; if there are later ones, stop this command, and correct repository and cluster.name"
                  .formatted(age.toDays()));
    }
    Advice override =
        Advice.of(", write the plan yourself, and run this command again: ")
            .run(
                "fireweed recover REPO"
                    + history.map(id -> " --history " + ShellWord.of(id)).orElse(""));
    refuse(findSign(own, history, context.now()), Code.NEWER_WRITES_ELSEWHERE, override);
    Policy policy = own.isEmpty() ? Policy.OPEN_WITHOUT_DISK : Policy.OPEN_WITH_DISK;
    policy.enforce(
        new RemoteBackups(backups, plans).checksBeforePlan(),
        lack -> lack.advice().and(". To go on with these backups").and(override));
    refuse(findSavedElsewhere(context), Code.WRONG_SETTING, override);
    refuse(findOtherOwner(context, definition), Code.WRONG_SETTING, override);
    refuse(findRunning(own, definition, context), Code.NEWER_WRITES_ELSEWHERE, override);
  }

  /// Returns a warning for an operator who writes a recovery plan, if newer writes may exist
  /// outside the chosen backups.
  public Optional<Finding> findWarning(Optional<String> history, Instant now) throws IOException {
    Optional<Sign> sign = findSign(Optional.empty(), history, now);
    if (sign.isPresent()) {
      return sign.map(one ->
          new Finding(
              Code.NEWER_WRITES_ELSEWHERE,
              one.message(),
              one.advice().and(". " + one.unless() + ", keep the plan as it is")));
    }
    return Policy.WRITE_PLAN
        .enforce(new RemoteBackups(backups, plans).checksBeforePlan())
        .values()
        .stream()
        .findFirst()
        .map(lack -> new Finding(Code.NEWER_WRITES_ELSEWHERE, lack.message(), lack.advice()));
  }

  /// {@return the cluster id in this machine's data directory, if the directory has survived}
  private static Optional<Long> findOwnCluster(CommandContext context) throws IOException {
    // Installing etcd's package may have started an empty member once.
    boolean isUnused =
        context.directories().findRoster().filter(roster -> roster.revision() <= 1).isPresent();
    return context
        .directories()
        .findWholeIdentity()
        .map(WalMetadata::clusterId)
        .filter(_ -> !isUnused);
  }

  private static void refuse(Optional<Sign> sign, Code code, Advice override) {
    if (sign.isPresent()) {
      Advice hint = sign.get().advice().and(". " + sign.get().unless()).and(override);
      throw new Finding(code, sign.get().message(), hint).refusal();
    }
  }

  private static Optional<Sign> findRunning(
      Optional<Long> own, PlanDefinition definition, CommandContext context) throws IOException {
    return new UnsavedClusters(context.network(), BackupLineage.of(context))
        .findLate(own.orElse(0L), definition.oldVoters())
        .map(found ->
            new Sign(
                REPLACED + "there is " + found.told(),
                Advice.of("if that one counts, back it up and join it"),
                "If it is a rehearsal"));
  }

  /// Detects that the configured endpoints were backed up under another `cluster.name`. Clusters on
  /// one host may have the same member names, and differ only by their ports.
  private Optional<Sign> findOtherOwner(CommandContext context, PlanDefinition definition)
      throws IOException {
    List<Address> endpoints = OtherClusterNames.endpointsOf(context.machine());
    if (OtherClusterNames.findSavedAt(endpoints, backups.catalog().folders()).isPresent()) {
      return Optional.empty();
    }
    if (endpoints.stream()
        .anyMatch(endpoint -> isOfOldVoter(endpoint, definition, context.network()))) {
      return Optional.empty();
    }
    return OtherClusterNames.findSavedAt(endpoints, backups.allClusters().folders())
        .map(name ->
            new Sign(
                "cluster.endpoints has no address of %s; %s was backed up there"
                    .formatted(plans.cluster(), Bytes.ofUtf8(name)),
                Advice.of("correct cluster.name or cluster.endpoints"),
                "If these are the right backups"));
  }

  private static boolean isOfOldVoter(
      Address endpoint, PlanDefinition definition, Network network) {
    return definition.oldVoters().stream().anyMatch(voter -> network.isAddressOf(endpoint, voter));
  }

  private static boolean isWrittenBy(CommandContext context, List<KeptHead> kept, Folder folder) {
    return folder.machine().equals(context.machine().id())
        || kept.stream().anyMatch(own -> own.head().history().equals(folder.history()));
  }

  /// Detects that this machine's backups went to a different place than the recovery reads. Names,
  /// addresses and ids cannot reveal that mistake, because clusters with the same flags share them.
  private Optional<Sign> findSavedElsewhere(CommandContext context) {
    List<Folder> folders = backups.catalog().folders();
    List<KeptHead> kept = context.files().keptHeads();
    boolean isKnown = folders.stream().anyMatch(folder -> isWrittenBy(context, kept, folder));
    Optional<KeptHead> lastHead = context.files().findLastHead();
    if (isKnown || lastHead.isEmpty()) {
      return Optional.empty();
    }
    KeptHead last = lastHead.get();
    if (last.spooled().isPresent() || last.revision() <= 1) {
      return Optional.empty();
    }
    return Optional.of(
        new Sign(
            "none of the backups of %s are from this machine; it has saved cluster %s elsewhere, up to revision %d at %s, so these may be another cluster's"
                .formatted(
                    plans.cluster(),
                    new ClusterId(last.head().clusterId()),
                    last.revision(),
                    last.head().reached().truncatedTo(ChronoUnit.SECONDS)),
            Advice.of("correct repository or cluster.name"),
            "If these are the right backups"));
  }

  /// Searches the records of both repositories for a cluster with newer writes than the backups
  /// that are to be restored.
  ///
  /// @param own the cluster id in this machine's data directory, if the directory has survived
  /// @param history the backup history that the operator has chosen with `--history`
  private Optional<Sign> findSign(Optional<Long> own, Optional<String> history, Instant now)
      throws IOException {
    Catalog catalog = backups.catalog();
    Set<Long> known = new HashSet<>(BackupLineage.clustersOf(catalog, plans.all()));
    own.ifPresent(known::add);
    return FirstFinding.among(
        () -> history.isPresent() ? findReplacedHistory(history) : findWritesAfterRestore(catalog),
        () -> findRenamedPlan(catalog, own, now),
        () -> findUnknownInOtherRepository(catalog, known),
        () -> findUnknownRestore(catalog, known));
  }

  private Optional<Sign> findReplacedHistory(Optional<String> history) throws IOException {
    return findHeir(history)
        .map(heir ->
            new Sign(
                "--history does not name the newest history: " + heir,
                Advice.of("join that cluster, or recover it: run the command without --history"),
                "To lose those writes"));
  }

  private Optional<Sign> findWritesAfterRestore(Catalog catalog) throws IOException {
    for (ClusterGeneration generation : new ClusterGenerations(catalog).current()) {
      Optional<Predecessor> old = plans.findOutdated(catalog, generation);
      if (old.isPresent()) {
        return Optional.of(
            new Sign(
                old.get().findLaterWrites().orElseThrow(),
                Advice.of(
                        "for those, and to lose what the restored cluster has written, write this plan and run the command with --directory ignore: ")
                    .run(
                        "fireweed recover REPO --history "
                            + ShellWord.of(old.get().furthest().id())),
                "To go on without them"));
      }
    }
    return Optional.empty();
  }

  private Optional<Sign> findRenamedPlan(Catalog catalog, Optional<Long> own, Instant now)
      throws IOException {
    return RenamedPlan.find(plans, catalog, own, now)
        .map(misnamed ->
            new Sign(
                "a second recovery would make a second cluster: " + misnamed.told(),
                Advice.of(misnamed.advice()),
                "If that was for a clone"));
  }

  private Optional<Sign> findUnknownInOtherRepository(Catalog catalog, Set<Long> known)
      throws IOException {
    OtherRepository other = backups.other();

    String join = "join that cluster, or recover it: run the command " + other.switching();
    for (Plan plan : other.plans()) {
      if (plan.hasReplaced() && plan.findClusterId().filter(known::contains).isEmpty()) {
        return Optional.of(
            new Sign(
                REPLACED + "plan " + plan.id() + " of the other repository has made one",
                Advice.of(join),
                "If it is gone with all its writes"));
      }
    }
    OtherRepository.Contents there = other.contents();
    Map<Long, Long> clusters = new HashMap<>(there.saved());
    there.restored().forEach((id, revision) -> clusters.merge(id, revision, Math::max));
    for (Map.Entry<Long, Long> entry : clusters.entrySet()) {
      long cluster = entry.getKey();
      long revision = entry.getValue();
      boolean isUnknown = cluster != 0 && !known.contains(cluster);
      if (isUnknown && revision >= RemoteBackups.revisionOf(catalog)) {
        return Optional.of(
            new Sign(
                REPLACED
                    + "the other repository knows %s at revision %d, which may run elsewhere"
                        .formatted(new ClusterId(cluster), revision),
                Advice.of(join),
                "If it was a trial, or is gone"));
      }
    }
    return Optional.empty();
  }

  private Optional<Sign> findUnknownRestore(Catalog catalog, Set<Long> known) throws IOException {
    for (RestoreRecord restore : RestoreGraph.of(catalog).afterLastWrite()) {
      if (!known.contains(restore.clusterId()) && !RestoreGraph.isPlanned(restore, plans.all())) {
        return Optional.of(
            new Sign(
                REPLACED
                    + "%s was restored at %s, after the last saved write of its source, and may run elsewhere"
                        .formatted(
                            new ClusterId(restore.clusterId()),
                            restore.time().truncatedTo(ChronoUnit.SECONDS)),
                Advice.of("if that cluster runs, back it up and join it"),
                "If it was a trial, or is gone"));
      }
    }
    return Optional.empty();
  }

  /// Describes the cluster that has replaced the backup history which `--history` names, unless
  /// that cluster was abandoned.
  public Optional<String> findHeir(Optional<String> history) throws IOException {
    if (history.isEmpty()) {
      return Optional.empty();
    }
    ClusterGenerations generations = new ClusterGenerations(backups.catalog());
    ClusterGeneration named = generations.choose(new Moment.Latest(), history);
    Optional<Folder> heir = generations.findSuccessor(named);
    return plans.findAbandoned(heir.flatMap(Folder::findClusterId)).isPresent()
        ? Optional.empty()
        : heir.map(folder -> Replacements.describeSuccessor(named, folder));
  }

  /// Returns the recent restores, which a new recovery plan records so that it can recognize later
  /// restores. The plan records several, because the newest record may expire from the repository.
  public SeenRestores seenRestores() throws IOException {
    return SeenRestores.of(
        backups
            .other()
            .listFromBoth(
                backups.catalog(),
                plans.all(),
                (listed, _) ->
                    unplannedNewestFirst(RestoreGraph.of(listed).all())
                        .limit(RestoreGraph.MAX_RECENT)
                        .toList()));
  }

  /// {@return the restores that created a cluster without a plan of this repository, newest first}
  private Stream<RestoreRecord> unplannedNewestFirst(List<RestoreRecord> restores) {
    return restores.reversed().stream()
        .filter(
            restore -> restore.clusterId() != 0 && !RestoreGraph.isPlanned(restore, plans.all()));
  }

  /// Returns the newest restore in each repository, if a plan did not know of it when the plan was
  /// opened. The other repository may have been unreachable then, so a restore there counts only if
  /// its cluster may still be running.
  private List<RestoreRecord> restoredSince(PlanDefinition definition, Instant now)
      throws IOException {
    Stream<RestoreRecord> own = unplannedNewestFirst(RestoreGraph.of(backups.catalog()).all());
    if (definition.sawRestores().isEmpty()) {
      return own.filter(one -> one.time().isAfter(definition.time()) && one.time().isBefore(now))
          .limit(1)
          .toList();
    }
    List<Plan> idle = new ArrayList<>();
    for (Plan plan : backups.other().plans()) {
      if (!plan.hasReplaced()) {
        idle.add(plan);
      }
    }
    List<RestoreRecord> elsewhere =
        backups
            .other()
            .list((there, _) ->
                unplannedNewestFirst(RestoreGraph.of(there).afterLastWrite())
                    .filter(one -> !definition.oldClusters().contains(one.clusterId()))
                    .filter(one -> !RestoreGraph.isPlanned(one, idle))
                    .limit(1)
                    .toList());
    return Stream.concat(elsewhere.stream(), own.limit(1))
        .filter(one -> !definition.sawRestores().orElseThrow().has(one.time()))
        .toList();
  }

  /// Lists clusters that were restored since a recovery plan was opened.
  private List<Long> clustersRestoredSince(Plan plan, Instant now) throws IOException {
    Set<Long> known = new HashSet<>(plan.definition().oldClusters());
    plan.findClusterId().ifPresent(known::add);
    List<Long> later = new ArrayList<>();
    backups.catalog().folders().stream()
        .flatMap(folder -> folder.record().stream())
        .filter(record -> record.restore().isPresent() && !known.contains(record.clusterId()))
        .map(HistoryRecord::clusterId)
        .forEach(later::add);
    for (RestoreRecord restore : restoredSince(plan.definition(), now)) {
      later.add(restore.clusterId());
    }
    for (Plan other : backups.other().plans()) {
      if (other.hasReplaced() && other.definition().time().isAfter(plan.definition().time())) {
        other.findClusterId().ifPresent(later::add);
      }
    }
    Optional<RenamedPlan> misnamed =
        RenamedPlan.find(plans, backups.catalog(), Optional.empty(), now);
    if (misnamed.isPresent() && misnamed.get().plan().hasReplaced()) {
      misnamed.get().plan().findClusterId().ifPresent(later::add);
    }
    return later;
  }

  /// Refuses a recovery plan if another cluster was restored since the plan was opened. Once a
  /// member has joined the plan's cluster, the other cluster counts only if it has backups.
  public void requireNotOvertaken(Plan plan, Instant now) throws IOException {
    boolean hasNoMember = plan.having(Step.IN).isEmpty();
    Optional<Long> later =
        clustersRestoredSince(plan, now).reversed().stream()
            .filter(cluster -> hasNoMember || backups.catalog().hasBackupsOf(cluster))
            .findFirst();
    if (later.isPresent()) {
      throw new RefusedException(
          Code.PLAN_OUTDATED,
          "plan %s would create a second cluster: %s was restored since it was opened"
              .formatted(plan.id(), new ClusterId(later.get())),
          Advice.of("end this plan: ")
              .run("fireweed recover cancel REPO --id " + plan.id())
              .and(
                  "; then join that cluster, or recover it. If it was only a trial, write a new plan: ")
              .run("fireweed recover REPO"));
    }
  }
}
