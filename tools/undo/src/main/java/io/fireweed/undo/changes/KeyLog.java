package io.fireweed.undo.changes;

import io.fireweed.archive.health.Gap;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.timeline.Restoration;
import io.fireweed.archive.timeline.RowListener;
import io.fireweed.archive.timeline.WriteTime;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.KeyValueView;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.restore.history.KeyEvent;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// All that a repository has of one key, across its bases, with times.
///
/// Which key is meant may be known only at the end: a word is a key if the history has that, and
/// else the name of an object.
public final class KeyLog {
  /// More candidates than this help nobody to choose.
  public static final int MAX_CANDIDATES = 1000;

  private final Path file;
  private final long after;
  private final Optional<Bytes> literal;
  private final Predicate<Bytes> isNamed;
  private final SequencedSet<Bytes> named = new LinkedHashSet<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final List<Restoration> restorations = new ArrayList<>();
  private final Origin where = new Origin("a row", 0);
  private boolean hasLiteral;

  private KeyLog(Path file, long after, Optional<Bytes> literal, Predicate<Bytes> isNamed) {
    this.after = after;
    this.file = file;
    this.literal = literal;
    this.isNamed = isNamed;
  }

  /// Reads a timeline from the base before it. The result serves for as long as that is open.
  ///
  /// @param isNamed whether a key is one of the objects that may be meant instead of `literal`
  public static KeyLog read(OpenTimeline open, Optional<Bytes> literal, Predicate<Bytes> isNamed)
      throws IOException {
    KeyLog log = new KeyLog(open.scratch().fresh("log"), open.timeline().after(), literal, isNamed);
    try (DataOutputStream out = Spooled.create(log.file)) {
      open.timeline().readFromBase(1, log.new Listener(out));
    } finally {
      open.listener().stepsEnded();
    }
    return log;
  }

  private final class Listener implements RowListener {
    private final DataOutputStream out;
    private final KeyValueView view = new KeyValueView();

    Listener(DataOutputStream out) {
      this.out = out;
    }

    @Override
    public void row(Row row, WriteTime seen) throws IOException {
      view.require(row.value(), 0, row.value().byteSize(), where);
      if (note(Bytes.of(view.key()))) {
        out.writeBoolean(row.isTombstone());
        out.writeLong(row.main());
        out.writeLong(row.sub());
        Spooled.write(out, Bytes.of(row.value()));
        Spooled.write(out, seen);
      }
    }

    @Override
    public void kept(Row row, WriteTime seen) throws IOException {
      row(row, seen);
    }

    @Override
    public void gap(Gap gap) {
      if (gap.span().last() > after) {
        gaps.add(gap);
      }
    }

    @Override
    public void restored(Restoration restoration) {
      restorations.add(restoration);
    }
  }

  /// {@return whether it may turn out to be the one key that is meant}
  private boolean note(Bytes key) {
    if (literal.isPresent() && literal.get().equals(key)) {
      hasLiteral = true;
      return true;
    }
    if (hasLiteral || named.size() >= MAX_CANDIDATES || !isNamed.test(key)) {
      return false;
    }
    named.add(key);
    return named.size() == 1;
  }

  /// {@return the literal key, if it has events}
  public Optional<Bytes> findLiteral() {
    return literal.filter(_ -> hasLiteral);
  }

  /// {@return the keys of the objects that may be meant}
  public List<Bytes> named() {
    return List.copyOf(named);
  }

  /// Hands over the events of the literal key, or of the only named one, oldest first. They
  /// begin with the last one before the period, which tells what the key was by then.
  public void forEach(Bytes key, BiConsumer<KeyEvent, WriteTime> sink) throws IOException {
    List<Runnable> earlier = new ArrayList<>();
    try (DataInputStream in = Spooled.open(file)) {
      for (int isTombstone = in.read(); isTombstone >= 0; isTombstone = in.read()) {
        Revision revision = new Revision(in.readLong(), in.readLong());
        KeyValue row = KeyValue.decode(Spooled.readBytes(in).segment(), where);
        WriteTime seen = Spooled.readSeen(in);
        if (row.key().equals(key)) {
          KeyEvent event =
              isTombstone == 0
                  ? new KeyEvent.Put(revision, row)
                  : new KeyEvent.Tombstone(revision, key);
          if (revision.main() > after) {
            earlier.forEach(Runnable::run);
            earlier.clear();
            sink.accept(event, seen);
          } else {
            earlier.clear();
            earlier.add(() -> sink.accept(event, seen));
          }
        }
      }
    }
    earlier.forEach(Runnable::run);
  }

  /// {@return the revisions of which only the last surviving put of the key can be known}
  public List<Gap> gaps() {
    return List.copyOf(gaps);
  }

  public List<Restoration> restorations() {
    return List.copyOf(restorations);
  }
}
