package io.fireweed.cli.fireweed.output;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.command.Terminal;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Progress;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.directory.RevisionCeiling;
import io.fireweed.restore.folder.TakenFile;
import io.fireweed.restore.later.UsersChoice;
import io.fireweed.restore.packed.Packing;
import io.fireweed.restore.point.KnownRevision;
import io.fireweed.restore.point.PointListener;
import io.fireweed.restore.point.PointRemark;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Puts the remarks about a point, and the progress towards it, on standard error.
public final class RemarkPrinter implements PointListener {
  private final Terminal terminal;
  private ProgressLine progress;

  public RemarkPrinter(Terminal terminal) {
    this.terminal = terminal;
    this.progress = new ProgressLine(terminal, System::nanoTime);
  }

  /// Prints a remark of the verb itself.
  public static void note(Invocation call, String text) {
    note(call, Advice.of(text));
  }

  public static void note(Invocation call, Advice text) {
    call.terminal().err().println(Advice.of("note: ").and(text));
  }

  @Override
  public void hear(PointRemark remark) {
    terminal.err().println(words(remark));
    if (remark instanceof PointRemark.Built built) {
      terminal.err().println(age(built.point(), built.isReplaced()));
    } else if (remark instanceof PointRemark.Taken(TakenFile file)) {
      terminal
          .err()
          .println(
              "age: the snapshot is %s (%s)"
                  .formatted(
                      Ages.old(file.listed(), terminal.clock().instant()),
                      file.listed().describeTime()));
    }
  }

  @Override
  public Progress progress() {
    return progress;
  }

  @Override
  public void stepsEnded() {
    progress.close();
    progress = new ProgressLine(terminal, System::nanoTime);
  }

  private static Advice words(PointRemark remark) {
    return switch (remark) {
      case PointRemark.Unpacking(Path file, Packing packing, Path folder, long sizeBytes) ->
          Advice.of(
              "note: %s is packed with %s: unpacked in %s for this call, %s"
                  .formatted(file, packing.word(), folder, Humanize.bytes(sizeBytes)));
      case PointRemark.DbInDoubt(String text) -> Advice.of("note: " + text);
      case PointRemark.OfStandby(String text) -> Advice.of("note: " + text);
      case PointRemark.DbReceived(String text) -> Advice.of("note: " + text);
      case PointRemark.LogNotShown(Advice text) -> Advice.of("note: ").and(text);
      case PointRemark.Built(Moment asked, BuiltPoint point, _) -> Advice.of(point(asked, point));
      case PointRemark.Taken(TakenFile file) ->
          Advice.of("point: " + StoredText.shown(file.where()) + ", " + file.reason());
      case PointRemark.OfFolder(String text) -> Advice.of("note: " + text);
      case PointRemark.OfLag(String text) -> Advice.of("note: " + text);
      case PointRemark.AwaitingRun() ->
          Advice.of(
              "note: the repository is behind what is saved elsewhere; waiting for its next backup");
      case PointRemark.NoLinkKey() ->
          Advice.of(
              "warning: "
                  + Code.KEYS_NEEDED.tag()
                  + " without the link key of the recovery kit, forged objects would not be noticed");
      case PointRemark.BackupInDoubt(String text) -> Advice.of("warning: " + text);
      case PointRemark.Missing(Advice text) -> Advice.of("missing: ").and(text);
      case PointRemark.LocksKept(Finding warning) -> warning.asWarning();
      case PointRemark.Repeated(String text) -> Advice.of("note: " + text);
      case PointRemark.LocksDropped(String text) -> Advice.of("note: " + text);
      case PointRemark.UsersDiffer(List<String> changes, Optional<UsersChoice> choice) ->
          Advice.of(
              lines("since this point: ", changes)
                  + choice.map(one -> "\nnote: " + chosen(one)).orElse(""));
      case PointRemark.JobsRunAgain(List<String> jobs) -> Advice.of(lines("runs again: ", jobs));
      case PointRemark.OneOfSeveral(Path directory) ->
          Advice.of(
                  "warning: "
                      + directory
                      + " is one member of several, and may have been behind; to get what the others acknowledged: ")
              .run("fireweed salvage " + ShellWord.of(directory) + " DIR... --output FILE");
      case PointRemark.LogNotRestored(Advice text) ->
          Advice.of("warning: only the db is restored; ").and(text);
      case PointRemark.EmptyEvidence(Path directory) ->
          Advice.of("note: " + directory + " is an empty directory, and is ignored");
      case PointRemark.UncomparedEvidence(Path directory, String cause) ->
          Advice.of(
              "warning: %s %s could not be compared with the point, and may have later writes: %s"
                  .formatted(Code.CHECK_SKIPPED.tag(), directory, cause));
      case PointRemark.LaterOnDisk(Advice text) -> Advice.of("warning: ").and(text);
      case PointRemark.BumpBeyondEvidence(RevisionCeiling ceiling) ->
          Advice.of("bump: " + ceiling.told());
      case PointRemark.LaterEvidence(Path evidence) ->
          Advice.of(
                  "missing: %s %s goes further than what is restored; to get later writes too: "
                      .formatted(Code.DATA_DIR_HAS_MORE_WRITES.tag(), evidence))
              .run("fireweed salvage DIR... --output FILE");
      case PointRemark.BumpBeyondBackups(AutoBump bump) ->
          Advice.of("bump: to revision " + bump.revision() + ": " + bump.reason());
      case PointRemark.BumpBeyondKnown(Bump.By(long by), KnownRevision known) ->
          Advice.of(
              "bump: by %d, because %s; if other machines restore this file too, give them --bump %1$d"
                  .formatted(by, known.told()));
      case PointRemark.TokenIgnoresBump() ->
          Advice.of(
              "warning: start all members from this one call: another may bump differently under the same token");
      case PointRemark.KeyMissing(Finding finding) -> finding.asWarning();
      case PointRemark.SecretsUnchecked(String text) -> Advice.of("note: " + text);
      case PointRemark.NearQuota(Finding finding) -> finding.asWarning();
      case PointRemark.NotRecorded(Exception cause) ->
          Advice.of(
              "warning: the restore was not recorded, so backups of the new cluster will count as another history: "
                  + Failures.message(cause));
    };
  }

