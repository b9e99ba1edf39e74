package io.fireweed.testkit.members;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.disk.LockMode;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A member's disk in memory. Before any write, synchronization or change of a name its power may
/// fail or its program be killed, and a synchronization may fail.
///
/// - After a power cut there is what was forced; of each file's other writes the first few, the
///   last of them perhaps cut at a sector; of each directory's other names the first few.
/// - After the end of a program there is everything, until the power fails.
/// - After a failed synchronization, too; but then some of the writes are missing, and no later
///   synchronization brings them there. Linux does that: it takes the pages for clean.
///
/// Files of one disk may be written by several threads, as a restore does.
final class VirtualDisk implements Disk {
  private static final int SECTOR = 512;
  private static final byte[] ZEROS = new byte[SECTOR];

  /// What a db may grow to, if nothing else is said; mapped memory cannot move.
  static final int MAPPED_BYTES = 8 << 20;

  /// The power is off.
  static final class PowerCut extends IOException {
    private static final long serialVersionUID = 1;

    PowerCut() {
      super("the power is off");
    }
  }

  /// What a synchronization is worth.
  enum Honesty {
    HONEST,
    /// It says that all is durable and does nothing, to see whether anybody notices.
    LYING
  }

  /// @param sizeBytes of the file after it
  private record Write(long offset, MemorySegment bytes, long sizeBytes) {}

  /// A file. What lies between the end of its memory and its size is zero.
  private static final class Inode {
    final boolean isMapped;
    MemorySegment content;
    long sizeBytes;
    MemorySegment durable = MemorySegment.ofArray(new byte[0]);
    long durableBytes;
    final List<Write> pending = new ArrayList<>();

    /// @param mappedBytes what it may grow to, 0 if nobody maps it
    Inode(int mappedBytes) {
      this.isMapped = mappedBytes > 0;
      this.content = MemorySegment.ofArray(new byte[mappedBytes]);
    }

    /// A file that is durable as it is.
    Inode(byte[] whole, long sizeBytes, int mappedBytes) {
      this(mappedBytes);
      durable = MemorySegment.ofArray(whole);
      durableBytes = sizeBytes;
      lose();
    }

    /// {@return the bytes, as far as there is memory for them}
    byte[] bytes() {
      return content
          .asSlice(0, Math.min(sizeBytes, content.byteSize()))
          .toArray(ValueLayout.JAVA_BYTE);
    }

    void write(Write write) {
      if (!isMapped) {
        content = roomFor(content, write);
      }
      sizeBytes = apply(write, content, sizeBytes);
      pending.add(write);
    }

    /// The first `count` writes have reached the platter, the last of them up to a sector.
    void reach(int count, int sectors) {
      for (int i = 0; i < count; i++) {
        Write write = pending.get(i);
        int toSector = SECTOR - (int) (write.offset() % SECTOR) + SECTOR * sectors;
        if (i == count - 1 && toSector < write.bytes().byteSize()) {
          long end = Math.max(durableBytes, write.offset() + toSector);
          MemorySegment torn = write.bytes().asSlice(0, toSector);
          write = new Write(write.offset(), torn, Math.min(end, write.sizeBytes()));
        }
        durable = roomFor(durable, write);
        durableBytes = apply(write, durable, durableBytes);
      }
      pending.clear();
    }

    /// The writes count as done from now on, and not all of them are.
    void misplace(SplittableRandom random) {
      for (Write write : pending) {
        Write done =
            random.nextBoolean() ? write : new Write(0, MemorySegment.NULL, write.sizeBytes());
        durable = roomFor(durable, done);
        durableBytes = apply(done, durable, durableBytes);
      }
      pending.clear();
    }

    void lose() {
      pending.clear();
      long kept = Math.min(durableBytes, durable.byteSize());
      if (isMapped) {
        content.asSlice(0, sizeBytes).fill((byte) 0);
      } else {
        content = MemorySegment.ofArray(new byte[(int) kept]);
      }
      MemorySegment.copy(durable, 0, content, 0, kept);
      sizeBytes = durableBytes;
    }

    private static MemorySegment roomFor(MemorySegment old, Write write) {
      long needed = write.offset() + write.bytes().byteSize();
      if (needed <= old.byteSize()) {
        return old;
      }
      MemorySegment next =
          MemorySegment.ofArray(new byte[(int) Math.max(needed, 2 * old.byteSize())]);
      MemorySegment.copy(old, 0, next, 0, old.byteSize());
      return next;
    }

    /// {@return the size from now on; what lies behind it is zero}
    private static long apply(Write write, MemorySegment target, long size) {
      MemorySegment.copy(write.bytes(), 0, target, write.offset(), write.bytes().byteSize());
      long end = Math.min(size, target.byteSize());
      if (write.sizeBytes() < end) {
        target.asSlice(write.sizeBytes(), end - write.sizeBytes()).fill((byte) 0);
      }
      return write.sizeBytes();
    }
  }

