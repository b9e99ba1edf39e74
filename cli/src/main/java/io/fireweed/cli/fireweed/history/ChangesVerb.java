package io.fireweed.cli.fireweed.history;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.TimeSpan;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.ObjectFlags;
import io.fireweed.cli.fireweed.flags.PastFlags;
import io.fireweed.cli.fireweed.flags.PeriodFlags;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.hint.UndoCommand;
import io.fireweed.cli.fireweed.output.Ages;
import io.fireweed.cli.fireweed.output.RawValues;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.TimePrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.Printable;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.point.PointRemark;
import io.fireweed.undo.changes.Change;
import io.fireweed.undo.changes.ChangeFilter;
import io.fireweed.undo.changes.Changes;
import io.fireweed.undo.changes.CommandWords;
import io.fireweed.undo.changes.OpenTimeline;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// `fireweed changes [REPO]`.
public record ChangesVerb(Disk disk) implements Action {
  private static final String PREFIX = "prefix";
  private static final String DELETED = "deleted";
  private static final String WRITES = "writes";
  private static final String NOISE = "show-noise";
  private static final Duration USUAL_SPAN = Duration.ofHours(24);

  private static final String DETAILS =
      """
      Shows one line for each thing that somebody did, oldest first, even across restores: a
      transaction, or plain keys under one top folder that changed within a moment; an apply, edit,
      scale or deletion; a Helm install, upgrade or uninstall. CHANGE is its first revision, and BY the
      field manager that Kubernetes has recorded. The fields that changed follow below. Status, and
      what controllers did in consequence, is not shown. The grouping is a guess. The last line
      has the command that takes a change back.

      --writes shows every write instead, and --deleted only the deletions. There, deletions that
      belong together are one line, with the last revision before they began and the command that
      puts them back.

      A moment is a duration before now (2h), a time of day (14:00), or what follows the @ of a POINT.
      --since rev:0 is all that the repository has. The leases, events and IP addresses of Kubernetes
      are hidden, and so are keys that come and go with an etcd lease, unless --show-noise or --kind
      asks for them. A lease of 10 minutes or more that was revoked before its time is shown.

      It asks the configured cluster only whether the backups have stopped. --endpoints and the flags for
      TLS and users are only handed on to the printed commands.

      """
          + TimePrinter.DETAILS
          + "\n"
          + ChangeJson.DETAILS
          + """

          Exit codes: 0 all that the backups should have was read, also if nothing changed; 3 revisions of
          the period are missing, damaged or not backed up; 4 histories contradict each other; 5 the
          repository does not reach to the period.
          """;

