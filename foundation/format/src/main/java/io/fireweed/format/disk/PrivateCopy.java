package io.fireweed.format.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/// A copy of a file that costs only the pages that are written: the kernel keeps those in this
/// process's memory, and reads all others from the file. That is opened for reading, and must not
/// change meanwhile. For one thread.
///
/// Source: mmap(2) of Linux, `MAP_PRIVATE`.
@SuppressWarnings(
    "restricted") // the module that opens files is the one allowed to call native code
public final class PrivateCopy implements DiskFile {
  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_PRIVATE = 0x2;
  private static final int MAP_FIXED = 0x10;
  private static final int MAP_ANONYMOUS = 0x20;
  private static final int MAP_NORESERVE = 0x4000;
  private static final long FAILED = -1;

  private static final MethodHandle MMAP =
      LockDescriptor.call(
          "mmap",
          FunctionDescriptor.of(
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_LONG));
  private static final MethodHandle MUNMAP =
      LockDescriptor.call(
          "munmap",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));

  private final Path path;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment region;
  private long size;

  private PrivateCopy(Path path, long address, long size, long maxBytes) {
    this.path = path;
    this.size = size;
    this.region =
        MemorySegment.ofAddress(address)
            .reinterpret(maxBytes, arena, _ -> unmap(address, maxBytes));
  }

  /// {@return a copy of the first bytes of a file}
  ///
  /// @param size at most its length
  /// @param maxBytes to which the copy may grow; only addresses are reserved for that
  /// @throws FileSystemException if the kernel does not give them
  public static PrivateCopy of(Path path, long size, long maxBytes) throws IOException {
    try (Arena call = Arena.ofConfined()) {
      MemorySegment state = LockDescriptor.newState(call);
      int file = LockDescriptor.open(path, LockDescriptor.O_RDONLY, call, state);
      try {
        long address = map(path, state, 0, maxBytes, MAP_ANONYMOUS, -1);
        PrivateCopy copy = new PrivateCopy(path, address, size, maxBytes);
        try {
          long _ = map(path, state, address, size, MAP_FIXED, file);
          return copy;
        } catch (IOException refused) {
          copy.close();
          throw refused;
        }
      } finally {
        LockDescriptor.close(file);
      }
    } catch (IOException | RuntimeException | Error expected) {
      throw expected;
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static long map(Path path, MemorySegment state, long at, long length, int kind, int file)
      throws Throwable {
    long address =
        (long)
            MMAP.invokeExact(
                state, at, length, PROT_READ_WRITE, MAP_PRIVATE | MAP_NORESERVE | kind, file, 0L);
    if (address == FAILED) {
      throw LockDescriptor.failure(path, "mmap", LockDescriptor.errno(state));
    }
    return address;
  }

  private static void unmap(long address, long length) {
    try (Arena call = Arena.ofConfined()) {
      int _ = (int) MUNMAP.invokeExact(LockDescriptor.newState(call), address, length);
    } catch (RuntimeException | Error expected) {
      throw expected;
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public int read(ByteBuffer target, long offset) {
    if (offset >= size) {
      return -1;
    }
    int length = (int) Math.min(target.remaining(), size - offset);
    target.put(region.asSlice(offset, length).asByteBuffer());
    return length;
  }

  @Override
  public void write(ByteBuffer source, long offset) throws IOException {
    truncate(Math.max(size, offset + source.remaining()));
    region.asSlice(offset, source.remaining()).asByteBuffer().put(source);
  }

  @Override
  public void truncate(long wanted) throws IOException {
    if (wanted < size) {
      throw new IllegalStateException(path + ": a private copy only grows");
    }
    if (wanted > region.byteSize()) {
      throw new FileSystemException(
          path.toString(),
          null,
          "its copy expected at most " + region.byteSize() + " bytes, found " + wanted);
    }
    size = wanted;
  }

  /// Nothing to do: the copy ends with the process.
  @Override
  public void forceData() {}

  /// Nothing to do: the copy ends with the process.
  @Override
  public void force() {}

  /// {@return a view that shows later writes, until the copy is closed}
  @Override
  public MemorySegment map(long offset, long length, Arena unused) {
    return region.asSlice(offset, length).asReadOnly();
  }

  /// Nothing to do: nobody else can see the copy.
  @Override
  public void lock(LockMode mode) {}

  @Override
  public void close() {
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
