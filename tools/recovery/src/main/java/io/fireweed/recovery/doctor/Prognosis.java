package io.fireweed.recovery.doctor;

import io.fireweed.format.fault.Code;
import io.fireweed.recovery.diagnosis.Diagnosis;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Judges from the checks of [Readiness] whether the steps of a diagnosis would work.
///
/// A check that fails only because of the diagnosed situation is no obstacle. Its hint is dropped,
/// because it would compete with the steps.
public record Prognosis(Diagnosis diagnosis, List<Readiness.Item> checks) {
  /// The findings that are to be expected whenever a member is down.
  private static final Set<Code> OUTAGE_SYMPTOMS =
      Set.of(
          Code.NO_QUORUM,
          Code.MEMBER_NOT_READY,
          Code.DATA_DIR_EMPTY,
          Code.BACKUP_BEHIND,
          Code.BACKUP_FAILING);

  public enum Outlook {
    /// No check has found an obstacle. If the steps include a recovery, its restore point was built
    /// successfully.
    WORKS,
    /// No check has found an obstacle to the recovery, but its restore point was not built.
    UNPROVEN,
    BLOCKED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Prognosis {
    checks = List.copyOf(checks);
  }

  public Outlook outlook() {
    if (!obstacles().isEmpty()) {
      return Outlook.BLOCKED;
    }
    boolean wasBuilt =
        checks.stream()
            .anyMatch(item ->
                item.part() == Readiness.Part.BACKUPS && item.state() == Readiness.State.OK);
    return diagnosis.recovers() && !wasBuilt ? Outlook.UNPROVEN : Outlook.WORKS;
  }

  /// {@return the failed checks that the situation does not explain, and on whose subject the steps
  /// depend}
  public List<Readiness.Item> obstacles() {
    return checks.stream()
        .filter(item ->
            item.state() == Readiness.State.FAILED && !isExplained(item) && isNeeded(item.part()))
        .toList();
  }

  /// {@return the checks that have found something, with hints only for the failures that the steps
  /// do not cover} Warnings lose their hints too, because they can wait until the cluster is
  /// healthy.
  public List<Readiness.Item> findings() {
    return checks.stream()
        .filter(item -> item.state() != Readiness.State.OK)
        .filter(item -> !item.message().equals(Readiness.NOT_CHECKED))
        .map(item ->
            isExplained(item) || item.state() != Readiness.State.FAILED
                ? new Readiness.Item(
                    item.part(), item.state(), item.code(), item.message(), Optional.empty())
                : item)
        .toList();
  }

  private boolean isExplained(Readiness.Item item) {
    return item.code().filter(this::explains).isPresent();
  }

  private boolean explains(Code code) {
    boolean isOfOutage = OUTAGE_SYMPTOMS.contains(code);
    boolean isOfDisk = code == Code.DATA_DIR_DAMAGED || code == Code.DATA_DIR_OUTDATED;
    return switch (diagnosis.situation()) {
      case KEYS_DELETED, REINSTALLED -> false;
      case DB_FULL -> code == Code.NOSPACE_ALARM || code == Code.DB_FILLING_UP;
      case MEMBER_STOPPED, MEMBER_SILENT, MEMBER_UNSTARTED, NO_LEADER -> isOfOutage;
      case ETCD_TOO_OLD -> isOfOutage || code == Code.RECOVERY_IN_PROGRESS;
      case DISK_FULL -> isOfOutage || code == Code.NOT_ENOUGH_SPACE;
      case QUORUM_DOWN, QUORUM_LOST, MACHINE_SILENT -> isOfOutage || isOfDisk;
      case DISK_LOST -> isOfOutage || isOfDisk || code == Code.RECOVERY_IN_PROGRESS;
      case RECOVERY_WAITING, RECOVERY_MISSED ->
          isOfOutage
              || code == Code.RECOVERY_IN_PROGRESS
              || code == Code.DATA_DIR_OUTDATED
              || code == Code.MEMBER_LEFT_OUT;
      case WRONG_DATA ->
          isOfOutage || code == Code.CLUSTER_CONTRADICTS_BACKUPS || code == Code.SEVERAL_HISTORIES;
      case ACCESS_REFUSED ->
          isOfOutage || code == Code.LOGIN_REFUSED || code == Code.CERTIFICATE_UNUSABLE;
    };
  }

  private boolean isNeeded(Readiness.Part part) {
    return switch (diagnosis.situation()) {
      case QUORUM_LOST, MACHINE_SILENT, RECOVERY_WAITING, WRONG_DATA, REINSTALLED ->
          part != Readiness.Part.FILES;
      case MEMBER_STOPPED,
          MEMBER_SILENT,
          MEMBER_UNSTARTED,
          DISK_LOST,
          ETCD_TOO_OLD,
          QUORUM_DOWN,
          NO_LEADER,
          RECOVERY_MISSED,
          DISK_FULL ->
          part == Readiness.Part.CLUSTER
              || part == Readiness.Part.SETTINGS
              || part == Readiness.Part.GUARD;
      case DB_FULL -> part == Readiness.Part.ROOM;
      case KEYS_DELETED, ACCESS_REFUSED -> part == Readiness.Part.STORE;
    };
  }
}
