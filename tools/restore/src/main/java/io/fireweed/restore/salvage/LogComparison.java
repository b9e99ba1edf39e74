package io.fireweed.restore.salvage;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wal.LogPiece;
import io.fireweed.format.wire.Origin;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads logs side by side, one entry of each at a time, and finds those that are not of one
/// history: entries of equal index and term are the same entry, so they have the same content.
///
/// The first entries each member writes itself, when a cluster is founded or restored. They are of
/// term 1, in which nobody leads, and may differ in names and in the form of a release; the member
/// they add is the same.
final class LogComparison {
  private static final long OWN_TERM = 1;
  private static final long REPORTED_EVERY = 100_000;

  private final List<Reader> readers = new ArrayList<>();
  private final List<Discord> found = new ArrayList<>();

  private LogComparison() {}

  /// A piece of a log, and the entry of it that is to be compared next.
  private static final class Reader {
    private final int member;
    private final LogPiece piece;
    private final EntryCursor cursor;
    private boolean isOpen;

    Reader(Disk disk, int member, LogPiece piece, long from, long to) throws IOException {
      this.member = member;
      this.piece = piece;
      this.cursor = piece.read(disk, from, to);
      this.isOpen = cursor.next();
    }

    long index() {
      return isOpen ? cursor.entry().index() : Long.MAX_VALUE;
    }
  }

  /// {@return pairs of survivors whose logs contradict each other, each at the first such entry}
  static List<Discord> of(Disk disk, List<Survivor> survivors, Progress progress)
      throws IOException {
    LogComparison comparison = new LogComparison();
    try {
      for (Survivor survivor : survivors) {
        if (survivor.log() instanceof LogEvidence.Present log) {
          for (LogPiece piece : log.sound()) {
            comparison.add(disk, survivor, piece, survivors);
          }
        }
      }
      comparison.run(progress);
      return comparison.found;
    } finally {
      for (Reader reader : comparison.readers) {
        reader.cursor.close();
      }
    }
  }

  /// Reads only what another log has too.
  private void add(Disk disk, Survivor survivor, LogPiece piece, List<Survivor> survivors)
      throws IOException {
    long from = Long.MAX_VALUE;
    long to = 0;
    for (Survivor other : survivors) {
      if (other.number() != survivor.number() && other.log() instanceof LogEvidence.Present log) {
        for (LogPiece theirs : log.sound()) {
          long first = Math.max(piece.firstIndex(), theirs.firstIndex());
          long last = Math.min(piece.lastIndex(), theirs.lastIndex());
          if (first <= last) {
            from = Math.min(from, first);
            to = Math.max(to, last);
          }
        }
      }
    }
    if (from <= to) {
      readers.add(new Reader(disk, survivor.number(), piece, from, to));
    }
  }

  private void run(Progress progress) throws IOException {
    long end = readers.stream().mapToLong(reader -> reader.piece.lastIndex()).max().orElse(0);
    long index = next();
    while (index != Long.MAX_VALUE) {
      for (int i = 0; i < readers.size(); i++) {
        for (int j = i + 1; j < readers.size(); j++) {
          compare(readers.get(i), readers.get(j), index);
        }
      }
      for (Reader reader : readers) {
        if (reader.index() == index) {
          reader.isOpen = reader.cursor.next();
        }
      }
      if (index % REPORTED_EVERY == 0) {
        progress.update("comparing the logs", index, end, Progress.Unit.ITEMS);
      }
      index = next();
    }
  }

  private long next() {
    long lowest = Long.MAX_VALUE;
    for (Reader reader : readers) {
      lowest = Math.min(lowest, reader.index());
    }
    return lowest;
  }

  private void compare(Reader one, Reader other, long index) {
    if (one.index() != index || other.index() != index || one.member == other.member) {
      return;
    }
    Entry entry = one.cursor.entry();
    Entry theirs = other.cursor.entry();
    if (entry.term() == theirs.term()
        && !isSame(entry, theirs)
        && found.stream().noneMatch(known -> known.isBetween(one.member, other.member))) {
      found.add(
          Discord.between(
              one.member,
              other.member,
              index,
              "both hold entry %d of term %d, with different content"
                  .formatted(index, entry.term())));
    }
  }

  private static boolean isSame(Entry one, Entry other) {
    if (one.type() != other.type()) {
      return false;
    }
    boolean isOwn = one.term() == OWN_TERM && one.type() == EntryType.CONF_CHANGE;
    return one.data().equals(other.data()) || (isOwn && isSameMember(one, other));
  }

  private static boolean isSameMember(Entry one, Entry other) {
    ConfChange change = decode(one);
    ConfChange theirs = decode(other);
    return change.type() == theirs.type() && change.nodeId() == theirs.nodeId();
  }

  private static ConfChange decode(Entry entry) {
    return ConfChange.decode(entry.data().segment(), new Origin("entry " + entry.index(), 0));
  }
}
