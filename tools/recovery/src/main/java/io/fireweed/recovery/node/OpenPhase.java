package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.evidence.SuccessorSearch;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.locks.DroppedLocks;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Rewind;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/// Drafts a plan from what the backups know of the cluster. It also builds the restore point, so
/// that no plan is written for backups that cannot be restored.
public record OpenPhase(BackupView backups, Plans plans) {
  /// A plan that is not written yet.
  ///
  /// @param revision that the repository alone gives
  public record Draft(PlanDefinition definition, long revision, long dbBytes, List<Advice> losses) {
    public Draft dropping(DroppedLocks locks) {
      return new Draft(definition.dropping(locks), revision, dbBytes, losses);
    }
  }

  /// @param members the new members; empty to keep those of the lost cluster
  public Draft draft(
      Moment moment,
      Optional<String> history,
      Optional<List<Peer>> members,
      Optional<String> founder,
      Instant now)
      throws IOException {
    requireNoneUnderWay(now);
    BackupView.Saved newest = backups.read(new Moment.Latest(), history);
    if (history.isEmpty()) {
      requireNotAbandoned(newest);
    }
    BackupView.Saved point =
        moment instanceof Moment.Latest ? newest : backups.read(moment, history);
    OldMembers oldMembers = oldMembers(newest, history);
    // The cluster of an earlier plan may have run, or still run, without a backup.
    SequencedSet<Long> clusters = new LinkedHashSet<>();
    backups.catalog().folders().forEach(folder -> folder.findClusterId().ifPresent(clusters::add));
    for (Plan earlier : plans.all()) {
      earlier.findClusterId().ifPresent(clusters::add);
    }
    findExtracted(newest).ifPresent(clusters::add);
    PlanDefinition definition =
        new PlanDefinition(
            HistoryRecord.newId(),
            plans.cluster(),
            plans.nextNumber(),
            now,
            point.history(),
            moment instanceof Moment.Latest && history.isEmpty()
                ? PlanDefinition.Scope.WHOLE_CLUSTER
                : PlanDefinition.Scope.NAMED_HISTORY,
            moment instanceof Moment.Latest
                ? Optional.empty()
                : Optional.of(
                    new Rewind(
                        point.revision(),
                        moment.word(),
                        point.ends().stream().map(ObjectName::digest).toList(),
                        point.losses().stream().map(Advice::text).toList())),
            List.copyOf(clusters),
            oldMembers.voters(),
            Peer.names(oldMembers.learners()),
            oldMembers.learners().stream()
                .flatMap(learner -> learner.clientUrls().stream())
                .toList(),
            Peer.toBeMade(members.orElse(oldMembers.usual())),
            members.isPresent() ? PlanDefinition.Choice.GIVEN : PlanDefinition.Choice.AS_THEY_WERE,
            founder,
            Optional.of(new SuccessorSearch(backups, plans).seenRestores()));
    require(definition);
    return new Draft(definition, point.revision(), point.dbBytes(), point.losses());
  }

  /// {@return the cluster that was restored from an extract of all that the backups have}
  ///
  /// Its disks count even before its first backup. After an extract of an earlier point, the
  /// operator has to choose between them and the backups.
  private Optional<Long> findExtracted(BackupView.Saved newest) throws IOException {
    Catalog catalog = backups.catalog();
    List<RestoreRecord> extracts = catalog.extracts();
    return RestoreGraph.of(catalog).all().reversed().stream()
        .findFirst()
        .filter(last -> !last.isExtract() && extracts.stream().anyMatch(last::isSameCall))
        .filter(
            last ->
                newest.generation().contains(last.history())
                    && last.revision() >= newest.revision())
        .filter(
            last ->
                Predecessor.of(catalog, last).stream()
                    .allMatch(old -> old.findLaterWrites().isEmpty()))
        .map(RestoreRecord::clusterId);
  }