  private static String lines(String label, List<String> texts) {
    return texts.stream()
        .map(text -> label + StoredText.shown(text))
        .collect(Collectors.joining("\n"));
  }

  private static String chosen(UsersChoice choice) {
    return switch (choice) {
      case NEWEST ->
          "those changes stay: users, roles and passwords are those of the newest backup";
      case THEN ->
          "those changes are undone, so clients and cluster.user need their passwords of that time";
    };
  }

  private static String point(Moment asked, BuiltPoint point) {
    return "point: revision "
        + point.revision()
        + (asked instanceof Moment.AtTime(Instant time)
            ? ", the newest saved by " + time + ","
            : "")
        + " of history "
        + point.chain().folder().id()
        + ", "
        + Humanize.count(point.keyCount(), "key")
        + ", from a full snapshot and "
        + Humanize.count(point.chain().segments().size(), "incremental backup")
        + point
            .plan()
            .ticks()
            .map(run -> " with " + Humanize.count(run.ticks().size(), "temporary increment"))
            .orElse("")
        + "; "
        + PointQuality.words(point);
  }

  private String age(BuiltPoint point, boolean isReplaced) {
    Instant newest =
        Stream.concat(
                Stream.of(point.generation().reached()),
                point.generation().ticks().map(ObjectName::timeOrEpoch))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    if (isReplaced) {
      return "age: this point is from before a restore; the replaced cluster was last backed up at "
          + newest.truncatedTo(ChronoUnit.SECONDS);
    }
    return "age: the newest backup is "
        + Ages.old(newest, terminal.clock().instant())
        + " ("
        + newest.truncatedTo(ChronoUnit.SECONDS)
        + ")"
        + (point.hasHead()
            ? ""
            : "; no status file names this history, so a loss of its newest objects might not show");
  }
}
