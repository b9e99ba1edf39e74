package io.fireweed.backup.state.agent;

import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.tick.Anchor;
import io.fireweed.archive.tick.OwnTicks;
import io.fireweed.archive.tick.TickWriter;
import io.fireweed.backup.workdir.Spool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SequencedMap;

/// Copies of new revisions in the [Spool], for a store that is silent and has not failed yet.
///
/// That store may only be slow, and more uploads would slow it further. So while the watch can
/// still deliver these revisions the usual way, the copies are held back, and deleted once the
/// store has caught up. When the watch or the process ends, they become ordinary contents of the
/// spool.
public final class SpooledTickCopies {
  private final Spool spool;
  private final OwnTicks held;
  private final Path scratch;
  private TickWriter writer;

  /// The anchor of the last copy.
  private Optional<Anchor> source = Optional.empty();

  public SpooledTickCopies(Spool spool, String machinePath, Path scratch) {
    this.spool = spool;
    this.held = new OwnTicks(spool.repository(), machinePath);
    this.scratch = scratch;
    this.writer = new TickWriter(scratch);
  }

  /// Copies all that follows the head of an anchor, so that no tick in the store is relied on.
  public synchronized void write(Anchor anchor) throws IOException {
    if (!isFrom(anchor)) {
      held.beginEmpty(anchor.head().history());
    }
    source =
        Optional.of(
            new Anchor(held, anchor.head(), anchor.journal(), anchor.member(), anchor.leases()));
    writer.write(source.get());
  }

  /// Deletes the copies that the store has made needless. {@return whether there were any copies}
  ///
  /// @param joined nothing unless new revisions go to the store
  /// @param stored the newest revision in the store's segments and ticks
  public synchronized boolean settle(Optional<AgentState.Joined> joined, long stored)
      throws IOException {
    if (held.paths().isEmpty()) {
      return false;
    }
    Optional<Anchor> anchor =
        joined
            .map(AgentState.Joined::anchor)
            .filter(this::isFrom)
            .filter(own -> own.journal().goesOnFrom(own.head().revision()));
    if (anchor.isPresent() && stored >= writer.reached(source.orElseThrow()).revision()) {
      writer = new TickWriter(scratch);
      held.deleteUpTo(stored);
    } else if (anchor.isPresent()) {
      held.deleteUpTo(anchor.get().head().revision());
    }
    if (anchor.isEmpty() || !joined.orElseThrow().feed().isAlive()) {
      held.beginEmpty(source.orElseThrow().head().history());
    }
    return true;
  }

  /// {@return the objects of the spool that are not held back}
  public synchronized SequencedMap<String, ObjectName> objectsToUpload() throws IOException {
    SequencedMap<String, ObjectName> objects = spool.objects();
    held.paths().forEach(objects::remove);
    return objects;
  }

  private boolean isFrom(Anchor anchor) {
    return source
        .filter(
            last ->
                last.journal().equals(anchor.journal())
                    && last.head().history().equals(anchor.head().history()))
        .isPresent();
  }
}
