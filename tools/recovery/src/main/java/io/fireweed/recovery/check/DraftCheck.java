package io.fireweed.recovery.check;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.text.ListText;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Refuses to draft a recovery plan that must not be written. These checks need no machine, so
/// `fireweed recover` and `doctor` run them too.
public record DraftCheck(BackupView backups, Plans plans) {

  public static void requireNoneOpen(Plans plans, Instant now) throws IOException {
    Optional<Plan> open = plans.findOpen(now);
    if (open.isPresent()) {
      throw alreadyOpen(open.get());
    }
  }

  public static RefusedException alreadyOpen(Plan plan) {
    return new RefusedException(
        Code.RECOVERY_IN_PROGRESS,
        "cannot write a new plan: plan " + plan.id() + " is still open",
        Advice.of("see it with: ")
            .run("fireweed recover status REPO")
            .and("; to write another, first: ")
            .run("fireweed recover cancel REPO"));
  }

  /// Refuses to supersede a plan under way that has expired only by this machine's clock. A backup
  /// from after the expiry confirms that the time has really passed.
  public void requireNoneUnderWay(Instant now) {
    for (Plan plan : plans.all()) {
      Instant opened = plan.definition().time();
      if (plan.definition().number() == plans.nextNumber() - 1
          && plan.state(now) == Plan.State.EXPIRED
          && !plan.isAheadOf(now)
          && !(plan.having(Step.DOWN).isEmpty() && plan.having(Step.REPORT).isEmpty())
          && backups.catalog().folders().stream()
              .noneMatch(folder ->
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

  /// Refuses to leave out a voter that the cluster has listed by name, because the backups hold a
  /// row without a name for it. A member without a name otherwise counts as never started.
  public void requireListedVoters(PlanDefinition draft) {
    if (draft.choice() == PlanDefinition.Choice.GIVEN
        || draft.oldVoters().stream().noneMatch(Peer::isUnnamed)) {
      return;
    }
    List<String> planned = Peer.names(draft.members());
    List<String> listed =
        backups.catalog().folders().stream()
            .filter(folder -> folder.id().equals(draft.history()))
            .flatMap(folder -> folder.head().stream())
            .flatMap(head -> head.notes(Head.VOTER).stream())
            .filter(name -> !name.isEmpty())
            .toList();
    if (!Peer.names(draft.oldVoters()).containsAll(listed)) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "cannot plan a recovery: the cluster has listed the voters %s, but its newest backup names only %s"
              .formatted(ListText.of(listed), ListText.of(planned)),
          Advice.of("if the cluster runs: ")
              .run("fireweed backup -c FILE")
              .and("; if it is lost, name its members: ")
              .run("fireweed recover REPO --members MEMBERS"));
    }
  }

  /// Refuses to choose the backups of a cluster that the operator has given up.
  public void requireNotAbandoned(BackupView.Saved newest) throws IOException {
    Optional<Folder> folder =
        backups.catalog().folders().stream()
            .filter(one -> one.id().equals(newest.history()))
            .findFirst();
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

  /// Refuses a plan without members, or with two members that share a name or a peer URL.
  public static void requireDistinctMembers(PlanDefinition definition) {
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
  }

  public static void requireFounderAmongMembers(PlanDefinition definition) {
    List<String> names = Peer.names(definition.members());
    if (!names.containsAll(definition.founder().stream().toList())) {
      throw new RefusedException(
          Code.WRONG_MEMBERS,
          "cannot write a plan: the founder %s is not among the members %s"
              .formatted(definition.founder().orElseThrow(), String.join(", ", names)),
          Advice.of(
                  "correct member.founder or member.name. A learner is a member only if you name it; to choose the members: ")
              .run("fireweed recover REPO --members members.yaml --founder NAME"));
    }
  }

  /// Derives the new cluster's members as a trial, so that a wrong peer URL is refused before the
  /// plan exists.
  public static void requireValidCluster(PlanDefinition definition) {
    NewCluster _ = definition.clusterOf(Peer.names(definition.members()));
  }
}
