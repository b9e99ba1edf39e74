package io.fireweed.recovery.node;

import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import io.fireweed.recovery.plan.Step;
import java.io.IOException;
import java.time.Instant;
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
    this.directories = new Directories(machine.place());
  }

  /// {@return why it may not, by the directory alone}
  public Optional<RefusedException> findLocalObjection() throws IOException {
    if (directories.findNote().filter(note -> !note.unstarted().isEmpty()).isPresent()) {
      return objection(
          "a command of fireweed node that was interrupted while it replaced it",
          "run that command again");
    }
    return findCopied()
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

  /// {@return the mark of a directory that was built elsewhere}
  Optional<RecoveryMark> findCopied() throws IOException {
    return RecoveryMark.find(directories.disk(), machine.place())
        .filter(
            mark -> !mark.member().equals(machine.name()) || !mark.machine().equals(machine.id()));
  }

  /// {@return why it may not, by the plans}
  public Optional<RefusedException> findObjection(Plans plans, Instant now) throws IOException {
    Optional<Long> cluster = directories.findWholeIdentity().map(WalMetadata::clusterId);
    String name = machine.name();
    boolean isNewest = true;
    for (Plan plan : plans.all().reversed()) {
      Plan.State state = plan.state(now);
      if (state == Plan.State.CANCELLED) {
        continue;
      }
      boolean isOld = cluster.filter(plan.opening().oldClusters()::contains).isPresent();
      // Without a directory etcd would found the old cluster again, from its flags.
      boolean isEmpty = cluster.isEmpty() && isNewest && plan.opening().names().contains(name);
      if (!plan.having(Step.BUILT).isEmpty()) {
        if (isOld || (isEmpty && (state == Plan.State.OPEN || !plan.has(Step.IN, name)))) {
          return objection(
              (isOld ? "a member of the cluster that" : "no member of the cluster with which")
                  + " plan "
                  + plan.id()
                  + " has replaced"
                  + (isOld ? "" : " the old one"),
              JOIN + ". To give that plan up: fireweed recover cancel REPO --id " + plan.id());
        }
        isNewest = false;
      } else if (state == Plan.State.OPEN
          && (isOld || isEmpty)
          && Stream.of(Step.DOWN, Step.REPORT, Step.LOST, Step.WITHOUT)
              .anyMatch(step -> plan.has(step, name))) {
        return objection(
            "that plan " + plan.id() + " counts on its member being stopped",
            "go on with: fireweed node recover; or give the plan up: fireweed recover cancel REPO");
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
