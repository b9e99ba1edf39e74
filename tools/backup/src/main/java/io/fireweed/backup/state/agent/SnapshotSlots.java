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

/// Limits the snapshots that the clusters of one agent take at once, so that neither memory nor
/// disk space runs out.
///
/// Small and large dbs have a queue each, so a small db never waits for minutes. Each queue has
/// more than one slot, so one cluster that hangs stops no other. Each repository has its own
/// instance, because a slot is held during the upload.
public final class SnapshotSlots {
  private static final int SMALL_AT_ONCE = 4;
  private static final int LARGE_AT_ONCE = 2;
  private static final long SIGN_MILLIS = 500;

  private final BiPredicate<Path, Long> fits;

  /// The running and waiting snapshots, in the order of their arrival. Access is synchronized on
  /// this object.
  private final List<Slot> queue = new ArrayList<>();

  /// The size class of a db. Snapshots of small and large dbs wait in separate queues.
  public enum Size {
    SMALL,
    LARGE
  }

  /// The resources that one snapshot needs.
  ///
  /// @param roomBytes the disk space in `directory` for the snapshot and its compressed copy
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

  /// The permission to take one snapshot. Closing it lets the next waiting snapshot begin.
  public interface Held extends Closeable {
    /// Reserves more disk space for this snapshot. Returns false if the work directory cannot spare
    /// the space.
    boolean tryReserve(long moreBytes);
  }

  /// One cluster's access to the agent's queue for snapshots.
  ///
  /// @param isStopping returns true when the agent shuts down, which ends any wait
  public record User(SnapshotSlots slots, BooleanSupplier isStopping) {
    /// {@return access to a queue that no other cluster shares, so that a snapshot never waits}
    public static User alone() {
      return new User(new SnapshotSlots(), () -> false);
    }

    /// {@return whether a snapshot would now have to wait for the snapshots of other clusters}
    public boolean wouldWait(Need need) {
      return !slots.admits(new Slot(need));
    }

    /// Waits until this cluster may take a snapshot, and returns the permission.
    ///
    /// @param progress is updated regularly during the wait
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

  /// Reserves more disk space if twice the total of all reservations is free. The snapshots for a
  /// second repository may need as much again, and are not in this queue.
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

  /// {@return whether a snapshot may begin now} The first snapshot in a queue always may, and
  /// checks the disk space itself. Running snapshots count with all the space that they need, since
  /// they may have written nothing yet.
  private synchronized boolean admits(Slot slot) {
    List<Slot> ahead =
        queue.stream()
            .takeWhile(other -> !other.equals(slot))
            .filter(other -> other.need.size() == slot.need.size())
            .toList();
    int limit = slot.need.size() == Size.SMALL ? SMALL_AT_ONCE : LARGE_AT_ONCE;
    if (ahead.isEmpty()) {
      return true;
    }
    if (ahead.size() >= limit || !ahead.stream().allMatch(other -> other.isHeld)) {
      return false;
    }
    long reservedBytes = ahead.stream().mapToLong(other -> other.roomBytes).sum();
    return fits.test(slot.need.directory(), slot.need.roomBytes() + reservedBytes);
  }
}
