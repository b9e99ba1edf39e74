package io.fireweed.backup.fetch.snapshot;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.client.EtcdClient;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Downloads a snapshot, and cancels the download if it stalls.
///
/// While a snapshot is read, the member cannot reuse freed pages, and its db grows towards the
/// quota. So the connection is closed when no byte has moved for a while, whether the network or
/// the local disk is at fault.
public final class GuardedDownload {
  private static final Duration STALL_LIMIT = Duration.ofSeconds(15);
  private static final long MIN_BYTES_A_SECOND = 2_000_000;

  private GuardedDownload() {}

  /// Downloads a member's snapshot, and verifies its digest, pages and rows.
  public static DownloadedSnapshot take(
      AnsweringMember member, Disk disk, Path target, Progress progress) throws IOException {
    AtomicLong movedNanos = new AtomicLong(System.nanoTime());
    AtomicBoolean isStalled = new AtomicBoolean();
    long size = member.first().getDbSize();
    ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor();
    try (EtcdClient own = member.client().to(List.of(member.endpoint()))) {
      // The member's id is checked again, because a load balancer could lead this new connection to
      // another member.
      StatusResponse _ = new AnsweringMember(own, member.endpoint(), member.first()).status();
      movedNanos.set(System.nanoTime());
      Future<?> _ =
          watchdog.scheduleWithFixedDelay(
              () -> {
                if (System.nanoTime() - movedNanos.get() > STALL_LIMIT.toNanos()
                    && !isStalled.getAndSet(true)) {
                  own.close();
                }
              },
              1,
              1,
              TimeUnit.SECONDS);
      DownloadedSnapshot snapshot =
          DownloadedSnapshot.save(
              own,
              member.endpoint(),
              Duration.ofSeconds(60 + size / MIN_BYTES_A_SECOND),
              disk,
              target,
              (step, done, _, unit) -> {
                movedNanos.set(System.nanoTime());
                progress.update(step, done, Math.max(done, size), unit);
              });
      snapshot.examination().requireKnownEncoding("the db of " + member);
      if (!snapshot.examination().isSound()) {
        throw new CorruptException(
            Code.DATA_DIR_DAMAGED,
            "the db of " + member + " is damaged: " + snapshot.examination().damage().getFirst(),
            "replace that member; to keep its db all the same, stop it and copy its data directory");
      }
      return snapshot;
    } catch (Fault fault) {
      throw isStalled.get() && fault instanceof UnavailableException
          ? stalled(member)
          : AnsweringMember.translated(fault);
    } catch (RejectedExecutionException closed) {
      // The local disk stalled for so long that the watchdog closed the connection before the
      // download could continue.
      throw stalled(member);
    } finally {
      watchdog.shutdownNow();
    }
  }

  private static MemberFailure stalled(AnsweringMember member) {
    return new MemberFailure(
        "snapshot of "
            + member
            + ": stalled for "
            + STALL_LIMIT.toSeconds()
            + " s and was broken off, so that the member's db does not grow");
  }
}
