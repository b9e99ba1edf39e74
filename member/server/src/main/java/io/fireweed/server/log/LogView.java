package io.fireweed.server.log;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wal.EntryPlaces;
import io.fireweed.format.wal.EntryStart;
import io.fireweed.format.wal.TermSpan;
import io.fireweed.format.wal.WalContents;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.log.EntryBuffer;
import io.fireweed.raft.log.EntrySizes;
import io.fireweed.raft.log.RaftLog;
import io.fireweed.raft.log.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The half of a log that the core reads: the newest entries in memory, as many as there is room
/// for, and the places of the older ones, which are read from the files and checked again.
///
/// Invariants: `first <= recent.first() <= last + 1`; terms ascend by index, and the first of them
/// covers `first` if there is any entry.
final class LogView implements Storage {
  /// What an entry costs beside its data, about.
  private static final long OBJECT_BYTES = 120;

  private final Disk disk;
  private final LogRoom.Share room;
  private final EntryPlaces places;
  private final List<TermSpan> terms;
  private final EntryBuffer recent;
  private final OldEntries old = new OldEntries();
  private boolean readsAside;
  private HardState hardState;
  private RaftSnapshot snapshot;
  private long first;
  private long termBefore;

  /// Nothing of what was found is loaded.
  LogView(Disk disk, LogRoom.Share room, WalContents found, Optional<RaftSnapshot> start) {
    this.disk = disk;
    this.room = room;
    this.places = EntryPlaces.of(found.log());
    this.terms = new ArrayList<>(found.log().terms());
    this.recent = new EntryBuffer(found.lastIndex() + 1);
    this.hardState = found.hardState().orElse(new HardState(0, 0, 0));
    this.snapshot = start.orElse(new RaftSnapshot(Bytes.EMPTY, ConfState.EMPTY, 0, 0));
    this.first = snapshot.index() + 1;
    this.termBefore = snapshot.term();
    forgetBefore(first);
  }

  @Override
  public HardState hardState() {
    return hardState;
  }

  void store(HardState state) {
    hardState = state;
  }

  @Override
  public ConfState confState() {
    return snapshot.confState();
  }

  @Override
  public long firstIndex() {
    return first;
  }

  @Override
  public long lastIndex() {
    return recent.end() - 1;
  }

  @Override
  public Optional<RaftSnapshot> snapshot() {
    return Optional.of(snapshot);
  }

  @Override
  public long term(long index) {
    if (index == first - 1) {
      return termBefore;
    }
    if (index < first || index > lastIndex()) {
      throw new IllegalArgumentException(
          "index " + index + " not in [" + first + ", " + lastIndex() + "]");
    }
    return terms.get(spanOf(index)).term();
  }

  /// {@return the number of the span that holds `index`} Most questions are about the newest.
  private int spanOf(long index) {
    int low = 0;
    int high = terms.size() - 1;
    if (terms.get(high).firstIndex() <= index) {
      return high;
    }
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (terms.get(middle).firstIndex() <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /// Old entries are read by another thread from now on, which carries out what [#takeReads] gives.
  void readAside() {
    readsAside = true;
  }

  @Override
  public boolean prepare(long index) {
    if (!readsAside || index >= recent.first() || old.has(index)) {
      return true;
    }
    if (!old.isAwaited(index)) {
      long end = recent.first();
      old.await(
          new LogRead(
              index, end, OldEntries.blockBytes(room.bytes()), places.read(disk, index, end - 1)));
    }
    return false;
  }

  List<LogRead> takeReads() {
    return old.take();
  }

  void done(LogRead read) throws IOException {
    old.done(read);
  }

  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    if (from >= recent.first()) {
      return recent.slice(from, to, maxBytes);
    }
    long cut = Math.min(to, recent.first());
    List<Entry> here = old.slice(from, cut, maxBytes);
    if (!here.isEmpty()) {
      return here;
    }
    List<Entry> entries = new ArrayList<>();
    long bytes = read(from, cut, maxBytes, entries);
    if (entries.size() == cut - from && cut < to && bytes < maxBytes) {
      List<Entry> rest =
          recent.slice(cut, to, maxBytes == RaftLog.NO_LIMIT ? maxBytes : maxBytes - bytes);
      if (rest.size() > 1 || bytes + EntrySizes.encoded(rest) <= maxBytes) {
        entries.addAll(rest);
      }
    }
    return List.copyOf(entries);
  }

  /// Reads `[from, to)` from the files, cut where it would exceed `maxBytes`; one entry at least.
  /// {@return the bytes of the entries}
  private long read(long from, long to, long maxBytes, List<Entry> target) {
    long bytes = 0;
    try (EntryCursor cursor = places.read(disk, from, to - 1)) {
      while (cursor.next()) {
        Entry entry = cursor.entry();
        long more = EntrySizes.encoded(entry);
        if (!target.isEmpty() && bytes + more > maxBytes) {
          return bytes;
        }
        bytes += more;
        target.add(entry);
      }
      return bytes;
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  /// Appends what is in the files; entries that are there already, and all after them, are
  /// replaced.
  ///
  /// @throws IllegalArgumentException if they do not join what is there
  void append(List<Entry> more, List<EntryStart> starts) {
    if (more.isEmpty()) {
      return;
    }
    long from = more.getFirst().index();
    if (from > recent.end()) {
      throw new IllegalArgumentException(
          "entries from " + from + " do not join those up to " + lastIndex());
    }
    places.append(from, starts);
    int known = Math.clamp(first - from, 0, more.size());
    List<Entry> fresh = more.subList(known, more.size());
    if (fresh.isEmpty()) {
      return;
    }
    cut(fresh.getFirst().index());
    recent.append(fresh);
    for (Entry entry : fresh) {
      if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
        terms.add(new TermSpan(entry.term(), entry.index()));
      }
    }
    makeRoom();
  }

  private void cut(long index) {
    old.cut(index);
    while (!terms.isEmpty() && terms.getLast().firstIndex() >= index) {
      terms.removeLast();
    }
    if (index < recent.first()) {
      recent.restart(index);
    } else {
      recent.cut(index);
    }
  }

  private void makeRoom() {
    long surplus = recent.dataBytes() + OBJECT_BYTES * recent.count() - room.bytes();
    long keep = recent.first();
    while (surplus > 0 && keep < recent.end()) {
      surplus -= OBJECT_BYTES + recent.at(keep).data().length();
      keep++;
    }
    recent.dropBefore(keep);
  }

  /// Replaces everything by a snapshot that was received; an older one than is there is ignored.
  void install(RaftSnapshot received) {
    if (received.index() <= snapshot.index()) {
      return;
    }
    snapshot = received;
    termBefore = received.term();
    first = received.index() + 1;
    recent.restart(first);
    old.dropBefore(first);
    terms.clear();
    places.clear();
  }

  /// Offers a snapshot of the member's own; the entries stay.
  void offer(RaftSnapshot taken) {
    snapshot = taken;
  }

  /// Forgets the entries up to `index`, which a snapshot holds.
  void compact(long index) {
    termBefore = term(index);
    first = index + 1;
    forgetBefore(first);
  }

  private void forgetBefore(long index) {
    while (terms.size() > 1 && terms.get(1).firstIndex() <= index) {
      terms.removeFirst();
    }
    places.dropBefore(index);
    old.dropBefore(index);
    if (index > recent.first()) {
      recent.dropBefore(index);
    }
  }
}
