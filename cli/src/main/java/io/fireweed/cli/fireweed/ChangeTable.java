package io.fireweed.cli.fireweed;

import io.fireweed.archive.timeline.Gap;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.recovery.changes.Change;
import io.fireweed.recovery.changes.Cover;
import io.fireweed.recovery.changes.Deletion;
import io.fireweed.recovery.changes.Undo;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Prints changes for people: a line for each, and below a deletion the command that takes it back.
final class ChangeTable implements Consumer<Change> {
  private static final int SHOWN_KEY_BYTES = 200;
  private static final int REVISION_WIDTH = 21;
  private static final int CHANGE_WIDTH = "terminating".length();
  private static final String INDENT = "    ";

  private final PrintStream out;
  private final UndoCommand commands;
  private final TimePrinter times;
  private long lineCount;
  private boolean hasCommand;

  ChangeTable(PrintStream out, UndoCommand commands, TimePrinter times) {
    this.out = out;
    this.commands = commands;
    this.times = times;
  }

  @Override
  public void accept(Change change) {
    if (lineCount++ == 0) {
      line("TIME", "REVISION", "CHANGE", "WHAT");
    }
    switch (change) {
      case Change.Put put ->
          line(
              times.text(put.seen()),
              Long.toString(put.revision()),
              put.version() == 1 ? "create" : "update",
              name(put.key()));
      case Deletion deletion -> print(deletion);
      case Change.Missing(Gap gap) ->
          line(
              "-",
              range(gap.span().first(), gap.span().last()),
              "unknown",
              Printable.text(Bytes.ofUtf8(gap.cause())));
      case Change.Restored(Restoration restore) ->
          line(
              TimePrinter.seconds(restore.time()),
              Long.toString(restore.startRevision()),
              "restore",
              "a new cluster went on from revision " + restore.revision());
    }
  }

  private void print(Deletion deletion) {
    long terminating = deletion.terminatingCount();
    line(
        times.text(deletion.seen()),
        range(deletion.before() + 1, deletion.lastRevision()),
        terminating > 0 ? "terminating" : "delete",
        subject(deletion)
            + ": "
            + Humanize.count(deletion.keyCount(), "key")
            + (terminating > 0 ? " gone, " + terminating + " terminating" : "")
            + (deletion.beginning() == Deletion.Beginning.UNKNOWN
                ? ""
                : ", last revision before: " + deletion.before()));
    deletion
        .undo()
        .ifPresent(
            undo -> {
              hasCommand = true;
              out.println(INDENT + UndoCommand.line(commands.words(deletion, undo)));
            });
    cautions(deletion).forEach(caution -> out.println(INDENT + "# " + caution));
  }

  private static String subject(Deletion deletion) {
    String first = name(deletion.key());
    boolean isAlone = deletion.keyCount() + deletion.terminatingCount() <= 1;
    Bytes prefix = deletion.cover().commonPrefix();
    String keys =
        isAlone
            ? first
            : prefix.isEmpty()
                ? first + " and others"
                : Printable.text(prefix, SHOWN_KEY_BYTES) + "*";
    return switch (deletion.kind()) {
      case NAMESPACE -> first + (isAlone ? "" : " with what was in it");
      case DEFINITION -> first + (isAlone ? "" : " with its objects");
      case OBJECT -> first + (isAlone ? "" : " with its dependants");
      case OBJECTS -> first + " and more of its kind";
      case TRANSACTION -> keys + (isAlone ? "" : " in one transaction");
      case BURST -> keys + " in a burst";
      case LEASE -> keys + " on one lease";
    };
  }

  /// {@return what one should know before taking a deletion back, or why that cannot be done}
  static List<String> cautions(Deletion deletion) {
    List<String> cautions = new ArrayList<>();
    switch (deletion.beginning()) {
      case SEEN -> {}
      case IN_GAP ->
          cautions.add("it began in revisions that are missing, so this is the state before those");
      case UNKNOWN -> cautions.add("it began before the oldest revision that can be read");
      case UNREADABLE ->
          cautions.add(
              "its value cannot be read, so the deletion may have begun earlier, and taken more");
    }
    if (deletion.undo().isEmpty()) {
      if (deletion.kind() != Deletion.Kind.LEASE) {
        cautions.add("no revision before it can be restored");
      }
      return cautions;
    }
    Undo undo = deletion.undo().get();
    if (undo.revision() < deletion.before()) {
      cautions.add(
          "revision %d cannot be restored; what was written after %d does not come back"
              .formatted(deletion.before(), undo.revision()));
    }
    if (undo.target() instanceof Undo.Target.Keys(Cover cover) && !cover.prefixes().isEmpty()) {
      cautions.add("a prefix also brings back other keys under it that were deleted since");
    }
    if (deletion.terminatingCount() > 0 && undo.writes() == Undo.Writes.ONLY_MISSING) {
      cautions.add("what is still terminating comes back only if you run it when that is gone");
    }
    return cautions;
  }

  private static String name(Bytes key) {
    return Printable.text(
        ObjectKey.find(key)
            .map(
                object ->
                    object.told()
                        + (object.namespace().isEmpty() ? "" : " in " + object.namespace()))
            .map(Bytes::ofUtf8)
            .orElse(key),
        SHOWN_KEY_BYTES);
  }

  private static String range(long first, long last) {
    return first >= last ? Long.toString(last) : first + "-" + last;
  }

  /// A formatter would take most of the time of a long list.
  private void line(String time, String revision, String change, String what) {
    out.println(
        time
            + " "
                .repeat(
                    Math.max(
                        1, TimePrinter.WIDTH - time.length() + REVISION_WIDTH - revision.length()))
            + revision
            + "  "
            + change
            + " ".repeat(CHANGE_WIDTH + 1 - change.length())
            + what);
  }

  /// Prints what follows the last change.
  void finish() {
    if (lineCount == 0) {
      out.println("no changes found");
    }
    if (hasCommand) {
      out.println();
      out.println("Without --confirm, put-back only shows what it would do.");
    }
  }
}
