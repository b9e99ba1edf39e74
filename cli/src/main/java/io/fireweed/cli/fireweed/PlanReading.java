package io.fireweed.cli.fireweed;

import io.fireweed.archive.object.Repository;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.archive.store.Stores;
import io.fireweed.cli.command.Failures;
import io.fireweed.recovery.node.Guard;
import io.fireweed.recovery.plan.Plan;
import io.fireweed.recovery.plan.Plans;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// The plans of one repository, read beside whatever else is waited for.
final class PlanReading {
  private static final Duration STORE_LIMIT = Duration.ofSeconds(5);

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
}
