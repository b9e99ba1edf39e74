package io.fireweed.cli.fireweed.node;

import io.fireweed.archive.catalog.Span;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.Table;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.node.OpenPhase;
import io.fireweed.restore.plan.Offer;
import io.fireweed.restore.plan.Opening;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.Verdict;
import java.io.IOException;
import java.io.PrintStream;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Prints a recovery plan: in JSON, one line for each.
record PlanPrinter(PrintStream out, WriteOut format, InstantSource clock) {
  private record Line(
      String name, String state, List<String> peerUrls, String release, String disk) {}

  void print(Plan plan) throws IOException {
    Opening opening = plan.opening();
    Map<String, Report> reports = plan.reports();
    List<Line> lines = new ArrayList<>();
    for (String name : plan.machines()) {
      Optional<Report> report = Optional.ofNullable(reports.get(name));
      lines.add(
          new Line(
              name,
              plan.standing(name),
              urls(opening, name),
              report.map(one -> one.release().label()).orElse(""),
              report.map(Report::disk).orElse("")));
    }
    Plan.State state = plan.state(clock.instant());
    print(opening, state.word(), lines, plan.findVerdict());
    if (format == WriteOut.TABLE && state == Plan.State.OPEN) {
      out.println("file      " + plan.path(plan.has(Step.POINT, "") ? Step.POINT : Step.OPEN, ""));
      out.println(
          Advice.of("next      on each machine that is not in: ")
              .runAnywhere("fireweed node recover"));
    }
  }

  void print(OpenPhase.Draft draft) {
    Opening opening = draft.opening();
    print(
        opening,
        "not written",
        opening.names().stream()
            .map(name -> new Line(name, "awaited", urls(opening, name), "", ""))
            .toList(),
        Optional.empty());
    if (format == WriteOut.TABLE) {
      out.println("backups   give revision " + draft.revision());
    }
  }

  private static List<String> urls(Opening opening, String name) {
    return opening.findMember(name).map(Peer::peerUrls).orElse(List.of());
  }

  private void print(Opening opening, String state, List<Line> lines, Optional<Verdict> verdict) {
    String opened = opening.time().truncatedTo(ChronoUnit.SECONDS).toString();
    switch (format) {
      case TABLE -> {
        out.println(
            "plan      "
                + opening.id()
                + " of "
                + opened
                + ", "
                + state
                + opening.founder().map(name -> "; founder " + StoredText.shown(name)).orElse(""));
        Table table = Table.ofWords("machine", "state", "peer urls", "etcd", "disk");
        lines.forEach(
            line ->
                table.row(
                    StoredText.shown(line.name()),
                    line.state(),
                    line.peerUrls().isEmpty()
                        ? "(no longer a member)"
                        : StoredText.shown(String.join(", ", line.peerUrls())),
                    line.release(),
                    StoredText.shown(line.disk())));
        table.print(Table.Border.BOX, out);
        verdict.ifPresentOrElse(
            fixed -> print(fixed, out),
            () ->
                out.println(
                    "point     "
                        + opening
                            .at()
                            .map(revision -> "revision " + revision)
                            .orElse("the newest that the backups or a disk hold")
                        + ", once every machine has reported"));
        opening
            .findDroppedLocks()
            .ifPresent(
                locks ->
                    out.println(
                        "locks     "
                            + Humanize.count(locks.count(), "key")
                            + " left out as stale"));
      }
      case JSON -> {
        Json json =
            new Json()
                .beginObject()
                .name("plan")
                .value(opening.id())
                .name("state")
                .value(state)
                .name("opened")
                .value(opened)
                .name("founder")
                .value(opening.founder().orElse(""))
                .name("machines")
                .beginArray();
        lines.forEach(
            line ->
                json.beginObject()
                    .name("name")
                    .value(line.name())
                    .name("state")
                    .value(line.state())
                    .name("peer_urls")
                    .values(line.peerUrls())
                    .name("release")
                    .value(line.release())
                    .name("disk")
                    .value(line.disk())
                    .end());
        json.end();
        opening
            .findDroppedLocks()
            .ifPresent(locks -> json.name("dropped_locks").value(locks.count()));
        verdict.ifPresent(fixed -> describe(json, fixed));
        out.println(json.end());
      }
    }
  }

  static void print(Verdict verdict, PrintStream out) {
    Offer offer = verdict.offer();
    out.println(
        "point     revision "
            + offer.revision()
            + ", from the backups"
            + offer
                .tail()
                .map(
                    _ ->
                        " up to "
                            + offer.last().to()
                            + (offer.end().index() == 0
                                ? " and what the agents stored after that"
                                : " and the disk of " + StoredText.shown(verdict.source())))
                .orElse("")
            + "; moved up to "
            + verdict.startRevision());
    if (offer.revision() > verdict.committedRevision()) {
      out.println(
          Advice.of(
                  "in doubt  revisions "
                      + new Span(verdict.committedRevision() + 1, offer.revision())
                      + " are kept, and may or may not have been acknowledged: ")
              .run(
                  "fireweed diff REPO@rev:"
                      + verdict.committedRevision()
                      + " REPO@rev:"
                      + offer.revision()));
    }
    if (verdict.droppedRevision() > offer.revision()) {
      out.println(
          "dropped   revisions "
              + new Span(offer.revision() + 1, verdict.droppedRevision())
              + ", as asked; they may have been acknowledged");
    }
    offer
        .losses()
        .forEach(
            text ->
                out.println(
                    Advice.of("missing   ").and(StoredAdvice.read(StoredText.shown(text)))));
  }

  /// Adds the member `point`.
  static void describe(Json json, Verdict verdict) {
    json.name("point")
        .beginObject()
        .name("revision")
        .value(verdict.offer().revision())
        .name("committed_revision")
        .value(verdict.committedRevision())
        .name("start_revision")
        .value(verdict.startRevision());
    json.name("release")
        .value(verdict.release().label())
        .name("missing")
        .values(verdict.offer().losses())
        .end();
  }
}
