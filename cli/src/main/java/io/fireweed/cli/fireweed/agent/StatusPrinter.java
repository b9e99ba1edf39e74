package io.fireweed.cli.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.ClusterStatus.Source;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.DrillRecord;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.cli.fireweed.output.Ages;
import io.fireweed.cli.fireweed.output.ReachPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.FindingJson;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.restore.plan.PendingRewind;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Prints a [Coverage]: a few lines and its alarms, or one line of JSON.
record StatusPrinter(PrintStream out, WriteOut format, InstantSource clock) {
  private static final String HINT = "hint: ";

  /// @param advice makes the commands in a line of hint whole
  void print(
      Coverage coverage,
      List<PendingRewind> rewinds,
      Source source,
      Function<Advice, String> advice) {
    switch (format) {
      case TABLE -> lines(coverage, rewinds, source, advice);
      case JSON -> out.println(json(coverage, rewinds, source, advice));
    }
  }

  private void lines(
      Coverage coverage,
      List<PendingRewind> rewinds,
      Source source,
      Function<Advice, String> advice) {
    long count = coverage.alarms().size();
    out.println(
        "cluster   "
            + (coverage.cluster().isEmpty()
                ? "(this folder)"
                : StoredText.shown(coverage.cluster()))
            + " in "
            + coverage.repository()
            + ": "
            + (count > 0
                ? Humanize.count(count, "alarm")
                : coverage.isCovered() ? "covered" : "starting")
            + (source == Source.AGENT ? ", says this machine's agent" : ", says the repository"));
    out.println(
        "stored    "
            + coverage
                .stored()
                .map(this::mark)
                .orElse(
                    coverage.awaitsRestoredCluster()
                        ? "nothing since the cluster was restored"
                        : "nothing")
            + (coverage.complete().equals(coverage.stored())
                ? ""
                : "; complete: " + coverage.complete().map(this::mark).orElse("nothing"))
            + coverage
                .capture()
                .filter(capture -> capture.spoolBytes() > 0)
                .map(capture -> "; " + Humanize.bytes(capture.spoolBytes()) + " wait in the spool")
                .orElse(""));
    out.println(
        "confirmed "
            + coverage
                .proven()
                .map(this::mark)
                .orElse(
                    "nothing; no second member has confirmed a backup, which a restore does not require"));
    coverage.findReach().ifPresent(reach -> out.println(ReachPrinter.line(reach, clock.instant())));
    out.println(
        "base      "
            + coverage.base().map(time -> Ages.old(time, clock.instant())).orElse("none")
            + "; "
            + Humanize.count(coverage.holeCount(), "hole")
            + ", "
            + Humanize.count(coverage.pinCount(), "pin"));
    coverage
        .copied()
        .ifPresent(time ->
            out.println(
                "copy      last caught up with its source " + Ages.ago(time, clock.instant())));
    out.println("drill     " + coverage.drill().map(this::drill).orElseGet(() -> never(coverage)));
    coverage.standby().ifPresent(kept -> out.println("standby   " + mark(kept)));
    coverage.db().ifPresent(db -> out.println("db        " + usage(db)));
    coverage
        .keyChange()
        .ifPresent(change -> {
          out.println(KeyChangePrinter.line(change, coverage, clock.instant()));
          KeyChangePrinter.findAdvice(change, coverage)
              .ifPresent(next -> out.println(advice.apply(Advice.of(HINT).and(next))));
        });
    warnings(coverage.warnings(), advice);
    for (PendingRewind rewind : rewinds) {
      Finding finding = rewind.finding();
      out.println("warning   " + finding.code().tag(finding.message()));
      out.println(advice.apply(Advice.of(HINT).and(finding.hint())));
    }
    for (AgentAlarm alarm : coverage.alarms()) {
      out.println(
          "alarm     "
              + alarm.kind().word()
              + ": "
              + alarm.code().tag(alarm.text()).replaceAll("[\\p{Cc}\\p{Cf}]", " "));
      out.println(advice.apply(Advice.of(HINT).and(alarm.hint())));
    }
  }

  /// The warnings about a db share much of their remedy, so each line of it is printed once. That
  /// for NOSPACE includes the remedy for a db that is filling up.
  private void warnings(List<EtcdWarning> warnings, Function<Advice, String> advice) {
    boolean isFull = warnings.stream().anyMatch(one -> one.kind() == EtcdWarning.Kind.NOSPACE);
    Set<Advice> printed = new HashSet<>();
    for (EtcdWarning warning : warnings) {
      // The warning at 80 % was released without a code.
      String text =
          warning.kind() == EtcdWarning.Kind.QUOTA
              ? warning.text()
              : warning.kind().code().tag(warning.text());
      out.println("warning   " + StoredText.shown(text));
      List<Advice> fresh =
          isFull && warning.kind().code() == Code.DB_FILLING_UP
              ? List.of()
              : warning.hint().lines().stream().filter(printed::add).toList();
      if (!fresh.isEmpty()) {
        out.println(
            advice.apply(
                Advice.of(HINT).and(Advice.join("\n" + " ".repeat(HINT.length()), fresh))));
      }
    }
  }

  private String mark(Coverage.Mark mark) {
    long millis = Duration.between(mark.time(), clock.instant()).toMillis();
    return "revision "
        + mark.revision()
        + ", "
        + (Math.abs(millis) < 10_000
            ? seconds(Duration.ofMillis(Math.max(0, millis))) + " old"
            : Ages.old(mark.time(), clock.instant()));
  }

