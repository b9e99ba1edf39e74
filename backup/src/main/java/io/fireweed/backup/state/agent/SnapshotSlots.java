package io.fireweed.backup.state.agent;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/// Limits the snapshots that the clusters of one agent take at once, so that the heap and the work
/// directory hold.
///
/// Small and large dbs have a queue each, so a small db never waits for minutes. Each queue has
/// more than one slot, so one cluster that hangs stops no other. Each repository has its own
/// instance, because a slot is held during the upload.
public final class SnapshotSlots {
  private static final int SMALL_AT_ONCE = 4;
  private static final int LARGE_AT_ONCE = 2;
  private static final long SIGN_MILLIS = 500;

  private final BiPredicate<Path, Long> fits;

  /// In the order of their arrival. Guarded by this.
  private final List<Slot> queue = new ArrayList<>();

  /// Which queue a db is in.
  public enum Size {
    SMALL,
    LARGE
  }

  /// What one snapshot needs.
  ///
  /// @param roomBytes in `directory`, for the snapshot and its packed copy
  public record Need(Size size, Path directory, long roomBytes) {}

  private static final class Slot {
    final Need need;
    boolean isHeld;
    long roomBytes;

    Slot(Need need) {
      this.need = need;
      this.roomBytes = need.roomBytes();
    }
  }

  public SnapshotSlots() {
    this(Room::fits);
  }

  SnapshotSlots(BiPredicate<Path, Long> fits) {
    this.fits = fits;
  }

  /// A slot that is held until it is closed.
  public interface Held extends Closeable {
    /// Reserves more room, if the work directory can spare it. Returns whether it did.
    boolean tryReserve(long moreBytes);
  }

  /// The use of the slots by one cluster.
  ///
  /// @param isStopping ends a wait
  public record User(SnapshotSlots slots, BooleanSupplier isStopping) {
    /// {@return a user that never waits}
    public static User alone() {
      return new User(new SnapshotSlots(), () -> false);
    }

    /// {@return whether [#take] would have to wait now}
    public boolean wouldWait(Need need) {
      return !slots.admits(new Slot(need));
    }

    /// Waits for a slot. {@return the slot}
    ///
    /// @param progress gets signs of life meanwhile
    public Held take(Need need, Progress progress) throws IOException {
      return slots.take(new Slot(need), isStopping, progress);
    }
  }

  private synchronized Held take(Slot slot, BooleanSupplier isStopping, Progress progress)
      throws IOException {
    queue.add(slot);
    try {
      while (!admits(slot)) {
        if (isStopping.getAsBoolean()) {
          throw new UnavailableException(
              Code.BACKUP_FAILING,
              "stopped while a full snapshot was waiting for those of other clusters",
              "the next backup takes it");
        }
        progress.update("waiting for the snapshots of other clusters", 0, 0, Progress.Unit.ITEMS);
        TimeUnit.MILLISECONDS.timedWait(this, SIGN_MILLIS);
      }
      slot.isHeld = true;
      notifyAll();
      return new Held() {
        @Override
        public boolean tryReserve(long moreBytes) {
          return reserve(slot, moreBytes);
        }

        @Override
        public void close() {
          release(slot);
        }
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for other snapshots");
    } finally {
      if (!slot.isHeld) {
        release(slot);
      }
    }
  }

  /// The snapshots for a second repository may need as much again, and are not in this queue.
  private synchronized boolean reserve(Slot slot, long moreBytes) {
    long allBytes = moreBytes + queue.stream().mapToLong(other -> other.roomBytes).sum();
    boolean isSpare = fits.test(slot.need.directory(), 2 * allBytes);
    slot.roomBytes += isSpare ? moreBytes : 0;
    return isSpare;
  }

  private synchronized void release(Slot slot) {
    queue.remove(slot);
    notifyAll();
  }

  /// A snapshot that is alone is always admitted, and finds out by itself whether it has room.
  /// Those under way count with their whole need, since they may have written nothing yet.
  private synchronized boolean admits(Slot slot) {
    List<Slot> ahead =
        queue.stream()
            .takeWhile(other -> !other.equals(slot))
            .filter(other -> other.need.size() == slot.need.size())
            .toList();
    int limit = slot.need.size() == Size.SMALL ? SMALL_AT_ONCE : LARGE_AT_ONCE;
    return ahead.isEmpty()
        || (ahead.size() < limit
            && ahead.stream().allMatch(other -> other.isHeld)
            && fits.test(
                slot.need.directory(),
                slot.need.roomBytes() + ahead.stream().mapToLong(other -> other.roomBytes).sum()));
  }
}
