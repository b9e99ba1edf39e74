package io.fireweed.agent.maintenance;

import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Humanize;
import io.fireweed.settings.MaintenanceSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// What `doctor` says about the size of the db. It uses the sizes in the heads of the cluster's
/// machines.
public record MaintenanceAdvice(List<Head> heads, MaintenanceSettings settings) {
  /// A db that was never compacted gets a suggestion once it fills this share of its quota.
  private static final double NOTABLE_SHARE = 0.05;

  public MaintenanceAdvice {
    heads = List.copyOf(heads);
  }

  /// {@return the warnings about the quota} etcd's own alarms are left out, because `doctor` asks
  /// the members for them.
  public List<Finding> warnings() {
    return EtcdWarning.latestIn(heads).stream()
        .filter(warning -> !warning.kind().isAlarm())
        .map(EtcdWarning::finding)
        .toList();
  }

  /// {@return a line for each setting that is off and would help}
  public List<String> suggestions() {
    return DbUsage.findLatest(heads).map(this::suggestionsFor).orElse(List.of());
  }

  private List<String> suggestionsFor(DbUsage db) {
    DbSizes sizes =
        new DbSizes(
            db.sizeBytes(), db.usedBytes(), db.findQuotaBytes().orElse(DbSizes.USUAL_QUOTA_BYTES));
    Head newest = Collections.max(heads, Comparator.comparing(Head::reached));
    List<String> lines = new ArrayList<>();
    if (settings.defragment().isEmpty() && MaintenanceSettings.Defragment.USUAL.holdsFor(sizes)) {
      lines.add(
          "a defragmentation would free "
              + Humanize.bytes(sizes.size() - sizes.inUse())
              + ", but pauses each member, and clients may lose locks whose leases are shorter than that pause; to let the agents defragment, set maintenance: {defragment: on}");
    }
    if (settings.compactAfter().isEmpty()
        && sizes.usage() >= NOTABLE_SHARE
        && newest.findFill().filter(fill -> fill.compactRevision() == 0).isPresent()) {
      lines.add(
          "etcd was never compacted, so it keeps every old revision; to let the agents compact it, set maintenance: {compact-after: 1h}");
    } else if (settings.compactAfter().isEmpty() && sizes.inUse() >= sizes.quota() / 2) {
      lines.add(
          "keys and old revisions take half of the quota or more; unless Kubernetes or etcd itself compacts regularly, set maintenance: {compact-after: 1h}");
    }
    if (settings.defragment().filter(rule -> rule.window().isEmpty()).isPresent()
        && newest.notes(Head.VOTER).size() == 1) {
      lines.add(
          "a cluster of one member is defragmented only if you set maintenance.defragment.window");
    }
    return lines;
  }
}
