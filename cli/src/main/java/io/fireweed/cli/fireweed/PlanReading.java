package io.fireweed.cli.fireweed;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.archive.store.Stores;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.node.Guard;
import io.fireweed.recovery.node.OtherRepository;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// The plans of one repository, read beside whatever else is waited for.
final class PlanReading {
  private static final Duration STORE_LIMIT = Duration.ofSeconds(5);

  private static final Duration LIST_LIMIT = Duration.ofMinutes(1);

  private final FutureTask<List<Plan>> reading;
  private final long deadline = System.nanoTime() + STORE_LIMIT.toNanos();

  PlanReading(Settings settings, String location, String cluster) {
    this.reading =
        new FutureTask<>(
            () -> {
              try (ObjectStore store = Stores.open(location, settings.environment())) {
                return Guard.read(new Plans(new Repository(store, settings.keys()), cluster));
              }
            });
    Thread.ofPlatform().daemon().start(reading);
  }

  /// {@return whether every repository tells in time that it has nothing of a cluster}
  static boolean lacksBackups(Settings settings, String cluster) {
    FutureTask<Boolean> listing =
        new FutureTask<>(
            () -> {
              for (String location : settings.repositories()) {
                try (ObjectStore store = Stores.open(location, settings.environment())) {
                  // A disk that is not mounted is empty too.
                  if (!store.exists(Repository.MARK) || !store.list(cluster + "/").isEmpty()) {
                    return false;
                  }
                }
              }
              return true;
            });
    Thread.ofPlatform().daemon().start(listing);
    try {
      return listing.get(STORE_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException silent) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// {@return none if the store does not tell in time}
  ///
  /// @param silence hears why not
  List<Plan> await(Consumer<String> silence) {
    try {
      return reading.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException silent) {
      silence.accept("the store did not answer within " + STORE_LIMIT.toSeconds() + " s");
    } catch (ExecutionException failure) {
      silence.accept(Failures.message(Objects.requireNonNullElse(failure.getCause(), failure)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return List.of();
  }

  /// Reads the other repository, and refuses to begin where that has a plan under way: two would
  /// make two clusters.
  static OtherRepository readOther(Invocation call, Settings settings, String cluster) {
    if (settings.second().isEmpty()) {
      return OtherRepository.NONE;
    }
    boolean isSwapped = call.isOn(Configuration.SECOND);
    String switching = (isSwapped ? "without" : "with") + " --" + Configuration.SECOND;
    List<String> silences = new ArrayList<>();
    List<Plan> plans =
        new PlanReading(settings, settings.second().get(), cluster).await(silences::add);
    if (!silences.isEmpty()) {
      call.terminal()
          .err()
          .println(
              "warning: make sure that no machine recovers by the other repository, whose plans cannot be read: "
                  + silences.getFirst());
      return OtherRepository.NONE;
    }
    Optional<Plan> open =
        plans.stream().filter(plan -> plan.state(Instant.now()) == Plan.State.OPEN).findFirst();
    if (open.isPresent()) {
      throw new RefusedException(
          "expected no open plan in the "
              + (isSwapped ? "first" : "second")
              + " repository, found "
              + open.get().id(),
          "all machines must use the same: run this command "
              + switching
              + ", or cancel that plan");
    }
    return list(call, settings, cluster, new OtherRepository(plans, 0, Map.of(), switching));
  }

  /// {@return what is known of the other repository, with its backups if those can be listed}
  private static OtherRepository list(
      Invocation call, Settings settings, String cluster, OtherRepository known) {
    String location = settings.second().orElseThrow();
    FutureTask<OtherRepository> listing =
        new FutureTask<>(
            () -> {
              try (ObjectStore store = Stores.open(location, settings.environment())) {
                return OtherRepository.of(
                    known.plans(),
                    Catalog.read(new Repository(store, settings.keys()), cluster + "/"),
                    known.switching());
              }
            });
    Thread.ofPlatform().daemon().start(listing);
    try {
      return listing.get(LIST_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException silent) {
      call.terminal()
          .err()
          .println("warning: the other repository cannot be listed, and may have later writes");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return known;
  }
}
