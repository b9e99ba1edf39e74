package io.fireweed.cli.fireweed.putback;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.undo.changes.ActWrites;
import io.fireweed.undo.changes.OpenTimeline;
import io.fireweed.undo.revert.Revert;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/// Refuses to undo a change or a range of which the backups may hold only a part.
///
/// @param isForced whether the operator accepts that part
record WholeChange(Invocation call, OpenTimeline open, ActWrites change, boolean isForced) {
  /// A range may end so long before the present. It is stricter than the lag that a listing allows
  /// a timer, because half of a range would be written.
  private static final Duration ALLOWED_AGE = Duration.ofSeconds(30);

  /// What is missing well after a single change does not matter, because the later values are read
  /// from the cluster.
  void requireNoGap() {
    Timeline timeline = open.timeline();
    Stream.concat(timeline.warnings().stream(), timeline.losses().stream())
        .forEach(text -> call.terminal().err().println("warning: " + text));
    Optional<String> lack =
        change
            .findLack()
            .map(Gap::told)
            .or(() -> timeline.losses().stream().filter(_ -> !change.isOfOneAct()).findFirst());
    if (lack.isPresent() && !isForced) {
      throw new CorruptException(
          Code.POINT_INCOMPLETE,
          "the backups lack writes that may belong to the change: "
              + lack.get()
              + "; nothing was written",
          "to undo the writes that they have, add --force");
    }
  }

  void requireEnded() throws IOException {
    if (change.goesOnUnsaved()) {
      throw new CorruptException(
          Code.POINT_INCOMPLETE,
          "nothing was written, because the change may go on after revision %d, where the backups end"
              .formatted(open.timeline().upTo()),
          Advice.of(
                  "to undo only the saved writes, add --force; otherwise stop the writer, and run: ")
              .run("fireweed backup")
              .and("; the rest is then a further change, so preview both as a range: ")
              .run("fireweed undo REPO --since rev:" + (change.acts().getFirst().name() - 1)));
    }
    Optional<Span> script = change.findScript();
    if (script.isPresent() && !isForced) {
      throw new RefusedException(
          Code.CANNOT_UNDO,
          "nothing was written, because the revisions %s look like one script that a backup has cut into several changes"
              .formatted(script.get()),
          Advice.of("to undo only this change, add --force; to preview all of them: ")
              .run(
                  "fireweed undo REPO --since rev:%d --until rev:%d"
                      .formatted(script.get().first() - 1, script.get().last())));
    }
    open.findLag()
        .map(Finding::message)
        .ifPresent(text -> RemarkPrinter.note(call, text + "; later changes stay"));
  }

  /// A range that reaches beyond the backups would be undone only as far as they go.
  void requireSaved(Moment until, Revert revert) throws IOException {
    Timeline timeline = open.timeline();
    boolean reachesBeyond =
        until instanceof Moment.Latest
            || (until instanceof Moment.AtTime(Instant time) && time.isAfter(timeline.reached()));
    Revert.Unsaved unsaved =
        reachesBeyond ? revert.findUnsaved(timeline.upTo()) : Revert.Unsaved.NONE;
    String lack =
        "the cluster %s later changes than the backups, which end at revision %d"
            .formatted(unsaved == Revert.Unsaved.SOME ? "has" : "may have", timeline.upTo());
    boolean isLate =
        open.findLag().isPresent() || timeline.reached().plus(ALLOWED_AGE).isBefore(call.now());
    if (unsaved != Revert.Unsaved.NONE && isLate && !isForced) {
      throw new RefusedException(
          Code.CANNOT_UNDO,
          "nothing was written, because " + lack,
          Advice.of("to keep those changes, use --until rev:" + timeline.upTo())
              .and("; to undo them too, first run: ")
              .run("fireweed backup"));
    }
    if (unsaved == Revert.Unsaved.SOME) {
      RemarkPrinter.note(call, lack + "; those are not undone");
    }
  }
}
