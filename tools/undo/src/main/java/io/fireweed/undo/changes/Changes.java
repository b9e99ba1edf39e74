package io.fireweed.undo.changes;

import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.key.ObjectKey;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// What happened in a period, oldest first. A deletion stands where its first selected row does.
///
/// A period without deletions is read by itself. A tombstone has no value, though, and a deletion
/// may have begun before the period. So at the first one the reading starts again at the base
/// before the period, and at earlier bases for as long as a beginning is not found.
public final class Changes implements AutoCloseable {
  private final ChangeSpool spool;
  private final List<Gap> gaps;
  private final long hiddenCount;
  private final Activity activity;
  private final SeenRoots roots;
  private final List<Span> restorable;

  private Changes(ChangeSpool spool, Scan scan, Timeline timeline) {
    this.spool = spool;
    this.gaps = scan.gaps();
    this.hiddenCount = scan.hiddenCount();
    this.activity = scan.activity();
    this.roots = scan.roots();
    this.restorable = timeline.restorable();
  }

  /// Reads the period. The result must be closed before it.
  public static Changes find(OpenTimeline open, ChangeFilter filter) throws IOException {
    try {
      return find(open.timeline(), filter, open.scratch());
    } finally {
      open.listener().stepsEnded();
    }
  }

  static Changes find(Timeline timeline, ChangeFilter filter, Scratch scratch) throws IOException {
    // Each round reads twice as far back, so all together read at most twice what is needed.
    for (int baseCount = 0; ; baseCount = Math.max(1, 2 * baseCount)) {
      Scan.Lead lead =
          baseCount == 0
              ? Scan.Lead.NONE
              : baseCount < timeline.earlierBaseCount() ? Scan.Lead.SOME : Scan.Lead.ALL;
      ChangeSpool spool = new ChangeSpool(scratch);
      try (Scan scan = new Scan(filter, timeline.after(), lead, spool, scratch)) {
        if (baseCount == 0) {
          timeline.read(scan);
        } else {
          timeline.readFromBase(baseCount, scan);
        }
        if (scan.finish()) {
          return new Changes(spool, scan, timeline);
        }
      } catch (IOException | RuntimeException failure) {
        spool.close();
        throw failure;
      }
      spool.close();
    }
  }

  public void forEach(Consumer<Change> sink) throws IOException {
    spool.forEach(
        change ->
            sink.accept(
                change instanceof Deletion deletion
                    ? Undo.find(deletion, restorable, roots).map(deletion::with).orElse(deletion)
                    : change));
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

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
