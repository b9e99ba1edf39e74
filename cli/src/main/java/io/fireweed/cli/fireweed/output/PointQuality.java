package io.fireweed.cli.fireweed.output;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.Json;
import io.fireweed.restore.folder.TakenFile;
import java.time.Instant;
import java.util.Optional;

/// Reports whether a point is complete and confirmed, alike in every verb: in words, JSON and exit
/// code.
public final class PointQuality {
  private PointQuality() {}

  public static String words(BuiltPoint point) {
    return (point.isComplete() ? "" : "not all that was asked for; up to there ") + proof(point);
  }

  private static String proof(BuiltPoint point) {
    if (point.isProven()) {
      return "complete and confirmed";
    }
    if (point.provenRevision() > 0) {
      return "complete, confirmed up to revision " + point.provenRevision();
    }
    return point.agreedRevision() > 0
        ? "complete, not confirmed: HashKV at revision "
            + point.agreedRevision()
            + " equals that of the member it came from, but no second member has agreed"
        : "complete, not confirmed: no member's HashKV covers it";
  }

  /// Adds the member `point`.
  public static void describe(Json json, BuiltPoint point, Instant now) {
    json.name("point").beginObject().name("history").value(point.chain().folder().id());
    json.name("revision")
        .value(point.revision())
        .name("proven")
        .value(point.isProven())
        .name("proven_revision")
        .value(point.provenRevision());
    json.name("age_seconds").value(Ages.seconds(point.generation().reached(), now));
    json.name("missing")
        .values(point.losses().stream().map(Advice::text).toList())
        .name("warnings")
        .values(point.warnings())
        .end();
  }

  /// {@return the code of a verb that has done its work, which a loss overrules}
  public static ExitCode exitCode(Optional<BuiltPoint> point, ExitCode own) {
    return own == ExitCode.DONE && !point.map(BuiltPoint::isComplete).orElse(true)
        ? ExitCode.DAMAGED
        : own;
  }

  /// {@return the same for a snapshot that may stand in for a damaged one}
  public static ExitCode exitCodeOfFolder(Optional<TakenFile> file, ExitCode own) {
    return own == ExitCode.DONE && !file.map(TakenFile::isComplete).orElse(true)
        ? ExitCode.DAMAGED
        : own;
  }
}
