package io.fireweed.cli.fireweed.repository;

import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.MachineTitle;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.health.RestoreWindows;
import io.fireweed.archive.health.TimeSpan;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.pin.Pin;
import io.fireweed.cli.fireweed.output.Ages;
import io.fireweed.cli.fireweed.output.ReachPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.TimePrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.FindingJson;
import io.fireweed.cli.print.Table;
import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// Prints what a repository can restore: in JSON, one line for each cluster.
record PointsPrinter(PrintStream out, WriteOut format, InstantSource clock) {
  private static final int MAX_SPANS = 6;

  void print(String cluster, Overview overview, Optional<Reach> reach, List<Pin> pins) {
    switch (format) {
      case TABLE -> {
        table(cluster, overview, reach);
        pins.forEach(pin -> out.println("pin       " + told(pin, clock.instant())));
      }
      case JSON -> out.println(json(cluster, overview, reach, pins));
    }
  }

  static String told(Pin pin, Instant now) {
    return StoredText.shown(pin.name())
        + ": revision "
        + pin.revision()
        + " of history "
        + StoredText.shown(pin.history())
        + (pin.maker() == Pin.Maker.AGENT ? ", before the deletes at " + time(pin.time()) : "")
        + pin.until()
            .map(end -> (pin.isDue(now) ? ", due to end since " : ", until ") + time(end))
            .orElse(", until it is removed");
  }

  /// Adds a pin as an object.
  static Json describe(Json json, Pin pin) {
    return json.beginObject()
        .name("name")
        .value(pin.name())
        .name("revision")
        .value(pin.revision())
        .name("history")
        .value(pin.history())
        .name("automatic")
        .value(pin.maker() == Pin.Maker.AGENT)
        .name("time")
        .value(time(pin.time()))
        .name("until")
        .value(pin.until().map(PointsPrinter::time).orElse(""))
        .end();
  }

  private void table(String cluster, Overview overview, Optional<Reach> reach) {
    out.println("cluster   " + (cluster.isEmpty() ? "(this folder)" : StoredText.shown(cluster)));
    Table table =
        Table.ofWords(
            "machine", "history", "state", "complete", "confirmed", "from", "until", "size");
    for (Overview.Entry entry : overview.entries()) {
      Folder folder = entry.folder();
      table.row(
          StoredText.shown(
              folder.machine()
                  + findMember(overview, folder.machine())
                      .filter(name -> !name.equals(folder.machine()))
                      .map(name -> " (" + name + ")")
                      .orElse("")),
          StoredText.shown(folder.id()),
          word(entry.state()),
          spans(entry.windows().complete()),
          spans(entry.windows().proven()),
          time(first(folder)),
          time(last(folder)),
          Humanize.bytes(folder.sizeBytes()));
    }
    table.print(Table.Border.BOX, out);
    for (Overview.Entry entry : overview.entries()) {
      String id = StoredText.shown(entry.folder().id());
      entry
          .folder()
          .record()
          .filter(record -> !record.contradicts().isEmpty())
          .ifPresent(record ->
              out.println(
                  "history   "
                      + id
                      + record.parent().map(parent -> " (parent " + parent + ")").orElse("")
                      + " began because "
                      + StoredText.shown(record.cause())));
      entry
          .windows()
          .datedHoles(entry.folder())
          .forEach(hole ->
              out.println(
                  "hole      "
                      + id
                      + ": revisions "
                      + hole.span()
                      + ": "
                      + StoredText.shown(hole.cause())
                      + hole.toldTimes()));
      entry
          .folder()
          .head()
          .flatMap(Head::findFailure)
          .ifPresent(text -> out.println("last run  " + id + ": " + StoredText.shown(text)));
    }
    overview.skews().forEach(skew -> out.println("clocks    " + skew.told()));
    for (Alarms.Reported alarm : overview.alarms()) {
      out.println(
          "alarm     "
              + alarm.alarm().code().tag(alarm.text())
              + switch (alarm.standing()) {
                case RAISED -> "";
                case LEFT_BEHIND ->
                    " (no longer counted: that machine last ran at "
                        + time(alarm.folder().head().orElseThrow().written())
                        + ")";
              });
    }
    if (overview.generations().size() > 1) {
      out.println(
          "conflict  these contradict each other; a restore needs one as --history: "
              + overview.generations().stream()
                  .map(generation -> StoredText.shown(generation.id()))
                  .collect(Collectors.joining(", ")));
    }
    overview
        .newest()
        .ifPresent(newest ->
            out.println(
                "newest    revision "
                    + newest.revision()
                    + ", "
                    + Ages.old(newest.time(), clock.instant())));
    reach.ifPresent(known -> out.println(ReachPrinter.line(known, clock.instant())));
    overview
        .lag()
        .ifPresent(lag ->
            out.println(
                lag.tick().isPresent()
                    ? "lag       an agent stores new revisions every %s, and leases, members and users every %d s"
                        .formatted(DurationText.printGo(lag.tick().get()), seconds(lag.every()))
                    : "lag       at most %d seconds behind by the settings (a run every %d s, 1 s for the timer, %d s for the last run); measured: %s"
                        .formatted(
                            seconds(lag.promised()),
                            seconds(lag.every()),
                            seconds(lag.run()),
                            lag.measured().isZero()
                                ? "not yet"
                                : "at most " + seconds(lag.measured()) + " seconds")));
  }

