package io.fireweed.recovery.node;

import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Opening;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether etcd may start on this machine's directory.
public final class Guard {
  private static final String JOIN =
      "bring this machine in with: fireweed node join; its directory is kept";

  private final Machine machine;
  private final Directories directories;

  public Guard(Machine machine) {
    this.machine = machine;
    this.directories = new Directories(new LocalDisk(), machine.place());
  }

  /// {@return the plans, with all read that the guard will ask them}
  public static List<Plan> read(Plans plans) throws IOException {
    for (Plan plan : plans.all()) {
      if (!plan.hasReplaced()) {
        Optional<Long> _ = plan.findClusterId();
      }
    }
    return plans.all();
  }

  /// {@return why it may not}
  ///
  /// @param plans the oldest first; none if the store does not answer
  public Optional<RefusedException> findObjection(List<Plan> plans, Instant now)
      throws IOException {
    Optional<RefusedException> local = findLocalObjection(plans, now);
    return local.isPresent() ? local : findPlannedObjection(plans, now);
  }

  /// Removes what would keep a member that may start from doing so on a day without the store.
  public void tidy(List<Plan> plans, Instant now) throws IOException {
    for (Plan plan : plans) {
      if (plan.state(now) != Plan.State.OPEN
          && directories
              .findNote()
              .filter(note -> note.isOfStop() && note.plan().equals(plan.id()))
              .isPresent()) {
        directories.disk().delete(directories.notePath());
      }
    }
    if (RecoveryMark.find(directories.disk(), machine.place())
        .filter(mark -> isOver(mark, plans, now))
        .isPresent()) {
      RecoveryMark.delete(directories.disk(), machine.place());
    }
  }

  private static boolean isOver(RecoveryMark mark, List<Plan> plans, Instant now) {
    return plans.stream()
        .anyMatch(plan -> plan.id().equals(mark.plan()) && plan.state(now) == Plan.State.FINISHED);
  }

  private Optional<RefusedException> findLocalObjection(List<Plan> plans, Instant now)
      throws IOException {
    Optional<String> stoppedFor =
        directories.findNote().filter(Directories.Note::isOfStop).map(Directories.Note::plan);
    if (stoppedFor.isPresent()
        && plans.stream().noneMatch(plan -> plan.id().equals(stoppedFor.get()))) {
      return objection(
          "its member stopped for plan " + stoppedFor.get() + ", of which the store tells nothing",
          "go on with: fireweed node recover; if that plan was given up, delete "
              + directories.notePath());
    }
    if (directories.findNote().filter(note -> !note.unstarted().isEmpty()).isPresent()) {
      return objection(
          "a command of fireweed node that was interrupted while it replaced it",
          "run that command again");
    }
    return findCopied(plans, now)
        .flatMap(
            mark ->
                objection(
                    "a copy of the one that was built for "
                        + mark.member()
                        + " on the machine "
                        + mark.machine(),
                    JOIN
                        + ". If the disk was moved, not copied, delete "
                        + RecoveryMark.path(machine.place())));
  }

  /// {@return the mark of a directory that was built elsewhere} Once its plan is over, a machine
  /// may change its id.
  Optional<RecoveryMark> findCopied(List<Plan> plans, Instant now) throws IOException {
    return RecoveryMark.find(directories.disk(), machine.place())
        .filter(
            mark ->
                !mark.member().equals(machine.name())
                    || !(mark.machine().equals(machine.id()) || isOver(mark, plans, now)));
  }

  private Optional<RefusedException> findPlannedObjection(List<Plan> plans, Instant now)
      throws IOException {
    Optional<Long> cluster = directories.findWholeIdentity().map(WalMetadata::clusterId);
    String name = machine.name();
    for (Plan plan : plans.reversed()) {
      if (plan.has(Step.ABANDONED, "")
          && cluster.isPresent()
          && cluster.equals(plan.findClusterId())) {
        return objection(
            "a member of the cluster of plan " + plan.id() + ", which was given up", JOIN);
      }
      // Without a directory etcd would found the old cluster again, from its flags.
      if (!cluster
          .map(plan.opening().oldClusters()::contains)
          .orElse(plan.opening().names().contains(name))) {
        continue;
      }
      if (plan.hasReplaced()) {
        return objection(
            (cluster.isPresent()
                    ? "a member of the cluster that plan %s has replaced"
                    : "no member of the cluster with which plan %s has replaced the old one")
                .formatted(plan.id()),
            JOIN + ". Or, " + plan.howToAbandon());
      }
      if ((plan.state(now) == Plan.State.OPEN || plan.isAheadOf(now))
          && plan.opening().number() == plans.getLast().opening().number()
          && Stream.of(Step.DOWN, Step.REPORT, Step.LOST, Step.WITHOUT)
              .anyMatch(step -> plan.has(step, name) || plan.has(step, Opening.formerSeat(name)))) {
        return objection(
            "that plan " + plan.id() + " counts on its member being stopped",
            "go on with: fireweed node recover; or give the plan up: fireweed recover cancel REPO --id "
                + plan.id());
      }
    }
    return Optional.empty();
  }

  private Optional<RefusedException> objection(String found, String hint) {
    return Optional.of(
        new RefusedException(
            machine.place().dataDir()
                + ": expected a directory that etcd may start on, found "
                + found,
            hint));
  }
}
