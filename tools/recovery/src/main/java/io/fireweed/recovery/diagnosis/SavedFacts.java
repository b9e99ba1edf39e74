package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.format.fault.FailureText;
import io.fireweed.host.Errand;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What the repository says about a cluster. Reading it needs no recovery kit.
///
/// @param massDeletion the pin that an agent has set because it recently saw a mass deletion
record SavedFacts(
    Catalog catalog,
    List<Plan> plans,
    PlanFacts planFacts,
    Diagnosis.Saved saved,
    Optional<Pin> massDeletion) {
  private static final Duration RECENT = Duration.ofHours(2);

  static SavedFacts read(Repository repository, Machine machine, Instant now) throws IOException {
    String cluster = machine.cluster().name();
    Catalog catalog = MachineCatalog.read(repository, machine);
    List<Plan> plans = SavedPlans.readFully(new Plans(repository, cluster));
    return new SavedFacts(
        catalog,
        plans,
        PlanFacts.of(plans, now),
        newestIn(catalog, now),
        new Pins(repository)
            .of(cluster).stream()
                .filter(
                    pin -> pin.maker() == Pin.Maker.AGENT && pin.time().plus(RECENT).isAfter(now))
                .findFirst());
  }

  /// {@return why nothing is known of the backups} A repository that is slow may well be sound.
  static Diagnosis.Saved.Unknown unknown(Errand<?> read, Exception failure) {
    return new Diagnosis.Saved.Unknown(
        read.isOverdue()
            ? "not known, because the repository has not answered in time; it may only be slow"
            : "the repository cannot be read: " + FailureText.of(failure));
  }

  static Diagnosis.Saved newestIn(Catalog catalog, Instant now) throws IOException {
    return Overview.of(catalog, now, Optional.empty())
        .newest()
        .<Diagnosis.Saved>map(point -> new Diagnosis.Saved.UpTo(point.revision(), point.time()))
        .orElse(new Diagnosis.Saved.Unknown("the repository has no full snapshot of this cluster"));
  }

  List<Head> heads() {
    return catalog.folders().stream().flatMap(folder -> folder.head().stream()).toList();
  }

  boolean isEncrypted() {
    return catalog.folders().stream()
        .flatMap(folder -> folder.all(ObjectKind.BASE).stream())
        .anyMatch(ObjectName::isEncrypted);
  }

  /// {@return the earlier of two clusters in the backups, if its backups ended before those of the
  /// other cluster began} That happens when a cluster restarts empty or from old data. The backups
  /// of a clone would overlap in time with those of its original.
  Optional<ClusterGeneration> findSuperseded() throws IOException {
    List<ClusterGeneration> all =
        new ClusterGenerations(catalog)
            .current().stream().sorted(Comparator.comparing(ClusterGeneration::reached)).toList();
    return all.size() != 2
        ? Optional.empty()
        : all.getLast()
            .data()
            .map(ObjectName::timeOrEpoch)
            .min(Comparator.naturalOrder())
            .filter(all.getFirst()::endsBefore)
            .map(_ -> all.getFirst());
  }
}
