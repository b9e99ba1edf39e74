package io.fireweed.undo.changes;

import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import io.fireweed.kubernetes.value.StoredValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// What happened in a period, oldest first. An act or a deletion stands where its first selected
/// row does.
///
/// A period with only single puts is read by itself. But a tombstone has no value, an [Act] needs
/// the values that it replaced, and either may have begun before the period. So at the first of
/// those the reading starts again at the base before the period, and at earlier bases for as long
/// as a beginning is not found.
public final class Changes implements AutoCloseable {
  private final ChangeSpool spool;
  private final List<Gap> gaps;
  private final long hiddenCount;
  private final long routineCount;
  private final Optional<WriteLog> log;
  private final Activity activity;
  private final SeenRoots roots;
  private final List<Span> restorable;
  private final Optional<Gap> lack;
  private final Optional<Span> script;
  private final boolean goesOnUnsaved;

  private Changes(ChangeSpool spool, Scan scan, Timeline timeline, boolean goesOnUnsaved) {
    this.lack = scan.ends().findLack();
    this.script = scan.ends().findScript();
    this.goesOnUnsaved = goesOnUnsaved;
    this.spool = spool;
    this.gaps = scan.gaps();
    this.hiddenCount = scan.hiddenCount();
    this.routineCount = scan.routineCount();
    this.log = scan.log();
    this.activity = scan.activity();
    this.roots = scan.roots();
    this.restorable = timeline.restorable();
  }

  /// Reads the period, and hides the data of Secrets. The result must be closed before it.
  public static Changes find(OpenTimeline open, ChangeFilter filter) throws IOException {
    return find(open, filter, StoredValue.Secrets.HIDDEN);
  }

  /// @param secrets whether the fields of an act may show the data of a Secret
  public static Changes find(OpenTimeline open, ChangeFilter filter, StoredValue.Secrets secrets)
      throws IOException {
    return find(
        open,
        new Question(
            filter, secrets, /* wantsWrites= */ false, OptionalLong.empty(), UnsavedRows.NONE));
  }

  static Changes find(OpenTimeline open, Question question) throws IOException {
    try {
      return find(open.timeline(), question, open.scratch());
    } finally {
      open.listener().stepsEnded();
    }
  }

  private static Changes find(Timeline timeline, Question question, Scratch scratch)
      throws IOException {
    // Each round reads twice as far back, so all together read at most twice what is needed.
    for (int baseCount = 0; ; baseCount = Math.max(1, 2 * baseCount)) {
      Scan.Lead lead =
          baseCount == 0
              ? Scan.Lead.NONE
              : baseCount < timeline.earlierBaseCount() ? Scan.Lead.SOME : Scan.Lead.ALL;
      ChangeSpool spool = new ChangeSpool(scratch);
      try (Scan scan = new Scan(question, timeline.after(), lead, spool, scratch)) {
        if (baseCount == 0) {
          timeline.read(scan);
        } else {
          timeline.readFromBase(baseCount, scan);
        }
        boolean goesOnUnsaved = scan.goesOnIn(question.unsaved(), timeline);
        if (scan.finish()) {
          return new Changes(spool, scan, timeline, goesOnUnsaved);
        }
      } catch (IOException | RuntimeException failure) {
        spool.close();
        throw failure;
      }
      spool.close();
    }
  }

  public void forEach(Consumer<Change> sink) throws IOException {
    spool.forEach(change ->
        sink.accept(
            change instanceof Deletion deletion
                ? Undo.find(deletion, restorable, roots).map(deletion::with).orElse(deletion)
                : change));
  }

  /// {@return the name of the act to which a put belongs} It is known only with
  /// [ChangeFilter.Events#EVERYTHING], or for Helm.
  public OptionalLong findName(Change.Put put) {
    return spool.findName(put.revision());
  }

  /// {@return the name of the act in which a deletion began} It is known only if acts are listed,
  /// or for Helm.
  public OptionalLong findName(Deletion deletion) {
    return spool.findName(deletion.before() + 1);
  }

  /// {@return the command of Helm that made a deletion, and that can only be taken back whole}
  public Optional<Act> findHelmAct(Deletion deletion) {
    OptionalLong name = findName(deletion);
    try {
      return name.isEmpty()
          ? Optional.empty()
          : Optional.of(spool.readAct(name.getAsLong()))
              .filter(act -> act.helm().filter(by -> by.action() != Act.Action.OTHER).isPresent());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// {@return the call that takes a deletion back} The deletions of an uninstall alone would bring
  /// the release back as "uninstalling", so that act is undone whole.
  public Optional<List<String>> findWayBack(Deletion deletion, CommandWords commands) {
    return findHelmAct(deletion)
        .filter(act -> act.helm().orElseThrow().action() == Act.Action.UNINSTALL)
        .map(act -> commands.undo(Long.toString(act.name()), List.of("--confirm")))
        .or(() -> deletion.undo().map(undo -> commands.undo(deletion, undo)));
  }

  /// {@return what a key says, if an API server was seen to write under its root}
  public Optional<ObjectKey> findObject(Bytes key) {
    return roots.find(key);
  }

  /// {@return the revisions of the period of which nothing can be told}
  public List<Gap> gaps() {
    return gaps;
  }

  /// {@return the selected rows of the period over time, whichever events were asked for}
  public Activity activity() {
    return activity;
  }

  /// {@return how many puts and deletions the filter hides as noise}
  public long hiddenCount() {
    return hiddenCount;
  }

  /// {@return how many writes are in no act: status, those of controllers, and puts that changed
  /// nothing}
  public long routineCount() {
    return routineCount;
  }

  Optional<Gap> findLack() {
    return lack;
  }

  Optional<Span> findScript() {
    return script;
  }

  boolean goesOnUnsaved() {
    return goesOnUnsaved;
  }

  WriteLog log() {
    return log.orElseThrow();
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
