package io.fireweed.backup.check.histories;

import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Reads the facts that earlier releases stored only inside messages, so that an alarm survives an
/// upgrade. These sentences are a stored format, and never change.
final class LegacyAlarmTexts {
  private LegacyAlarmTexts() {}

  /// {@return whether an earlier release left an alarm in the head, saying that the cluster
  /// contradicts the backups in the other configured repository}
  static boolean isContradictedBy(Head other, Head own) {
    String start =
        "expected the cluster of history "
            + other.history()
            + " up to revision "
            + other.revision()
            + " of the other repository,";
    return own.alarms().stream()
        .anyMatch(alarm -> alarm.kind() == Alarm.Kind.RIVAL && alarm.text().startsWith(start));
  }

  /// Rebuilds a conflict between clusters from its message, for earlier releases that stored
  /// neither its code nor its history ids.
  static NameConflict conflictOf(String message, Advice hint) {
    Code code =
        message.startsWith("expected one cluster under this name")
            ? Code.SEVERAL_HISTORIES
            : Code.REPLACED_CLUSTER_RUNNING;
    return new NameConflict(
        new Finding(code, message, hint),
        Pattern.compile("[0-9a-f]{8,}")
            .matcher(message)
            .results()
            .map(MatchResult::group)
            .toList());
  }
}
