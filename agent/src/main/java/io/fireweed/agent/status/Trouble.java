package io.fireweed.agent.status;

import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Locale;

/// An alarm of the agent. It begins and ends by its kind, however its text changes meanwhile.
public record Trouble(Kind kind, String text, String hint) {
  /// What it is about; `docs/agent.md` has a line for each.
  public enum Kind {
    BEHIND,
    FAILING,
    SPOOL,
    SPOOL_ASIDE,
    CONTRADICTION,
    MEMBERS_DIFFER,
    CLUSTER,
    REPOSITORY,
    HOLE,
    DRILL_FAILED,
    DRILL_OVERDUE,
    STANDBY,
    SETTINGS;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// {@return a failure, with its own hint or else that one}
  public static Trouble of(Kind kind, Exception failure, String hint) {
    return new Trouble(
        kind, told(failure), failure instanceof Fault fault ? fault.hint().orElse(hint) : hint);
  }

  /// {@return what a failure says}
  public static String told(Exception failure) {
    boolean isTold =
        failure instanceof Fault
            || (failure instanceof IOException && !(failure instanceof FileSystemException));
    return isTold ? String.valueOf(failure.getMessage()) : failure.toString();
  }
}