  public static Command command() {
    Stream<Flag> own =
        Stream.of(
            PeriodFlags.sinceFlag("the last 24 hours of the backups"),
            PeriodFlags.untilFlag(),
            Flag.repeated(PREFIX, "only keys that begin with this `text`; may be repeated"),
            PastFlags.hexFlag(),
            Flag.onOff(WRITES, "list single writes, also those of controllers"),
            Flag.onOff(DELETED, "list only deletions, with the commands that put them back"),
            RawValues.flag(),
            Flag.onOff(NOISE, "also show leases, events, and keys that expired with their lease"));
    return new Command(
        "changes",
        "[REPO]",
        "Lists what was changed, when and by which program",
        DETAILS,
        PointFlags.flags(
            Stream.of(own, ObjectFlags.flags().stream(), UndoCommand.flags().stream())
                .flatMap(flags -> flags)
                .toArray(Flag[]::new)),
        new Command.Body.Leaf(
            new ArgumentCount.Between(0, 1), PointFlags.unpacking(ChangesVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Optional<String> location = PeriodFlags.repository(call, "changes");
    ChangeFilter filter = filter(call, format);
    Period.Start since = PeriodFlags.since(call, new Period.Start.Recent(USUAL_SPAN));
    Moment until = PeriodFlags.until(call, since);
    CommandWords commands = UndoCommand.of(call);
    PrintStream out = call.terminal().out();
    try (OpenTimeline open =
            OpenTimeline.open(PointFlags.opener(disk, call), location, since, until);
        Changes changes = Changes.find(open, filter, RawValues.of(call).secrets())) {
      tellPeriod(call, open);
      switch (format) {
        case TABLE -> {
          if (filter.events() == ChangeFilter.Events.ACTS) {
            printActs(call, changes, commands);
          } else {
            printWrites(call, changes, commands);
          }
        }
        case JSON ->
            changes.forEach(
                new ChangeJson(out, commands, changes)
                    .andThen(change -> tellRestore(call, change)));
      }
      out.flush();
      return tellLag(call, open, tellRest(call, open.timeline(), changes));
    }
  }

  private static void printActs(Invocation call, Changes changes, CommandWords commands)
      throws IOException {
    TimePrinter times = TimePrinter.local(call.now());
    ActTable table = new ActTable(call.terminal().out(), times);
    List<Change> restores = new ArrayList<>();
    changes.forEach(change -> {
      table.accept(change);
      if (change instanceof Change.Restored) {
        restores.add(change);
      }
    });
    table.finish(CommandWords.line(commands.undo(CommandWords.CHANGE, selectors(call))));
    call.terminal().out().flush();
    restores.forEach(restore -> tellRestore(call, restore));
    times.explain(call);
    if (changes.routineCount() > 0) {
      RemarkPrinter.note(
          call,
          Humanize.count(changes.routineCount(), "write")
              + " of status, by controllers or without effect not shown; add --"
              + WRITES);
    }
  }

  /// {@return the flags that have narrowed the lines, so that they narrow an undo alike}
  private static List<String> selectors(Invocation call) {
    List<String> words = new ArrayList<>();
    Stream.concat(Stream.of(PREFIX), ObjectFlags.flags().stream().map(Flag::name))
        .forEach(flag -> call.all(flag).forEach(text -> words.addAll(List.of("--" + flag, text))));
    String hex = PastFlags.hexFlag().name();
    if (call.isOn(hex)) {
      words.add("--" + hex);
    }
    return words;
  }

  private static void printWrites(Invocation call, Changes changes, CommandWords commands)
      throws IOException {
    TimePrinter times = new TimePrinter();
    ChangeTable table = new ChangeTable(call.terminal().out(), commands, changes, times);
    changes.forEach(table.andThen(change -> tellRestore(call, change)));
    table.finish();
    call.terminal().out().flush();
    times.explain(call);
  }

  private static ChangeFilter.Events events(Invocation call, WriteOut format) {
    if (call.isOn(DELETED)) {
      return ChangeFilter.Events.DELETIONS;
    }
    if (call.isOn(WRITES)) {
      return ChangeFilter.Events.PUTS_AND_DELETIONS;
    }
    return switch (format) {
      case TABLE -> ChangeFilter.Events.ACTS;
      case JSON -> ChangeFilter.Events.EVERYTHING;
    };
  }

  private static ChangeFilter filter(Invocation call, WriteOut format) {
    return new ChangeFilter(
        call.all(PREFIX).stream().map(word -> PastFlags.key(call, word)).toList(),
        ObjectFlags.filter(call),
        events(call, format),
        call.isOn(NOISE) ? ChangeFilter.Noise.SHOWN : ChangeFilter.Noise.HIDDEN);
  }

  static void tellPeriod(Invocation call, OpenTimeline open) {
    tellPeriod(call, open.timeline());
    if (open.lacksLinkKey()) {
      open.listener().hear(new PointRemark.NoLinkKey());
    }
  }

  /// Says where a period begins and ends, and how old the backups are.
  public static void tellPeriod(Invocation call, Timeline timeline) {
    PrintStream err = call.terminal().err();
    err.printf(
        "period: after revision %d up to %d of history %s; the newest backup is %s (%s)%n",
        timeline.after(),
        timeline.upTo(),
        Printable.text(Bytes.ofUtf8(timeline.generation().id())),
        Ages.old(timeline.reached(), call.now()),
        TimePrinter.seconds(timeline.reached()));
  }

  /// {@return the exit code of a command that has answered from a period}
  static ExitCode tellLag(Invocation call, OpenTimeline open, ExitCode otherwise)
      throws IOException {
    Optional<Finding> lag = open.findLag();
    lag.ifPresent(
        found -> call.terminal().err().println(Advice.of("missing: ").and(found.printed())));
    return lag.isPresent() ? ExitCode.DAMAGED : otherwise;
  }

  private static void tellRestore(Invocation call, Change change) {
    if (change instanceof Change.Restored(Restoration restore) && restore.leftChangesBehind()) {
      call.terminal().out().flush();
      RemarkPrinter.note(call, leftBehind(restore));
    }
  }

  static Advice leftBehind(Restoration restore) {
    return Advice.of(
            "the old cluster went on from revision %d to %d, which the restore left behind; see that with: "
                .formatted(restore.revision(), restore.reachedRevision()))
        .run(
            "fireweed changes REPO --since rev:%d --history %s"
                .formatted(
                    restore.revision(),
                    ShellWord.of(Printable.text(Bytes.ofUtf8(restore.history())))));
  }

  /// What is missing comes last, where a long list does not bury it.
  private static ExitCode tellRest(Invocation call, Timeline timeline, Changes changes) {
    PrintStream err = call.terminal().err();
    if (!call.isGiven(PeriodFlags.SINCE) && timeline.after() > timeline.oldest()) {
      RemarkPrinter.note(call, "these are the last 24 hours; --since goes further back");
    }
    if (changes.hiddenCount() > 0) {
      RemarkPrinter.note(
          call,
          Humanize.count(changes.hiddenCount(), "change")
              + " of leases and events not shown; add --"
              + NOISE);
    }
    boolean isWhole = tellMissing(call, timeline, changes.gaps(), _ -> false);
    List<String> times =
        timeline.missingTimes(changes.gaps()).stream().map(TimeSpan::told).toList();
    if (!times.isEmpty()) {
      err.println("not shown: changes " + ListText.ofFirst(times));
    }
    return isWhole ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  /// Prints what a reading has found missing or in doubt. {@return whether nothing is lost}
  ///
  /// @param isTold whether a text has been printed already
  static boolean tellMissing(
      Invocation call, Timeline timeline, List<Gap> gaps, Predicate<String> isTold) {
    PrintStream err = call.terminal().err();
    timeline.warnings().stream()
        .filter(isTold.negate())
        .forEach(text -> err.println("warning: " + text));
    for (Gap gap : gaps) {
      err.println((gap.isLoss() ? "missing: " : "warning: cannot show ") + gap.told());
    }
    timeline.losses().stream()
        .filter(isTold.negate())
        .forEach(text -> err.println("missing: " + text));
    return timeline.losses().isEmpty() && gaps.stream().noneMatch(Gap::isLoss);
  }
}