  private final Honesty honesty;
  private final int mappedBytes;
  private final TreeMap<Path, Inode> files = new TreeMap<>();
  private final TreeMap<Path, Inode> durableFiles = new TreeMap<>();
  private final TreeMap<Path, List<Runnable>> pendingNames = new TreeMap<>();
  private final Set<Path> directories = new TreeSet<>();
  private final Set<Path> locked = new TreeSet<>();
  private Optional<Integer> eventsLeft = Optional.empty();
  private boolean isPowerToFail;
  private Optional<SplittableRandom> nextForceFails = Optional.empty();
  private boolean hasFailed;
  private long events;

  VirtualDisk(Honesty honesty) {
    this(honesty, MAPPED_BYTES);
  }

  /// @param mappedBytes what a db may grow to
  VirtualDisk(Honesty honesty, int mappedBytes) {
    this.honesty = honesty;
    this.mappedBytes = mappedBytes;
  }

  /// Takes over a directory of another disk as a program would see it now. All of it is durable.
  synchronized void copyFrom(VirtualDisk other, Path from, Path to) {
    createDirectories(to);
    for (Path directory : List.copyOf(other.directories)) {
      if (directory.startsWith(from)) {
        createDirectories(to.resolve(from.relativize(directory)));
      }
    }
    for (Map.Entry<Path, Inode> file : List.copyOf(other.files.entrySet())) {
      if (file.getKey().startsWith(from)) {
        Inode inode = file.getValue();
        put(to.resolve(from.relativize(file.getKey())), inode.bytes(), inode.sizeBytes);
      }
    }
  }

  /// Puts a file there, or other bytes into one, durably and without a trace.
  void put(Path path, byte[] content) {
    put(path, content, content.length);
  }

  private synchronized void put(Path path, byte[] content, long sizeBytes) {
    Inode inode =
        new Inode(content, sizeBytes, isDb(path) ? Math.max(mappedBytes, content.length) : 0);
    files.put(path, inode);
    durableFiles.put(path, inode);
  }

  /// {@return the bytes of a file, perhaps without zeros at its end}
  synchronized byte[] bytes(Path path) throws IOException {
    return require(path).bytes();
  }

  /// Shortens a file that ends with many zeros, and leaves some of them.
  synchronized void trim(Path path, int zeros) throws IOException {
    Inode inode = require(path);
    byte[] bytes = inode.bytes();
    put(path, bytes, Math.min(inode.sizeBytes, bytes.length + zeros));
  }

  /// {@return all files below a directory, by name}
  synchronized List<Path> filesBelow(Path root) {
    return files.keySet().stream().filter(path -> path.startsWith(root)).toList();
  }

  private static boolean isDb(Path path) {
    return path.getFileName().toString().contains("db");
  }

  /// Cuts the power after so many further events.
  void cutAfter(int count) {
    eventsLeft = Optional.of(count);
    isPowerToFail = true;
  }

  /// Lets the program end after so many further events.
  void killAfter(int count) {
    eventsLeft = Optional.of(count);
    isPowerToFail = false;
  }

  /// Lets the next synchronization of a file fail.
  ///
  /// @param random says which of its writes are missing
  void failNextForce(SplittableRandom random) {
    nextForceFails = Optional.of(random);
  }

  /// {@return whether a synchronization has failed since the program was started}
  boolean hasFailed() {
    return hasFailed;
  }

  /// Takes no further write.
  void cutNow() {
    eventsLeft = Optional.of(0);
  }

  /// {@return whether nothing is taken any more: the power is off, or the program is dead}
  boolean isOff() {
    return eventsLeft.equals(Optional.of(0));
  }

  /// {@return whether it is the power that went, or will}
  boolean isPowerToFail() {
    return isPowerToFail;
  }

  /// {@return how many events there were}
  long eventCount() {
    return events;
  }

  /// The power is back after it went, whenever that was.
  void restore(SplittableRandom random) {
    for (List<Runnable> names : pendingNames.values()) {
      names.subList(0, random.nextInt(names.size() + 1)).forEach(Runnable::run);
    }
    pendingNames.clear();
    files.clear();
    files.putAll(durableFiles);
    for (Inode inode : files.values()) {
      int kept = random.nextBoolean() ? 0 : random.nextInt(inode.pending.size() + 1);
      inode.reach(kept, random.nextInt(8));
      inode.lose();
    }
    letGo();
  }

  /// The program has ended, and the power stays: nothing that it wrote is lost yet.
  void letGo() {
    locked.clear();
    eventsLeft = Optional.empty();
    isPowerToFail = false;
    nextForceFails = Optional.empty();
    hasFailed = false;
  }

  private synchronized void event() throws IOException {
    if (isOff()) {
      throw new PowerCut();
    }
    eventsLeft = eventsLeft.map(left -> left - 1);
    if (isOff()) {
      throw new PowerCut();
    }
    events++;
  }

  private void name(Path path, Runnable durably) {
    pendingNames.computeIfAbsent(path.getParent(), _ -> new ArrayList<>()).add(durably);
  }

  private Inode require(Path path) throws IOException {
    Inode inode = files.get(path);
    if (inode == null) {
      throw new NoSuchFileException(path.toString());
    }
    return inode;
  }

  @Override
  public synchronized DiskFile openRead(Path path) throws IOException {
    return new VirtualFile(path, require(path));
  }

