package io.fireweed.format.wal;

import io.fireweed.format.disk.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Where the entries of a log lie that is being written, so that none needs to stay in memory.
///
/// It knows one place in about a mebibyte. What [WalWriter#add] says is added here when it is
/// flushed; what is overwritten later is no longer found.
///
/// Invariant: starts ascend by index; reading from one meets every entry up to the next in order.
public final class EntryPlaces {
  private final List<EntryStart> starts;

  private EntryPlaces(List<EntryStart> starts) {
    this.starts = starts;
  }

  /// {@return the places of a log that was found whole}
  public static EntryPlaces of(LogPiece log) {
    List<EntryStart> starts = new ArrayList<>();
    for (EntryRun run : log.runs()) {
      if (run.undone().isPresent()) {
        throw new IllegalArgumentException(run.file() + ": a log without damage expected");
      }
      starts.add(new EntryStart(run.firstIndex(), run.file(), run.startOffset(), run.seedCrc()));
    }
    return new EntryPlaces(starts);
  }

  /// Entries were written from `first` on, which replace what was there.
  public void append(long first, List<EntryStart> more) {
    int keep = starts.size();
    while (keep > 0 && starts.get(keep - 1).index() >= first) {
      keep--;
    }
    starts.subList(keep, starts.size()).clear();
    starts.addAll(more);
  }

  /// Forgets everything.
  public void clear() {
    starts.clear();
  }

  /// Forgets entries before `index`.
  public void dropBefore(long index) {
    starts.subList(0, Math.max(0, startOf(index))).clear();
  }

  /// {@return a cursor over entries `from` to `to`, both inclusive, which are known here}
  public EntryCursor read(Disk disk, long from, long to) {
    int first = startOf(from);
    if (first < 0) {
      throw new IllegalArgumentException("entry " + from + " was never written here");
    }
    List<EntryRun> runs = new ArrayList<>();
    for (int i = first; i < starts.size() && starts.get(i).index() <= to; i++) {
      EntryStart start = starts.get(i);
      long last = i + 1 < starts.size() ? Math.min(to, starts.get(i + 1).index() - 1) : to;
      runs.add(
          new EntryRun(
              start.file(),
              start.offset(),
              start.seedCrc(),
              start.index(),
              last,
              Optional.empty()));
    }
    return new EntryCursor(disk, runs, from, to);
  }

  /// {@return the number of the last start at or before `index`; -1 if there is none}
  private int startOf(long index) {
    int low = -1;
    int high = starts.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >> 1;
      if (starts.get(middle).index() <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
