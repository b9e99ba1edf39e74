package io.fireweed.server.log;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wal.EntryStart;
import io.fireweed.format.wal.LogMark;
import io.fireweed.format.wal.SegmentName;
import io.fireweed.format.wal.SnapshotPoint;
import io.fireweed.format.wal.WalPosition;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.raft.message.StorageMessage.StorageAppend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The half of a log that is on the disk: WAL, `.snap` files and mark, for the thread that writes.
///
/// After an [IOException] nobody knows what is durable, so everything but [#close()] is refused.
final class LogFiles implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  private final Disk disk;
  private final MemberDir member;
  private final LogOptions options;
  private final SnapFiles snapFiles;
  private final WalWriter writer;
  private final DurableMark mark;
  private HardState state;
  private long lastIndex;
  private long snapshotIndex;
  private long committed;
  private boolean isBroken;

  /// What was written and is not remembered yet, in order.
  private final Queue<List<EntryStart>> starts = new ConcurrentLinkedQueue<>();

  /// The first entry that the core may still read, set by its thread.
  private volatile long neededFrom;

  LogFiles(
      Disk disk,
      MemberDir member,
      LogOptions options,
      WalWriter writer,
      DurableMark mark,
      LogView found) {
    this.disk = disk;
    this.member = member;
    this.options = options;
    this.snapFiles = new SnapFiles(disk, member.snapDir());
    this.writer = writer;
    this.mark = mark;
    this.state = found.hardState();
    this.lastIndex = found.lastIndex();
    this.snapshotIndex = found.firstIndex() - 1;
    this.neededFrom = found.firstIndex();
  }

  /// See [DurableLog#write].
  void write(List<StorageAppend> works) throws IOException {
    begin();
    List<List<EntryStart>> places = new ArrayList<>();
    for (StorageAppend work : works) {
      if (work.snapshot().isPresent()) {
        store(work.snapshot().get());
        lastIndex = work.snapshot().get().index();
      }
      places.add(writer.add(work.entries(), work.hardState()));
      state = work.hardState().orElse(state);
      lastIndex = work.entries().isEmpty() ? lastIndex : work.entries().getLast().index();
      if (work.snapshot().isPresent()) {
        received(work.snapshot().get());
      }
    }
    writer.settle();
    mark();
    starts.addAll(places);
    isBroken = false;
  }

  /// {@return where the entries of the oldest work lie that was written and not asked for yet} Any
  /// thread may ask.
  List<EntryStart> nextStarts() {
    List<EntryStart> next = starts.poll();
    if (next == null) {
      throw new IllegalStateException("a work was to be remembered that was not written");
    }
    return next;
  }

  /// Segments with entries from `index` on stay. Any thread may say so, only ever ascending.
  void needFrom(long index) {
    neededFrom = index;
  }

  /// The state of a received snapshot covers it, so that it counts from now on.
  private void received(RaftSnapshot snapshot) throws IOException {
    writer.force();
    snapshotIndex = Math.max(snapshotIndex, snapshot.index());
    writer.releaseTo(snapshot.index());
    purge();
  }

  /// Entries up to `index` are known to be committed, whatever the state record says. Before the
  /// first write.
  void beginAt(long index) {
    committed = index;
  }

  /// See [DurableLog#writeSnapshot].
  void writeSnapshot(RaftSnapshot taken) throws IOException {
    if (taken.index() <= snapshotIndex || taken.index() > Math.max(committed, state.commit())) {
      requireWorking();
      return;
    }
    begin();
    if (taken.index() > state.commit()) {
      // A record behind the last commit would not count.
      state = new HardState(state.term(), state.vote(), taken.index());
      var _ = writer.add(List.of(), Optional.of(state));
    }
    store(taken);
    snapshotIndex = taken.index();
    writer.releaseTo(taken.index());
    mark();
    mark.force();
    snapFiles.purgeReceivedDbs(taken.index());
    purge();
    isBroken = false;
  }

  /// See [DurableLog#force].
  void force() throws IOException {
    begin();
    writer.force();
    mark();
    isBroken = false;
  }

  /// What fails from now on leaves the files broken.
  private void begin() {
    requireWorking();
    isBroken = true;
  }

  private void requireWorking() {
    if (isBroken) {
      throw new IllegalStateException(
          member.walDir() + ": a write failed before; open the log again");
    }
  }

  /// Says how far the log is durable, if that has changed. What is durable by then is all of it:
  /// commit positions, which may wait, do not move the end of what is durable.
  private void mark() throws IOException {
    WalPosition end = writer.durableEnd();
    if (!mark.isAt(end)) {
      mark.advance(new LogMark(end, state.term(), lastIndex));
    }
  }

  private void store(RaftSnapshot snapshot) throws IOException {
    snapFiles.write(snapshot, options.dialect());
    writer.saveSnapshot(
        new SnapshotPoint(snapshot.index(), snapshot.term(), Optional.of(snapshot.confState())));
  }

  /// Oldest first, each durably before the next, so that a crash leaves no gap between segments.
  private void purge() throws IOException {
    Optional<Long> oldest = snapFiles.purge(options.keptSnapshots());
    List<SegmentName> segments = new ArrayList<>();
    for (Path path : disk.list(member.walDir())) {
      SegmentName.find(String.valueOf(path.getFileName())).ifPresent(segments::add);
    }
    while (oldest.isPresent() && segments.size() > options.keptSegments()) {
      SegmentName first = segments.removeFirst();
      long needed = Math.min(oldest.get(), neededFrom);
      boolean isBefore = segments.getFirst().index() <= needed;
      if (!isBefore || writer.holds(first)) {
        return;
      }
      disk.delete(member.walDir().resolve(first.fileName()));
      LOG.atInfo().addKeyValue("path", member.walDir().resolve(first.fileName())).log("purged");
      disk.forceDirectory(member.walDir());
    }
  }

  /// Lets go of the locks; what waits is written unless a write failed.
  @Override
  public void close() throws IOException {
    try (DurableMark _ = mark) {
      if (isBroken) {
        writer.abandon();
      } else {
        writer.close();
        mark.force();
      }
    }
  }
}
