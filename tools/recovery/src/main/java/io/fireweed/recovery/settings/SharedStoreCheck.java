package io.fireweed.recovery.settings;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.MountTable;
import io.fireweed.host.Room;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Checks that other machines can see a repository. A folder on a local disk may be a different
/// repository on each machine.
public final class SharedStoreCheck {
  private SharedStoreCheck() {}

  /// {@return whether the repository is a folder that is not known to be on a network disk}
  static boolean isOnOwnDisk(Repository repository) throws IOException {
    String location = repository.store().location();
    return location.startsWith("file:")
        && Room.findType(Path.of(location.substring("file:".length())))
            .filter(MountTable::isShare)
            .isEmpty();
  }

  /// {@return whether the repository is local, and no second machine has written to it}
  public static boolean mayBeUnshared(Catalog catalog) throws IOException {
    return !Alarms.isShared(catalog) && isOnOwnDisk(catalog.repository());
  }

  public static Finding flaw(Repository repository) {
    return new Finding(
        Code.REPOSITORY_NOT_SHARED,
        "the repository must be a place that all machines share, but "
            + repository.store().location()
            + " is on this machine's own disk, and no machine with another machine-id has saved there",
        Advice.of(
                "name a store or a network disk; if the others do reach this one, give each its own machine-id, and run there: ")
            .runAnywhere("fireweed backup"));
  }

  /// {@return advice to append to a wait for other machines, if they may not see this repository;
  /// otherwise an empty text}
  public static String adviceIfUnshared(CommandContext context, Plan plan) throws IOException {
    boolean isHeard =
        Stream.of(Step.ADDRESSES, Step.VOTERS, Step.DOWN, Step.REPORT)
                .flatMap(step -> plan.having(step).stream())
                .anyMatch(name -> !PlanDefinition.memberOf(name).equals(context.machine().name()))
            || plan.find(Step.OPEN, "")
                .flatMap(label -> label.find("by"))
                .filter(name -> !name.equals(context.machine().name()))
                .isPresent();
    return !isHeard
            && context.options().access() == NodeOptions.Access.SHARED
            && mayBeUnshared(context.backups().catalog())
        ? ". The repository is on this machine's own disk, and no other has saved to it: if they have one each, they must all use the same, or a copy with --from"
        : "";
  }
}