  /// The members of the lost cluster.
  ///
  /// @param usual the new members, unless the operator names others
  private record OldMembers(List<Peer> voters, List<Peer> learners, List<Peer> usual) {
    static OldMembers of(List<MemberRow> rows) {
      List<MemberRow> voters =
          rows.stream().filter(row -> row.role() == MemberRow.Role.VOTER).toList();
      // After a restore by 3.4, a base lists each member under its former id too.
      Set<Map.Entry<String, List<String>>> seen = new HashSet<>();
      return new OldMembers(
          voters.stream().map(Peer::of).toList(),
          rows.stream()
              .filter(row -> row.role() != MemberRow.Role.VOTER && !row.name().isEmpty())
              .map(Peer::of)
              .toList(),
          voters.stream()
              .filter(
                  row -> !row.name().isEmpty() && seen.add(Map.entry(row.name(), row.peerUrls())))
              .map(Peer::of)
              .toList());
    }

    static OldMembers madeBy(Plan plan) throws IOException {
      return new OldMembers(votersOf(plan), List.of(), plan.definition().members());
    }

    OldMembers withVoters(List<Peer> later) {
      return new OldMembers(later, learners, later);
    }
  }

  /// {@return the members that the backups saw, unless an earlier plan knows of later changes}
  private OldMembers oldMembers(BackupView.Saved newest, Optional<String> history)
      throws IOException {
    OldMembers oldMembers = OldMembers.of(newest.members());
    // If the chosen history was replaced, all plans from then on are newer than its backups.
    boolean isReplaced = new SuccessorSearch(backups, plans).findHeir(history).isPresent();
    boolean isPassed = false;
    for (Plan earlier : plans.all()) {
      boolean isOfThisLine =
          newest.generation().contains(earlier.definition().history())
              || isToReplace(earlier, newest);
      isPassed |= isReplaced && isOfThisLine;
      if (earlier.hasReplaced()) {
        boolean knowsBetter =
            isPassed
                || (BackupLineage.isSaved(backups.catalog(), earlier.findClusterId().orElseThrow())
                    ? hasJoinedSince(earlier, newest.membersRevision(), oldMembers.voters())
                    : isOfThisLine);
        oldMembers = knowsBetter ? OldMembers.madeBy(earlier) : oldMembers;
      } else if (isOfThisLine) {
        oldMembers =
            findLaterVoters(earlier, newest.revision())
                .map(oldMembers::withVoters)
                .orElse(oldMembers);
      }
    }
    return oldMembers;
  }

  /// {@return whether a plan replaces the restored cluster of these backups} The plan itself may
  /// name an earlier history.
  private boolean isToReplace(Plan plan, BackupView.Saved saved) {
    return findFolder(saved)
        .flatMap(Folder::record)
        .filter(
            record ->
                record.restore().isPresent()
                    && plan.definition().oldClusters().contains(record.clusterId()))
        .isPresent();
  }

  private Optional<Folder> findFolder(BackupView.Saved saved) {
    return backups.catalog().folders().stream()
        .filter(one -> one.id().equals(saved.history()))
        .findFirst();
  }

  private void requireNotAbandoned(BackupView.Saved newest) throws IOException {
    Optional<Folder> folder = findFolder(newest);
    Optional<Long> cluster = folder.flatMap(Folder::findClusterId);
    Optional<Plan> here = plans.findAbandoned(cluster);
    Optional<Plan> plan =
        here.isPresent() ? here : cluster.map(Plans.abandoned(backups.other().plans())::get);
    if (plan.isPresent()) {
      // The histories of the other repository have other ids.
      Optional<String> before =
          here.map(one -> one.definition().history())
              .or(() -> folder.flatMap(Folder::record).flatMap(HistoryRecord::continues));
      throw new RefusedException(
          Code.SEVERAL_HISTORIES,
          "cannot choose what to recover: the newest backups belong to the cluster that was given up with plan "
              + plan.get().id(),
          "for the cluster before it, run the command again with --history %s; for that one after all, with --history %s"
              .formatted(before.orElse("ID"), newest.history()));
    }
  }