  private static String usage(DbUsage db) {
    return Humanize.bytes(db.sizeBytes())
        + db.findQuotaBytes()
            .map(quota -> ", " + db.percent() + " % of the quota of " + Humanize.bytes(quota))
            .orElse(", no known quota")
        + "; "
        + Humanize.bytes(db.usedBytes())
        + " in use";
  }

  private static void usage(Json json, DbUsage db) {
    json.beginObject()
        .name("member")
        .value(new MemberId(db.member()).toString())
        .name("size")
        .value(db.sizeBytes())
        .name("size_in_use")
        .value(db.usedBytes());
    db.findQuotaBytes().ifPresent(quota -> json.name("quota").value(quota));
    json.name("nearly_full").value(db.isNearlyFull()).end();
  }

  private void rewind(Json json, PendingRewind rewind) {
    json.beginObject()
        .name("id")
        .value(rewind.planId())
        .name("revision")
        .value(rewind.revision())
        .name("age_seconds")
        .value(age(rewind.time()))
        .end();
  }

  /// The machine of a protected copy cannot write to the repository that it copies.
  private static String never(Coverage coverage) {
    return coverage.copied().isPresent()
        ? "never drilled"
        : "never drilled here; for the drills of a protected copy, run fireweed status on its machine";
  }

  private String drill(DrillRecord drill) {
    return (drill.failure().isEmpty() ? "passed " : "failed ")
        + Ages.ago(drill.time(), clock.instant())
        + " on "
        + StoredText.shown(drill.machineTitle())
        + (drill.failure().isEmpty()
            ? ": revision "
                + drill.revision()
                + ", then "
                + seconds(drill.pointAge())
                + " old, served after "
                + seconds(drill.restoring())
            : "");
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
  }

  private Json json(
      Coverage coverage,
      List<PendingRewind> rewinds,
      Source source,
      Function<Advice, String> advice) {
    Json json =
        new Json()
            .beginObject()
            .name("cluster")
            .value(coverage.cluster())
            .name("repository")
            .value(coverage.repository())
            .name("source")
            .value(source.name().toLowerCase(Locale.ROOT))
            .name("covered")
            .value(coverage.isCovered());
    mark(json.name("stored"), coverage.stored());
    mark(json.name("complete"), coverage.complete());
    mark(json.name("proven"), coverage.proven());
    coverage.standby().ifPresent(_ -> mark(json.name("standby"), coverage.standby()));
    coverage.base().ifPresent(time -> json.name("base_age_seconds").value(age(time)));
    coverage.copied().ifPresent(time -> json.name("copy_age_seconds").value(age(time)));
    ReachPrinter.describe(json, coverage.findReach());
    json.name("holes")
        .value(coverage.holeCount())
        .name("contradictions")
        .value(coverage.contradictionCount())
        .name("pins")
        .value(coverage.pinCount());
    coverage
        .capture()
        .ifPresent(capture ->
            json.name("lag_seconds")
                .value(capture.lag().toMillis() / 1e3)
                .name("watching")
                .value(capture.isWatching())
                .name("ticking")
                .value(capture.isTicking())
                .name("spool_size")
                .value(capture.spoolBytes())
                .name("differing_members")
                .value(capture.differingCount()));
    coverage.db().ifPresent(db -> usage(json.name("db"), db));
    coverage.keyChange().ifPresent(change -> KeyChangePrinter.describe(json, change));
    if (!rewinds.isEmpty()) {
      json.name("plans_going_back").beginArray();
      rewinds.forEach(rewind -> rewind(json, rewind));
      json.end();
    }
    json.name("drill");
    coverage
        .drill()
        .ifPresentOrElse(
            drill ->
                json.beginObject()
                    .name("passed")
                    .value(drill.failure().isEmpty())
                    .name("machine")
                    .value(drill.machine())
                    .name("age_seconds")
                    .value(age(drill.time()))
                    .name("revision")
                    .value(drill.revision())
                    .name("point_age_seconds")
                    .value(drill.pointAge().toMillis() / 1e3)
                    .name("restore_seconds")
                    .value(drill.restoring().toMillis() / 1e3)
                    .name("seconds")
                    .value(drill.took().toMillis() / 1e3)
                    .end(),
            json::nothing);
    json.name("etcd_warnings").beginArray();
    coverage
        .warnings()
        .forEach(warning -> finding(json, warning.kind().word(), warning.finding(), advice));
    json.end().name("alarms").beginArray();
    for (AgentAlarm alarm : coverage.alarms()) {
      finding(
          json, alarm.kind().word(), new Finding(alarm.code(), alarm.text(), alarm.hint()), advice);
    }
    return json.end().end();
  }

  private static void finding(
      Json json, String kind, Finding finding, Function<Advice, String> advice) {
    json.beginObject()
        .name("kind")
        .value(kind)
        .name("text")
        .value(finding.message())
        .name("hint")
        .value(advice.apply(finding.hint()));
    FindingJson.addCode(json, finding.code()).end();
  }

  private void mark(Json json, Optional<Coverage.Mark> mark) {
    mark.ifPresentOrElse(
        known ->
            json.beginObject()
                .name("revision")
                .value(known.revision())
                .name("age_seconds")
                .value(age(known.time()))
                .end(),
        json::nothing);
  }

  private double age(Instant time) {
    return Duration.between(time, clock.instant()).toMillis() / 1e3;
  }
}
