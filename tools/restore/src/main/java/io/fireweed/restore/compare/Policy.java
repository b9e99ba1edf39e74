package io.fireweed.restore.compare;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// What each command does if a [Source] has writes that its restore point lacks.
///
/// A recovery compares three times: when it opens its plan, when a machine reports its disk, and
/// when the machine builds its member from the chosen point.
public enum Policy {
  /// `fireweed restore` and `extract`, for the newest point.
  RESTORE,
  /// `fireweed recover`. A plan that the operator writes overrules all evidence.
  WRITE_PLAN,
  /// `fireweed node recover` opens a plan on a machine that has lost its data.
  OPEN_WITHOUT_DISK,
  OPEN_WITH_DISK,
  /// A machine that has lost its data reports, and `--directory` is not given.
  REPORT_WITHOUT_DISK,
  REPORT_WITH_DISK,
  BUILD,
  /// A machine builds its member from a point that was chosen without its report.
  BUILD_LATE;

  public enum Reaction {
    REFUSE,
    /// The command continues, and names the missing writes.
    REPORT,
    /// The source is not compared yet, because a surviving disk may have its writes.
    SKIP_UNTIL_BUILD,
    /// The source is not compared here, because each machine compares its own when it reports.
    SKIP_FOR_REPORT
  }

  /// Compares the point with one source.
  @FunctionalInterface
  public interface Check {
    Optional<Lack> find() throws IOException;
  }

  /// Writes the hint of a refusal.
  @FunctionalInterface
  public interface Hint {
    Advice of(Lack lack) throws IOException;
  }

  public Reaction reactionTo(Source source) {
    return switch (source) {
      case OTHER_REPOSITORY, OTHER_CLUSTER_NAME ->
          switch (this) {
            case OPEN_WITHOUT_DISK -> Reaction.REFUSE;
            case RESTORE, WRITE_PLAN, BUILD, BUILD_LATE -> Reaction.REPORT;
            case OPEN_WITH_DISK, REPORT_WITHOUT_DISK, REPORT_WITH_DISK -> Reaction.SKIP_UNTIL_BUILD;
          };
      case WORK_DIRECTORY, STANDBY ->
          switch (this) {
            case REPORT_WITHOUT_DISK -> Reaction.REFUSE;
            case RESTORE, REPORT_WITH_DISK, BUILD_LATE -> Reaction.REPORT;
            case WRITE_PLAN, OPEN_WITHOUT_DISK, OPEN_WITH_DISK, BUILD -> Reaction.SKIP_FOR_REPORT;
          };
    };
  }

  /// The same as [#enforce(Map, Hint)], with the advice of the lack as the hint.
  public Map<Source, Lack> enforce(Map<Source, Check> checks) throws IOException {
    return enforce(checks, Lack::advice);
  }

  /// Runs the checks, and returns what the command must report, in the order of [Source].
  ///
  /// @param checks one for each source that this policy does not skip
  /// @throws io.fireweed.format.fault.RefusedException if the command must not continue
  public Map<Source, Lack> enforce(Map<Source, Check> checks, Hint hint) throws IOException {
    Map<Source, Lack> lacks = new EnumMap<>(Source.class);
    for (Source source : Source.values()) {
      Reaction reaction = reactionTo(source);
      Optional<Lack> lack =
          switch (reaction) {
            case REFUSE, REPORT -> Objects.requireNonNull(checks.get(source), source.name()).find();
            case SKIP_UNTIL_BUILD, SKIP_FOR_REPORT -> Optional.empty();
          };
      if (lack.isPresent() && reaction == Reaction.REFUSE) {
        throw new Finding(
                Code.NEWER_WRITES_ELSEWHERE,
                "a recovery from these backups would lose writes: " + lack.get().message(),
                hint.of(lack.get()))
            .refusal();
      }
      lack.ifPresent(found -> lacks.put(source, found));
    }
    return lacks;
  }
}
