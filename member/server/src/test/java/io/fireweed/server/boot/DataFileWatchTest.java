package io.fireweed.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.DefragmentRequest;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.UnforcedDisk;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.format.wire.Bytes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member stops when its files are taken away, and never for what it does to them itself.
@Tag("server")
class DataFileWatchTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String FIRST_SEGMENT = "member/wal/0000000000000000-0000000000000000.wal";
  private static final int SEGMENT_BYTES = 4096;

  @TempDir Path folder;
  private final Disk disk = new UnforcedDisk(new LocalDisk());

  @ParameterizedTest
  @ValueSource(strings = {"", "member/wal", "member/snap/db", FIRST_SEGMENT})
  @GateCases(1)
  void aMemberStopsWhenItsFilesAreRemoved(String name) throws Exception {
    Path data = folder.resolve("data");
    try (RunningMember member = MemberHere.start(data)) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress((InetSocketAddress) member.clientAddresses().getFirst())
              .usePlaintext()
              .build();
      try {
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        var _ =
            MaintenanceGrpc.newBlockingStub(channel)
                .defragment(DefragmentRequest.getDefaultInstance());
        var _ = KVGrpc.newBlockingStub(channel).put(put);

        disk.deleteTree(data.resolve(name));

        assertThat(member.ended())
            .failsWithin(PATIENCE)
            .withThrowableThat()
            .withMessageContaining("was removed or moved");
        Eventually.within(
            PATIENCE,
            () -> "a refused put",
            () -> catchThrowable(() -> KVGrpc.newBlockingStub(channel).put(put)) != null);
      } finally {
        channel.shutdownNow();
      }
    }
    assertThat(data.resolve(name)).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"member/snap/db", FIRST_SEGMENT})
  @GateCases(1)
  void aMemberStopsWhenAFileIsReplacedByItsCopy(String name) throws Exception {
    try (RunningMember member = MemberHere.start(folder)) {
      disk.replace(Files.copy(folder.resolve(name), folder.resolve("copy")), folder.resolve(name));
      assertThat(member.ended())
          .failsWithin(PATIENCE)
          .withThrowableThat()
          .withMessageContaining(name + " was replaced");
    }
  }

  @Test
  void rotationsAndNewDbsOfTheMemberAreNoLoss() throws Exception {
    MemberDir places = MemberDir.of(folder);
    DataFileWatch watch = new DataFileWatch(disk, places);
    disk.createDirectories(places.snapDir());
    CompletableFuture<String> loss = new CompletableFuture<>();
    Thread looking =
        Thread.ofPlatform()
            .start(() -> {
              while (!loss.isDone()) {
                watch.findLoss().ifPresent(loss::complete);
              }
            });
    try (WalWriter log = log(watch, places)) {
      for (int index = 1; index <= 100; index++) {
        rotate(log, index);
        Path next = places.snapDir().resolve("db.tmp.defrag");
        watch.create(next).close();
        watch.replace(next, places.db());
        watch.openWrite(places.db()).close();
      }
    } finally {
      loss.complete("none");
      looking.join();
    }
    assertThat(loss).isCompletedWithValue("none");
  }

  @Test
  void anOldSegmentMayGoButNotTheOneBeingWritten() throws IOException {
    MemberDir places = MemberDir.of(folder.resolve("data"), folder.resolve("log"));
    DataFileWatch watch = new DataFileWatch(disk, places);
    try (WalWriter log = log(watch, places)) {
      rotate(log, 1);
      List<Path> segments = disk.list(places.walDir());
      watch.openWrite(segments.getFirst()).close();
      disk.delete(segments.getFirst());
      assertThat(watch.findLoss()).isEmpty();

      disk.delete(segments.getLast());
      rotate(log, 2);
      assertThat(watch.findLoss().orElseThrow()).startsWith(segments.getLast() + " was removed");
    }
  }

  private static WalWriter log(Disk disk, MemberDir places) throws IOException {
    return WalWriter.create(
        disk, places.walDir(), new WalMetadata(1, 1), Dialect.IMPLICIT_ZEROS, SEGMENT_BYTES);
  }

  private static void rotate(WalWriter log, long index) throws IOException {
    log.save(
        List.of(new Entry(1, index, EntryType.NORMAL, Bytes.of(new byte[SEGMENT_BYTES]))),
        new HardState(1, 1, index));
  }
}
