package io.fireweed.archive.tick;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.RevisionTimes;
import io.fireweed.archive.rows.Row;
import io.fireweed.archive.rows.RowSource;
import io.fireweed.archive.rows.RowStream;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.host.Room;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The revisions that one watch has told, until every repository has them in a segment.
///
/// They are in files without names, so that nothing outlives the process. It is only a cache: what
/// it has dropped, a step asks the cluster for again. One thread appends; any may read.
public final class WatchBuffer {
  private static final long CHUNK_BYTES = 8 << 20;

  /// Three minutes at 5,000 writes of 1 kB a second.
  private static final int MAX_CHUNKS = 128;

  /// How closely times are kept.
  private static final Duration GRAIN = Duration.ofMillis(500);

  private final Disk disk = new LocalDisk();
  private final Path directory;
  private final Deque<Chunk> chunks = new ArrayDeque<>();
  private final NavigableMap<Long, Instant> times = new TreeMap<>();
  private Instant grainBegan = Instant.EPOCH;
  private long grainFirst;
  private long oldest;
  private long newest;
  private boolean isEnded;

  /// Whole revisions, up to `last`.
  private static final class Chunk {
    final DiskFile file;
    volatile long last;
    volatile long sizeBytes;

    Chunk(DiskFile file) {
      this.file = file;
    }
  }

  /// @param after the revision before the first that it gets
  public WatchBuffer(Path directory, long after) {
    this.directory = directory;
    this.oldest = after;
    this.newest = after;
  }

  /// Adds whole revisions that follow the newest.
  ///
  /// @param seen when the last of them was known to exist
  public void append(List<Row> rows, Instant seen) throws IOException {
    Chunk chunk = chunkWithRoom();
    ByteBuffer bytes = ByteBuffer.allocate(rows.stream().mapToInt(Row::sizeBytes).sum());
    rows.forEach(row -> row.writeTo(bytes));
    chunk.file.write(bytes.flip(), chunk.sizeBytes);
    synchronized (this) {
      // The first and the last of each grain stay.
      if (Duration.between(grainBegan, seen).abs().compareTo(GRAIN) >= 0) {
        grainBegan = seen;
        grainFirst = rows.getLast().main();
      } else if (newest != grainFirst) {
        times.remove(newest);
      }
      newest = rows.getLast().main();
      times.put(newest, seen);
      chunk.sizeBytes += bytes.limit();
      chunk.last = newest;
      notifyAll();
    }
  }

  private synchronized Chunk chunkWithRoom() throws IOException {
    if (isEnded) {
      throw new ClosedChannelException();
    }
    if (chunks.isEmpty() || chunks.getLast().sizeBytes >= CHUNK_BYTES) {
      while (!chunks.isEmpty()
          && (chunks.size() >= MAX_CHUNKS || !Room.fits(directory, CHUNK_BYTES))) {
        dropOldest();
      }
      Room.require(
          directory,
          CHUNK_BYTES,
          "new revisions",
          "free some, or name another disk as backup.work-dir");
      Path name = directory.resolve("journal-" + HistoryRecord.newId());
      chunks.add(new Chunk(disk.create(name)));
      disk.delete(name);
    }
    return chunks.getLast();
  }

  private void dropOldest() throws IOException {
    Chunk chunk = chunks.removeFirst();
    oldest = Math.max(oldest, chunk.last);
    chunk.file.close();
  }

  /// Forgets revisions up to one, as far as they fill whole files.
  public synchronized void release(long revision) throws IOException {
    while (chunks.size() > 1 && chunks.getFirst().last <= revision) {
      dropOldest();
    }
    times.headMap(Math.max(revision, oldest)).clear();
  }

  /// No more will come. What is there can still be read.
  public synchronized void end() {
    isEnded = true;
    notifyAll();
  }

  /// Forgets all.
  public synchronized void discard() throws IOException {
    end();
    while (!chunks.isEmpty()) {
      dropOldest();
    }
  }

  public synchronized long newest() {
    return newest;
  }

  /// {@return whether it has, or will get, every revision after that one}
  public synchronized boolean goesOnFrom(long revision) {
    return oldest <= revision;
  }

  public synchronized RevisionTimes times() {
    return new RevisionTimes(times);
  }

  /// {@return a time by which a revision that it has was known to exist}
  public synchronized Optional<Instant> findTime(long revision) {
    return Optional.ofNullable(times.ceilingEntry(revision)).map(Map.Entry::getValue);
  }

  /// {@return a source for one thread, which waits so long for a revision that has not come yet}
  ///
  /// It throws [Gone] for one that does not come, or was dropped.
  public RowSource reader(Duration patience) {
    return new Reader(patience);
  }

  /// Thrown when the buffer cannot give a revision.
  public static final class Gone extends IOException {
    private static final long serialVersionUID = 1;

    Gone(long revision) {
      super("the agent's watch has not delivered revision " + revision + ", or no longer holds it");
    }
  }

  private synchronized Chunk await(long revision, Duration patience) throws IOException {
    long deadline = System.nanoTime() + patience.toNanos();
    try {
      while (newest < revision && !isEnded && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for revision " + revision);
    }
    return chunks.stream()
        .filter(chunk -> oldest < revision && revision <= chunk.last)
        .findFirst()
        .orElseThrow(() -> new Gone(revision));
  }

  private final class Reader extends InputStream implements RowSource {
    private final Duration patience;
    private @Nullable Chunk chunk;
    private @Nullable RowStream rows;
    private long offset;
    private long knownBytes;
    private long knownRevision;

    Reader(Duration patience) {
      this.patience = patience;
    }

    @Override
    public void read(long revision, Sink sink) throws IOException {
      if (rows == null || revision > knownRevision) {
        Chunk holder = await(revision, patience);
        if (rows == null || !holder.equals(chunk)) {
          chunk = holder;
          offset = 0;
          knownBytes = 0;
          rows = new RowStream(this, 0, "the buffer of the watch");
        }
        // The revision first: the size never lags behind it.
        knownRevision = holder.last;
        long size = holder.sizeBytes;
        rows.grow(size - knownBytes);
        knownBytes = size;
      }
      try {
        rows.read(revision, sink);
      } catch (ClosedChannelException dropped) {
        throw new Gone(revision);
      }
    }

    @Override
    public int read(byte[] target, int from, int count) throws IOException {
      int wanted = (int) Math.min(count, knownBytes - offset);
      Objects.requireNonNull(chunk).file.readFully(ByteBuffer.wrap(target, from, wanted), offset);
      offset += wanted;
      return wanted == 0 && count > 0 ? -1 : wanted;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }
  }
}
