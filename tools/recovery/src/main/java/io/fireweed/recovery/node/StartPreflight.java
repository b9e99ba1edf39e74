package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.compare.Lookup;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Progress;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.safety.StartingChecks;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.point.ScratchFolders;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the backups for `fireweed node start`, and runs the [StartingChecks] that need them. It
/// comes after the guard, and before [MemberSwitch] starts etcd.
///
/// @param history the history that the operator has named
public record StartPreflight(
    Machine machine,
    Optional<String> history,
    NodeOptions.ClusterChoice clusterChoice,
    OtherRepository other,
    Waiter waiter,
    InstantSource clock) {
  /// Refuses a data directory that is empty or could lose writes. If the storage fails, the
  /// directory is still compared with the cluster and with this machine's files.
  ///
  /// @param plans empty if the storage does not answer
  public void requireStartable(Optional<Plans> plans, ScratchFolders folders, Progress progress)
      throws IOException {
    Optional<Catalog> catalog = plans.isEmpty() ? Optional.empty() : findBackups(plans.get());
    StartingChecks.atTheStart(machine, clusterChoice, catalog, other, waiter);
    try (Scratch scratch = folders.newScratch();
        ObjectStore nothing = Stores.open("file:" + scratch.fresh("no-backups"), Map.of())) {
      Repository standIn = new Repository(nothing, Keys.NONE);
      String name = machine.cluster().name();
      Catalog known = catalog.orElse(new Catalog(standIn, List.of(), List.of()));
      Backups backups = new Backups(known, name, scratch, progress, other, Optional.empty());
      Plans planned =
          catalog.isPresent() ? readAgain(plans.orElseThrow(), known) : new Plans(standIn, name);
      LocalContext.startingChecks(machine, history, clusterChoice, backups, planned, waiter, clock)
          .runSkippingUnreadable();
    } catch (UnavailableException | IOException failure) {
      if (Lookup.isInterruption(failure)) {
        throw failure;
      }
      waiter.warnSkipped(
          "could not check the data directory, because no temporary folder is usable (set TMPDIR): "
              + FailureText.of(failure));
    }
  }

  /// The catalog may have found the link key that authenticates the plans. If the storage has just
  /// failed, the plans from a moment ago will do.
  private static Plans readAgain(Plans plans, Catalog catalog) throws IOException {
    try {
      return new Plans(catalog.repository(), plans.cluster());
    } catch (UnavailableException | IOException failure) {
      if (Lookup.isInterruption(failure)) {
        throw failure;
      }
      return plans;
    }
  }

  private Optional<Catalog> findBackups(Plans plans) throws IOException {
    try {
      return Optional.of(Catalog.readRecent(plans.repository(), plans.cluster() + "/"));
    } catch (Fault | IOException failure) {
      if (Lookup.isInterruption(failure)) {
        throw failure;
      }
      waiter.warnSkipped(
          "the directory is not compared with the backups: " + FailureText.of(failure));
      return Optional.empty();
    }
  }
}