  /// {@return the voters that an earlier plan has learnt from a member with that revision}
  private static Optional<List<Peer>> findLaterVoters(Plan earlier, long revision)
      throws IOException {
    Optional<Roster> told = earlier.findRoster().filter(roster -> roster.revision() >= revision);
    return earlier.findLaterVoters(revision).or(() -> told.map(Roster::voters));
  }

  /// Refuses to supersede a plan under way that has expired only by this machine's clock. A backup
  /// from after the expiry confirms that the time has really passed.
  private void requireNoneUnderWay(Instant now) {
    for (Plan plan : plans.all()) {
      Instant opened = plan.definition().time();
      if (plan.definition().number() == plans.nextNumber() - 1
          && plan.state(now) == Plan.State.EXPIRED
          && !plan.isAheadOf(now)
          && !(plan.having(Step.DOWN).isEmpty() && plan.having(Step.REPORT).isEmpty())
          && backups.catalog().folders().stream()
              .noneMatch(
                  folder ->
                      folder.reached().isAfter(opened)
                          && plan.state(folder.reached()) == Plan.State.EXPIRED)) {
        throw new RefusedException(
            Code.PLAN_NOT_OPEN,
            "cannot open a new plan: plan %s of %s is unfinished, and has expired only by this machine's clock, which says %s"
                .formatted(plan.id(), opened, now),
            Advice.of("set this machine's clock; if it is right: ")
                .run("fireweed recover cancel REPO --id " + plan.id())
                .and(", then this command again"));
      }
    }
  }

  /// {@return whether a member came in after the last backup had seen the voters}
  private static boolean hasJoinedSince(Plan plan, long revision, List<Peer> seen)
      throws IOException {
    for (String name : plan.having(Step.IN)) {
      if (!Peer.names(seen).contains(name)
          && plan.find(Step.IN, name)
              .filter(label -> label.number("revision") >= revision)
              .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /// {@return the voters of the cluster that a plan makes}
  static List<Peer> votersOf(Plan plan) throws IOException {
    List<String> starters =
        plan.findRecoveryPoint().map(RecoveryPoint::voters).orElse(plan.starters());
    List<Peer> voters = new ArrayList<>();
    for (Peer member : plan.definition().members()) {
      Optional<Long> joined =
          plan.find(Step.IN, member.name()).map(label -> label.number("member"));
      if (joined.isPresent() || starters.contains(member.name())) {
        voters.add(
            new Peer(
                member.name(),
                joined.orElse(MemberId.atBootstrap(member.peerUrls(), plan.id()).value()),
                member.peerUrls(),
                member.clientUrls()));
      }
    }
    return voters;
  }

  private static void require(PlanDefinition definition) {
    List<String> names = Peer.names(definition.members());
    List<String> urls =
        definition.members().stream().flatMap(member -> member.peerUrls().stream()).toList();
    if (names.isEmpty()
        || Set.copyOf(names).size() < names.size()
        || Set.copyOf(urls).size() < urls.size()) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "cannot write a plan: each member needs its own name and peer URLs, but "
              + (names.isEmpty()
                  ? "no member is known"
                  : "the members are "
                      + String.join(", ", names)
                      + " at "
                      + String.join(", ", urls)),
          Advice.of("name them: ").run("fireweed recover REPO --members members.yaml"));
    }
    if (!names.containsAll(definition.founder().stream().toList())) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "cannot write a plan: the founder %s is not among the members %s"
              .formatted(definition.founder().orElseThrow(), String.join(", ", names)),
          Advice.of("correct member.founder or member.name; for other members: ")
              .run("fireweed recover REPO --members members.yaml --founder NAME"));
    }
    NewCluster _ = definition.clusterOf(names);
  }
}
