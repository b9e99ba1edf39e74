package io.fireweed.cli.fireweed.history;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.KeyArgument;
import io.fireweed.cli.fireweed.flags.KeySources;
import io.fireweed.cli.fireweed.flags.ObjectFlags;
import io.fireweed.cli.fireweed.flags.PastFlags;
import io.fireweed.cli.fireweed.flags.PeriodFlags;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.output.ObjectPrinter;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.TimePrinter;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.history.History;
import io.fireweed.restore.point.OpenPoint;
import io.fireweed.restore.point.PointName;
import io.fireweed.undo.changes.KeyLog;
import io.fireweed.undo.changes.OpenTimeline;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed log POINT KEY`.
public record LogVerb(Disk disk) implements Action {
  private static final String DETAILS =
      """
      Shows everything that happened to a key, oldest first: puts with their version and value, and
      the tombstones that end a generation. For a Kubernetes object it shows the fields that changed.
      In a file, what a compaction took away is gone: the first line may not be the first event.

      In a repository it reads every backup up to the point, even across restores, and shows
      times. --since makes that shorter: the first line is then the last event before that moment.

      """
          + TimePrinter.DETAILS
          + "\n"
          + KeyArgument.DETAILS
          + "\n"
          + ObjectPrinter.DETAILS
          + "\n"
          + PastFlags.DETAILS
          + """

          JSON, stable, one object an event: revision, sub, event (put or delete), key, key_base64; for
          a put also create_revision, mod_revision, version, lease (hexadecimal, 0 for none),
          value_bytes, value, value_base64; for a later version of an object also fields (path, before,
          after); in a repository also the time.

          Exit codes: 0 found; 3 damaged, or revisions of the history are missing; 4 etcd runs on the db;
          5 the key is nowhere in the history, or no such file.
          """;

  public static Command command() {
    List<Flag> own =
        List.of(
            PeriodFlags.sinceFlag("all of a REPO"),
            PastFlags.hexFlag(),
            PastFlags.skipHashCheckFlag());
    return new Command(
        "log",
        "POINT [KEY]",
        "Shows the history of one key",
        DETAILS,
        PointFlags.flags(
            Stream.of(own, ObjectFlags.flags(), ObjectPrinter.flags())
                .flatMap(List::stream)
                .toArray(Flag[]::new)),
        new Command.Body.Leaf(new ArgumentCount.Between(1, 2), PointFlags.unpacking(LogVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    try (KeySources keys = KeySources.ofPoint(call, 0)) {
      return show(call, new LogPrinter(call, keys.decryption()));
    }
  }

  private ExitCode show(Invocation call, LogPrinter printer) throws IOException {
    KeyArgument typed = KeyArgument.of(call, 1);
    Period.Start since = PeriodFlags.since(call, new Period.Start.Oldest());
    PointName name = PastFlags.name(disk, call, 0);
    Optional<PointName.InRepository> saved =
        name instanceof PointName.InRepository moment ? Optional.of(moment) : Optional.empty();
    if (saved.isEmpty() && call.isGiven(PeriodFlags.SINCE)) {
      throw new CommandFailure(ExitCode.USAGE, "--since requires a point of a REPO, not a file");
    }
    OpenPoint point = PastFlags.open(disk, call, name, Excerpt.historyOf(typed.filter()));
    boolean isWhole = true;
    try (point) {
      if (saved.isPresent()) {
        isWhole = fromBackups(call, saved.get(), point, since, typed, printer);
      } else {
        fromFile(call, point, typed, printer);
      }
    }
    printer.finish();
    if (!printer.hasPrinted()) {
      throw PastFlags.unlessIncomplete(
          isWhole && point.isComplete(),
          new NotFoundException(typed.told() + " does not appear in the history"));
    }
    return isWhole ? PastFlags.exitCode(point) : ExitCode.DAMAGED;
  }

  private static void fromFile(
      Invocation call, OpenPoint point, KeyArgument typed, LogPrinter printer) {
    History history = point.history();
    history.compactRevision().ifPresent(compacted -> noteCompaction(call, compacted));
    typed.findLiteral().ifPresent(key -> history.log(key, point.revision(), printer::print));
    if (!printer.hasPrinted() && typed.namesObject()) {
      typed
          .choose(history.keys(typed::matches, point.revision(), KeyLog.MAX_CANDIDATES))
          .ifPresent(key -> history.log(key, point.revision(), printer::print));
    }
  }

  /// {@return whether the backups have all revisions of the period, apart from expired ones}
  private boolean fromBackups(
      Invocation call,
      PointName.InRepository name,
      OpenPoint end,
      Period.Start since,
      KeyArgument typed,
      LogPrinter printer)
      throws IOException {
    BuiltPoint point = end.built().orElseThrow();
    try (OpenTimeline open =
        OpenTimeline.leadingTo(point, PointFlags.opener(disk, call), name.location(), since)) {
      KeyLog log = KeyLog.read(open, end, typed.findLiteral(), typed::matches);
      Timeline timeline = open.timeline();
      if (timeline.oldest() > 1 && timeline.after() == timeline.oldest()) {
        noteCompaction(call, timeline.oldest());
      }
      boolean isWhole =
          ChangesVerb.tellMissing(
              call,
              timeline,
              log.gaps(),
              text -> point.warnings().contains(text) || point.losses().contains(Advice.of(text)));
      log.restorations().stream()
          .filter(Restoration::leftChangesBehind)
          .forEach(restore -> RemarkPrinter.note(call, ChangesVerb.leftBehind(restore)));
      Optional<Bytes> key = log.findLiteral().or(() -> typed.choose(log.named()));
      if (key.isPresent()) {
        log.forEach(key.get(), printer::print);
      }
      return isWhole;
    }
  }

  private static void noteCompaction(Invocation call, long revision) {
    RemarkPrinter.note(call, "events below revision " + revision + " may be compacted away");
  }
}
