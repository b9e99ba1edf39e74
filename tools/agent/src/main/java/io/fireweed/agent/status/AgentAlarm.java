package io.fireweed.agent.status;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.ProcessLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Objects;

/// An alarm of the agent. Its kind identifies it: a change of its text does not make it a new
/// alarm.
public record AgentAlarm(Kind kind, Code code, String text, Advice hint) {
  /// The subject of an alarm; `docs/reference/metrics-and-alarms.md` has a line for each.
  public enum Kind {
    BEHIND(Code.BACKUP_BEHIND),
    FAILING(Code.BACKUP_FAILING),
    SPOOL(Code.STORAGE_UNREACHABLE),
    SPOOL_ASIDE(Code.SPOOL_SET_ASIDE),
    CONTRADICTION(Code.SEVERAL_HISTORIES),
    MEMBERS_DIFFER(Code.MEMBERS_DIFFER),
    CLUSTER(Code.CLUSTER_CONTRADICTS_BACKUPS),
    REPOSITORY(Code.BACKUP_FAILING),
    HOLE(Code.BACKUP_GAP),
    DRILL_FAILED(Code.DRILL_NOT_PASSED),
    DRILL_OVERDUE(Code.DRILL_NOT_PASSED),
    STANDBY(Code.STANDBY_UNUSABLE),
    COPY(Code.COPY_BEHIND),
    COPY_SOURCE(Code.SOURCE_CHANGED),
    SETTINGS(Code.WRONG_SETTING),
    MEMBER(Code.MEMBER_NOT_READY);

    private final Code code;

    Kind(Code code) {
      this.code = code;
    }

    /// {@return the code of the usual cause of such an alarm}
    public Code code() {
      return code;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Creates an alarm with the usual code of its kind.
  public AgentAlarm(Kind kind, String text, String hint) {
    this(kind, text, Advice.of(hint));
  }

  public AgentAlarm(Kind kind, String text, Advice hint) {
    this(kind, kind.code(), text, hint);
  }

  public static AgentAlarm of(Kind kind, Finding finding) {
    return new AgentAlarm(kind, finding.code(), finding.message(), finding.hint());
  }

  /// {@return the alarm for a failure} The failure's own code and hint are used if it has them.
  public static AgentAlarm of(Kind kind, Exception failure, String hint) {
    return of(kind, failure, Advice.of(hint));
  }

  public static AgentAlarm of(Kind kind, Exception failure, Advice hint) {
    return of(kind, Finding.of(failure, kind.code(), hint).withMessage(describe(failure)));
  }

  /// {@return the alarm for a cluster whose file in `clusters-dir` has never been usable}
  public static AgentAlarm ofUnusedFile(Finding mistake) {
    return of(
        Kind.SETTINGS,
        mistake.withMessage(
            "the cluster is not backed up, because its settings cannot be used: "
                + mistake.message()));
  }

  /// {@return the text of a failure, for an alarm or the log}
  public static String describe(Exception failure) {
    return switch (failure) {
      case UncheckedIOException e -> FailureText.of(Objects.requireNonNull(e.getCause()));
      case Fault _, IOException _ -> FailureText.of(failure);
      default ->
          ProcessLimit.find(failure)
              .map(limit -> limit.message() + "; " + limit.hint().text())
              .orElseGet(() -> FailureText.ofDefect(failure));
    };
  }
}
