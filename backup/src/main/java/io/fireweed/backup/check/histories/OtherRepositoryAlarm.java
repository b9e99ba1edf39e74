package io.fireweed.backup.check.histories;

import io.fireweed.archive.catalog.Acceptances;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Raises an alarm if the cluster contradicts what this machine has saved to the other repository.
/// This one may be all that is left when it is read.
public record OtherRepositoryAlarm(RunState run) {
  /// The note in the head that names the contradicted history and its last revision.
  private static final String CONTRADICTED = "contradicted";

  public void check() {
    if (!run.job().recoveryRecords().hasOtherRepository()
        || !run.writer().head().rivals().isEmpty()) {
      raise(List.of(), List.of());
      return;
    }
    // A lost work directory ends no alarm.
    KeptHead.allOf(
            run.job().workDir(),
            run.job().cluster().name(),
            run.job().machine(),
            cause ->
                run.noteSkipped("the cluster was not compared with the other repository: " + cause))
        .stream()
        .filter(kept -> !run.job().workspace().endsWith(kept.job()))
        .max(KeptHead.ORDER)
        .map(KeptHead::head)
        .ifPresent(this::compareWith);
  }

  private void compareWith(Head other) {
    boolean hasRivals = hasRivals(other);
    if (!(hasRivals || contradicts(other)) || isAcceptedSince(other.reached())) {
      raise(List.of(), List.of());
    } else if (hasRivals) {
      raise(List.of(message(String.join(", ", other.rivals()))), List.of());
    } else {
      raise(
          List.of(message(other.history() + " up to revision " + other.revision())), endOf(other));
    }
  }

  private void raise(List<String> alarms, List<String> contradicted) {
    run.writer()
        .change(
            last ->
                last.withAlarms(Alarm.Kind.RIVAL, alarms).withNotes(CONTRADICTED, contradicted));
  }

  private static List<String> endOf(Head head) {
    return List.of(head.history() + " " + head.revision());
  }

  /// {@return whether a run found a conflict in the other repository} It is ignored if that
  /// repository may merely lack the record of a restore.
  private boolean hasRivals(Head other) {
    return other.clusterId() == run.writer().head().clusterId()
        && !other.rivals().isEmpty()
        && (other.hasCertainRivals() || findRestored().isEmpty());
  }

  /// Compares with the other repository's last head, for when that repository is unavailable.
  private boolean contradicts(Head other) {
    Head own = run.writer().head();
    boolean wasContradicted =
        (own.has(Alarm.Kind.RIVAL) && own.notes(CONTRADICTED).equals(endOf(other)))
            || LegacyAlarmTexts.isContradictedBy(other, own);
    Instant saved = other.newest().timeOrEpoch();
    boolean isBehind =
        own.seenRevision() < other.revision()
            && saved.isAfter(Instant.EPOCH)
            && saved.isBefore(own.reached());
    // The tips of this head move on, so an alarm that they have raised stays.
    boolean differs =
        other.clusterId() != own.clusterId()
            || isBehind
            || own.tips().contradictAt(other.revision(), other.tips())
            || (wasContradicted && own.tips().find(other.revision()).isEmpty());
    return differs && !isRestoredSince(other.reached());
  }

  /// The next run in the other repository then shows whether it was accepted there too.
  private boolean isAcceptedSince(Instant time) {
    try {
      return new Acceptances(run.job().repository(), run.job().cluster().name())
          .all().stream()
              .anyMatch(
                  one ->
                      one.clusterId() == run.writer().head().clusterId()
                          && one.time().isAfter(time));
    } catch (Fault | IOException unread) {
      run.noteSkipped("the records of accepted clusters could not be read", unread);
      return false;
    }
  }

  private boolean isRestoredSince(Instant time) {
    return findRestored()
        .map(HistoryRecord::time)
        .or(
            () ->
                run.job().recoveryRecords().restores(run.writer().head().clusterId()).stream()
                    .filter(made -> !made.record().isExtract())
                    .findFirst()
                    .map(made -> made.record().time()))
        .filter(time::isBefore)
        .isPresent();
  }

  private Optional<HistoryRecord> findRestored() {
    try {
      return ConflictingHistories.findRecord(run, run.readCatalog())
          .filter(own -> own.restore().isPresent());
    } catch (Fault | IOException unread) {
      run.noteSkipped("the records of restores could not be read", unread);
      return Optional.empty();
    }
  }

  private static String message(String histories) {
    return "the running cluster does not continue history %s of the other repository; it may have been wiped, or put back from old copies. If the running cluster is the right one, fireweed accept ends this alarm"
        .formatted(histories);
  }
}
