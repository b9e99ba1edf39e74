package io.fireweed.cli.fireweed.history;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.timeline.Period;
import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.ObjectFlags;
import io.fireweed.cli.fireweed.flags.PastFlags;
import io.fireweed.cli.fireweed.flags.PeriodFlags;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.undo.changes.OpenTimeline;
import io.fireweed.undo.usage.Breakdown;
import io.fireweed.undo.usage.Usage;
import io.fireweed.undo.usage.UsageQuestion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed usage [REPO]`.
public record UsageVerb(Disk disk) implements Action {
  private static final String BY = "by";
  private static final String PREFIX = "prefix";
  private static final String SEPARATOR = "separator";
  private static final String DEPTH = "depth";
  private static final String LIMIT = "limit";
  private static final String DETAILS =
      """
      Lists the groups of keys that take most room in the db, those to which most bytes were written,
      and the largest and the busiest keys. It reads only the backups, so it also works when the cluster
      is full or down. A prefix includes the longer prefixes below it, as a directory does in du.

      KEYS, LIVE and OLD describe the end of the period. LIVE is the size of the current keys and values,
      and OLD the size of the old revisions that a compaction would remove. GROWTH is the change of LIVE
      in the period. WRITES counts the period's puts and deletes, and WRITTEN is their size.

      A moment is a duration before now (2h), or what follows the @ of a POINT.

      Exit codes: 0 all that the backups should have was read; 3 revisions are missing or damaged;
      4 histories contradict each other; 5 the repository does not reach to the period.
      """;

  public static Command command() {
    Stream<Flag> own =
        Stream.of(
            PeriodFlags.sinceFlag("the last hour of the backups"),
            PeriodFlags.untilFlag(),
            Flag.string(BY, Breakdown.PREFIX.word(), "how to group keys: `prefix|kind|namespace`"),
            Flag.string(SEPARATOR, "/", "the `character` that ends each part of a prefix"),
            Flag.integer(
                DEPTH, UsageQuestion.MAX_DEPTH, "the largest `number` of parts in a prefix"),
            Flag.integer(
                LIMIT, UsageQuestion.USUAL_LIMIT, "the largest `number` of entries in each list"),
            Flag.repeated(PREFIX, "only keys that begin with this `text`; may be repeated"),
            PastFlags.hexFlag());
    return new Command(
        "usage",
        "[REPO]",
        "Shows what fills the db, and what writes most",
        DETAILS,
        PointFlags.flags(Stream.concat(own, ObjectFlags.flags().stream()).toArray(Flag[]::new)),
        new Command.Body.Leaf(
            new ArgumentCount.Between(0, 1), PointFlags.unpacking(UsageVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Optional<String> location = PeriodFlags.repository(call, "usage");
    Breakdown breakdown = breakdown(call);
    UsageQuestion question = question(call);
    Period.Start since = PeriodFlags.since(call, new Period.Start.Recent(UsageQuestion.USUAL_SPAN));
    Moment until = PeriodFlags.until(call, since);
    try (OpenTimeline open =
        OpenTimeline.open(PointFlags.opener(disk, call), location, since, until)) {
      Usage usage = Usage.measure(open, question, (_, _) -> {}, open.listener().progress());
      open.listener().stepsEnded();
      ChangesVerb.tellPeriod(call, open);
      UsagePrinter printer = new UsagePrinter(usage, breakdown, call.terminal().out());
      switch (format) {
        case TABLE -> printer.printTables();
        case JSON -> printer.printJson();
      }
      call.terminal().out().flush();
      if (!call.isGiven(PeriodFlags.SINCE)) {
        RemarkPrinter.note(
            call,
            usage.isFromOldest()
                ? "growth and writes are counted from the oldest saved revision"
                : "growth and writes are those of one hour; --since goes further back");
      }
      usage.warnings().forEach(text -> call.terminal().err().println("warning: " + text));
      usage.losses().forEach(text -> call.terminal().err().println("missing: " + text));
      return ChangesVerb.tellLag(
          call, open, usage.losses().isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED);
    }
  }

  private static Breakdown breakdown(Invocation call) {
    Breakdown breakdown =
        Stream.of(Breakdown.values())
            .filter(one -> one.word().equals(call.text(BY)))
            .findFirst()
            .orElseThrow(() -> mistake(call, BY, "prefix, kind or namespace"));
    for (String flag : List.of(SEPARATOR, DEPTH)) {
      if (call.isGiven(flag) && breakdown != Breakdown.PREFIX) {
        throw new CommandFailure(ExitCode.USAGE, "--" + flag + " requires --by prefix");
      }
    }
    return breakdown;
  }

  private static UsageQuestion question(Invocation call) {
    Bytes separator = Bytes.ofUtf8(call.text(SEPARATOR));
    if (separator.length() != 1) {
      throw mistake(call, SEPARATOR, "one ASCII character");
    }
    return new UsageQuestion(
        call.all(PREFIX).stream().map(word -> PastFlags.key(call, word)).toList(),
        ObjectFlags.filter(call),
        separator.at(0),
        count(call, DEPTH, UsageQuestion.MAX_DEPTH),
        count(call, LIMIT, UsageQuestion.MAX_LIMIT));
  }

  private static int count(Invocation call, String flag, int most) {
    long count = call.number(flag);
    if (count < 1 || count > most) {
      throw mistake(call, flag, "from 1 to " + most);
    }
    return (int) count;
  }

  private static CommandFailure mistake(Invocation call, String flag, String expected) {
    String given =
        call.text(flag).isEmpty() ? "an empty text" : Printable.text(Bytes.ofUtf8(call.text(flag)));
    return new CommandFailure(
        ExitCode.USAGE, "--" + flag + " must be " + expected + ", not " + given);
  }
}
