package io.fireweed.cli.fireweed;

import io.fireweed.archive.object.Repository;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.store.ObjectStore;
import io.fireweed.archive.store.Stores;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.node.Guard;
import io.fireweed.recovery.node.Machine;
import io.fireweed.recovery.plan.Plans;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// `fireweed node guard`, which `fireweed-guard.service` runs before etcd.
final class GuardVerb {
  private static final Duration STORE_LIMIT = Duration.ofSeconds(5);
  private static final String DETAILS =
      """
      Ends with 4 if etcd must not start here: a recovery has replaced its cluster or counts on its
      being stopped, or its directory is a copy of another member's. In every other case it ends with
      0: without a configuration, without member: in it, and if the store does not answer within 5 s.
      """;

  private GuardVerb() {}

  static Command command() {
    return new Command(
        "guard",
        "[-c FILE]",
        "Keeps a member of a replaced cluster from starting",
        DETAILS,
        RepositoryAccess.flags(ThisMachine.idFlag()),
        new Command.Body.Leaf(ArgumentCount.exactly(0), GuardVerb::run));
  }

  private static ExitCode run(Invocation call) {
    Optional<RefusedException> objection = Optional.empty();
    try {
      objection = findObjection(call);
    } catch (TimeoutException silent) {
      PastPoint.note(
          call,
          "etcd may start: the store did not answer within " + STORE_LIMIT.toSeconds() + " s");
    } catch (ExecutionException failure) {
      PastPoint.note(
          call,
          "etcd may start: "
              + Failures.message(Objects.requireNonNullElse(failure.getCause(), failure)));
    } catch (IOException | RuntimeException failure) {
      PastPoint.note(call, "etcd may start: " + Failures.message(failure));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (objection.isPresent()) {
      throw objection.get();
    }
    return ExitCode.DONE;
  }

  private static Optional<RefusedException> findObjection(Invocation call)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Settings settings = Configuration.read(call);
    if (settings.member().isEmpty()) {
      return Optional.empty();
    }
    Machine machine = NodeVerbs.machine(call, settings);
    Guard guard = new Guard(machine);
    Optional<RefusedException> local = guard.findLocalObjection();
    if (local.isPresent()) {
      return local;
    }
    FutureTask<Plans> reading =
        new FutureTask<>(
            () -> {
              try (ObjectStore store = Stores.open(settings.repository(), settings.environment())) {
                return new Plans(new Repository(store, settings.keys()), machine.cluster().name());
              }
            });
    Thread.ofPlatform().daemon().start(reading);
    return guard.findObjection(
        reading.get(STORE_LIMIT.toMillis(), TimeUnit.MILLISECONDS), Instant.now());
  }
}
