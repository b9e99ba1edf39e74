package io.fireweed.cli.fireweed;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.BuiltPoint;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.Stores;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.node.OtherRepository;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.repository.OpenRepository;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// The repository of the configuration that a call does not use.
final class OtherPlace {
  private OtherPlace() {}

  /// @param used the repository of the call, whose keys open the other too
  static OtherRepository of(
      Invocation call, Settings settings, OpenRepository used, String cluster) {
    return of(call, settings, used.repository().keys(), cluster);
  }

  /// {@return the same where a call may name its repository} Only the configuration's has another.
  static OtherRepository beside(Invocation call, Optional<String> location, String cluster)
      throws IOException {
    return RepositoryFlags.findSettings(call, location)
        .filter(
            settings ->
                RepositoryFlags.isSame(
                    location.orElse(settings.repository()), settings.repository()))
        .map(settings -> of(call, settings, settings.keys(), cluster))
        .orElse(OtherRepository.NONE);
  }

  /// Beside a cluster that runs, one repository is always a little ahead. So this is no loss.
  static void warnIfFurther(Invocation call, Optional<String> location, BuiltPoint newest)
      throws IOException {
    try (OtherRepository other = beside(call, location, newest.route().folder().cluster())) {
      long there = other.revision();
      if (there > newest.revision()) {
        call.terminal()
            .err()
            .println(
                "warning: this point is revision %d, and the other repository has up to %d; for those, restore @latest %s"
                    .formatted(newest.revision(), there, other.switching()));
      }
    }
  }

  private static OtherRepository of(Invocation call, Settings settings, Keys keys, String cluster) {
    return settings
        .second()
        .map(
            location ->
                new OtherRepository(
                    () -> new Repository(Stores.open(location, settings.environment()), keys),
                    cluster,
                    (call.isOn(Configuration.SECOND) ? "without" : "with")
                        + " --"
                        + Configuration.SECOND,
                    call.terminal().err()::println))
        .orElse(OtherRepository.NONE);
  }

  /// Two plans under way would make two clusters.
  static void requireNoOpenPlan(Invocation call, OtherRepository other) throws IOException {
    Optional<Plan> open =
        other.plans().stream()
            .filter(plan -> plan.state(Instant.now()) == Plan.State.OPEN)
            .findFirst();
    if (open.isPresent()) {
      throw new RefusedException(
          "expected no open plan in the "
              + (call.isOn(Configuration.SECOND) ? "first" : "second")
              + " repository, found "
              + open.get().id(),
          "all machines must use the same: run this command "
              + other.switching()
              + ", or cancel that plan");
    }
  }
}