  private Json json(String cluster, Overview overview, Optional<Reach> reach, List<Pin> pins) {
    Json json = new Json().beginObject().name("cluster").value(cluster);
    overview
        .newest()
        .ifPresent(newest ->
            json.name("revision")
                .value(newest.revision())
                .name("age_seconds")
                .value(Ages.seconds(newest.time(), clock.instant())));
    overview
        .lag()
        .ifPresent(lag ->
            json.name("behind_seconds")
                .value(seconds(lag.promised()))
                .name("measured_behind_seconds")
                .value(seconds(lag.measured())));
    overview
        .lag()
        .flatMap(Overview.Lag::tick)
        .ifPresent(tick -> json.name("tick_seconds").value(tick.toMillis() / 1e3));
    ReachPrinter.describe(json, reach);
    json.name("lines")
        .values(overview.generations().stream().map(ClusterGeneration::id).toList())
        .name("problems")
        .values(overview.problems())
        .name("clocks")
        .values(overview.skews().stream().map(Clocks.Skew::told).toList())
        .name("alarms")
        .beginArray();
    for (Alarms.Reported alarm : overview.alarms()) {
      json.beginObject()
          .name("machine")
          .value(alarm.folder().machine())
          .name("history")
          .value(alarm.folder().id())
          .name("kind")
          .value(alarm.alarm().kind().word())
          .name("text")
          .value(alarm.alarm().text())
          .name("counts")
          .value(alarm.standing() == Alarms.Standing.RAISED);
      FindingJson.addCode(json, alarm.alarm().code()).end();
    }
    json.end().name("pins").beginArray();
    pins.forEach(pin -> describe(json, pin));
    json.end().name("histories").beginArray();
    for (Overview.Entry entry : overview.entries()) {
      Folder folder = entry.folder();
      describe(json.beginObject(), folder, entry.windows());
      json.name("member").value(findMember(overview, folder.machine()).orElse(""));
      json.name("state")
          .value(word(entry.state()))
          .name("parent")
          .value(folder.record().flatMap(HistoryRecord::parent).orElse(""));
      json.name("from")
          .value(time(first(folder)))
          .name("until")
          .value(time(last(folder)))
          .name("size")
          .value(folder.sizeBytes())
          .end();
    }
    return json.end().end();
  }

  /// Adds `machine`, `history`, `complete`, `proven` and `holes`.
  static void describe(Json json, Folder folder, RestoreWindows windows) {
    json.name("machine")
        .value(folder.machine())
        .name("history")
        .value(folder.id())
        .name("complete")
        .beginArray();
    windows.complete().forEach(span -> begin(json, span).end());
    json.end().name("proven").beginArray();
    windows.proven().forEach(span -> begin(json, span).end());
    json.end().name("holes").beginArray();
    windows.datedHoles(folder).forEach(hole -> describe(json, hole));
    json.end();
  }

  private static void describe(Json json, Gap hole) {
    begin(json, hole.span()).name("cause").value(hole.cause());
    json.name("from").value(hole.times().from().map(TimePrinter::seconds).orElse(""));
    json.name("until").value(hole.times().until().map(PointsPrinter::time).orElse("")).end();
  }

  private static Json begin(Json json, Span span) {
    return json.beginObject().name("first").value(span.first()).name("last").value(span.last());
  }

  /// {@return the newest of them}
  static String spans(List<Span> spans) {
    return spans.isEmpty()
        ? "none"
        : spans.stream()
            .skip(Math.max(0, spans.size() - MAX_SPANS))
            .map(Span::toString)
            .collect(Collectors.joining(", ", spans.size() > MAX_SPANS ? "..., " : "", ""));
  }

  /// {@return the name of the member that a machine's backups have last found on it} Only the
  /// machine's newest history has the head that says so.
  private static Optional<String> findMember(Overview overview, String machine) {
    return MachineTitle.findMember(
        overview.entries().stream().map(Overview.Entry::folder).toList(), machine);
  }

  private static Instant first(Folder folder) {
    return folder.all(ObjectKind.BASE).stream()
        .findFirst()
        .map(ObjectName::timeOrEpoch)
        .orElse(Instant.EPOCH);
  }

  private static Instant last(Folder folder) {
    return Collections.max(
        List.of(
            folder.reached(),
            folder.findNewest().map(ObjectName::timeOrEpoch).orElse(Instant.EPOCH),
            folder.all(ObjectKind.TICK).reversed().stream()
                .findFirst()
                .map(ObjectName::timeOrEpoch)
                .orElse(Instant.EPOCH)));
  }

  /// Rounded up, so that it can be typed as a point.
  private static String time(Instant time) {
    return time.equals(Instant.EPOCH) ? "" : TimeSpan.roundedUp(time).toString();
  }

  private static long seconds(Duration time) {
    return Math.ceilDiv(time.toMillis(), 1000);
  }

  private static String word(Overview.State state) {
    return state.name().toLowerCase(Locale.ROOT);
  }
}