  @Override
  public DiskFile openWrite(Path path) throws IOException {
    return openRead(path);
  }

  @Override
  public synchronized DiskFile create(Path path) throws IOException {
    if (files.containsKey(path)) {
      throw new FileAlreadyExistsException(path.toString());
    }
    event();
    Inode inode = new Inode(isDb(path) ? mappedBytes : 0);
    files.put(path, inode);
    name(path, () -> durableFiles.put(path, inode));
    return new VirtualFile(path, inode);
  }

  @Override
  public synchronized FileKind kind(Path path) {
    if (directories.contains(path)) {
      return FileKind.DIRECTORY;
    }
    return files.containsKey(path) ? FileKind.REGULAR : FileKind.ABSENT;
  }

  @Override
  public synchronized List<Path> list(Path directory) throws IOException {
    if (!directories.contains(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
    return Stream.concat(directories.stream(), files.keySet().stream())
        .filter(path -> directory.equals(path.getParent()))
        .sorted()
        .toList();
  }

  @Override
  public synchronized void createDirectories(Path directory) {
    for (Path at = directory; at != null; at = at.getParent()) {
      directories.add(at);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    if (exists(to)) {
      throw new FileAlreadyExistsException(to.toString());
    }
    replace(from, to);
  }

  /// A directory moves at once and durably: only what was made aside, and forced, does that.
  @Override
  public synchronized void replace(Path from, Path to) throws IOException {
    event();
    if (directories.contains(from)) {
      for (Path path : List.copyOf(directories)) {
        if (path.startsWith(from)) {
          directories.remove(path);
          directories.add(to.resolve(from.relativize(path)));
          pendingNames.remove(path);
        }
      }
      for (Path path : List.copyOf(files.keySet())) {
        if (path.startsWith(from)) {
          Inode inode = files.remove(path);
          durableFiles.remove(path);
          files.put(to.resolve(from.relativize(path)), inode);
          durableFiles.put(to.resolve(from.relativize(path)), inode);
        }
      }
      return;
    }
    Inode inode = require(from);
    files.remove(from);
    files.put(to, inode);
    name(
        to,
        () -> {
          durableFiles.remove(from);
          durableFiles.put(to, inode);
        });
  }

  @Override
  public synchronized void delete(Path path) throws IOException {
    if (files.containsKey(path)) {
      event();
      files.remove(path);
      name(path, () -> durableFiles.remove(path));
    } else {
      directories.remove(path);
    }
  }

  @Override
  public synchronized void forceDirectory(Path directory) throws IOException {
    event();
    List<Runnable> names = pendingNames.remove(directory);
    if (names != null) {
      names.forEach(Runnable::run);
    }
  }

  @Override
  public synchronized void deleteTree(Path root) {
    directories.removeIf(path -> path.startsWith(root));
    files.keySet().removeIf(path -> path.startsWith(root));
    durableFiles.keySet().removeIf(path -> path.startsWith(root));
  }

  private final class VirtualFile implements DiskFile {
    private final Path path;
    private final Inode inode;
    private boolean holdsLock;

    VirtualFile(Path path, Inode inode) {
      this.path = path;
      this.inode = inode;
    }

    @Override
    public Path path() {
      return path;
    }

    @Override
    public long size() {
      return inode.sizeBytes;
    }

    @Override
    public int read(ByteBuffer target, long offset) {
      if (offset >= inode.sizeBytes) {
        return -1;
      }
      int count = (int) Math.min(target.remaining(), inode.sizeBytes - offset);
      int held = Math.clamp(inode.content.byteSize() - offset, 0, count);
      if (held > 0) {
        target.put(inode.content.asSlice(offset, held).asByteBuffer());
      }
      for (int left = count - held; left > 0; left -= SECTOR) {
        target.put(ZEROS, 0, Math.min(left, SECTOR));
      }
      return count;
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      byte[] bytes = new byte[source.remaining()];
      source.get(bytes);
      event();
      long end = Math.max(inode.sizeBytes, offset + bytes.length);
      inode.write(new Write(offset, MemorySegment.ofArray(bytes), end));
    }

    @Override
    public void truncate(long size) throws IOException {
      event();
      inode.write(new Write(0, MemorySegment.NULL, size));
    }

    @Override
    public void forceData() throws IOException {
      event();
      if (nextForceFails.isPresent()) {
        inode.misplace(nextForceFails.get());
        nextForceFails = Optional.empty();
        hasFailed = true;
        throw new IOException(path + ": Input/output error");
      }
      if (honesty == Honesty.HONEST) {
        inode.reach(inode.pending.size(), Integer.MAX_VALUE / SECTOR - 1);
      }
    }

    @Override
    public void force() throws IOException {
      forceData();
    }

    @Override
    public MemorySegment map(long offset, long size, Arena arena) {
      MemorySegment part = inode.content.asSlice(offset, size);
      return part.asReadOnly();
    }

    @Override
    public void lock(LockMode mode) {}

    @Override
    public void lockRange() {
      holdsLock = locked.add(path);
    }

    @Override
    public void close() {
      if (holdsLock) {
        locked.remove(path);
      }
    }
  }
}
