package io.fireweed.bench.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.Compare;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.RequestOp;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.api.rpc.WatchCreateRequest;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.fixtures.Eventually;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// What API servers do: they compare and put objects of 2 kB, watch each folder, list in pages and
/// compact. The writes are counted, and each must reach its watcher.
final class KubernetesLoad {
  private static final int WRITERS = 64;
  private static final int FOLDERS = 500;
  private static final int KEYS_A_FOLDER = 10;
  private static final int PAGE_KEYS = 500;
  private static final Duration BETWEEN_LISTS = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final ByteString OBJECT = ByteString.copyFromUtf8("spec".repeat(512));
  private static final MethodDescriptor<byte[], byte[]> WATCH =
      Driver.method("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING);

  private final Team team;
  private final AtomicLong created = new AtomicLong();
  private final AtomicLong events = new AtomicLong();
  private long writeCount;

  KubernetesLoad(Team team) {
    this.team = team;
  }

  Measured run(Duration span) throws IOException {
    List<ClientCall<byte[], byte[]>> streams = new ArrayList<>();
    team.members().forEach(member -> streams.add(open(member)));
    for (int folder = 0; folder < FOLDERS; folder++) {
      streams.get(folder % streams.size()).sendMessage(watch(folder));
    }
    Eventually.within(LIMIT, () -> created + " watches", () -> created.get() == FOLDERS);
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> lists = CompletableFuture.runAsync(() -> listAndCompact(isOver));
    try {
      Measured measured = new Load(team, "KV/Txn", _ -> write()).run(WRITERS, span);
      Eventually.within(
          LIMIT, () -> events + " of " + writeCount + " events", () -> events.get() >= writeCount);
      return measured;
    } finally {
      isOver.set(true);
      lists.join();
      streams.forEach(stream -> stream.cancel("over", null));
    }
  }

  private static ByteString key(int number) {
    return Requests.key("objects", number);
  }

  private static byte[] watch(int folder) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(key(folder * KEYS_A_FOLDER))
                .setRangeEnd(key((folder + 1) * KEYS_A_FOLDER))
                .setPrevKv(true))
        .build()
        .toByteArray();
  }

  private byte[] write() {
    writeCount++;
    ByteString key = key(ThreadLocalRandom.current().nextInt(FOLDERS * KEYS_A_FOLDER));
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.LESS)
                .setModRevision(Long.MAX_VALUE))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(OBJECT)))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build()
        .toByteArray();
  }

  private ClientCall<byte[], byte[]> open(Contender member) {
    ClientCall<byte[], byte[]> call = member.driver().open(1, WATCH);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] message) {
            call.request(1);
            try {
              WatchResponse response = WatchResponse.parseFrom(message);
              events.addAndGet(response.getEventsCount());
              created.addAndGet(response.getCreated() ? 1 : 0);
            } catch (InvalidProtocolBufferException damaged) {
              throw new UncheckedIOException(damaged);
            }
          }
        },
        new Metadata());
    call.request(64);
    return call;
  }

  /// Compacts what was before this run, which no watcher of it needs.
  private void listAndCompact(AtomicBoolean isOver) {
    Driver driver = team.members().getFirst().driver();
    for (boolean isFirst = true; !isOver.get(); isFirst = false) {
      long revision = list(driver);
      if (isFirst) {
        CompactionRequest compaction =
            CompactionRequest.newBuilder().setRevision(Math.max(1, revision - 5_000)).build();
        // An earlier run may have compacted further.
        driver.call(0, Driver.unary("KV/Compact"), compaction.toByteArray(), (_, _) -> {});
      }
      Load.pause(BETWEEN_LISTS);
    }
  }

  /// {@return the revision at which all objects were read}
  private static long list(Driver driver) {
    RangeRequest.Builder page =
        RangeRequest.newBuilder()
            .setKey(key(0))
            .setRangeEnd(key(FOLDERS * KEYS_A_FOLDER))
            .setLimit(PAGE_KEYS);
    try {
      while (true) {
        RangeResponse answer =
            RangeResponse.parseFrom(
                driver.ask(Driver.unary("KV/Range"), page.build().toByteArray()));
        page.setRevision(
            page.getRevision() > 0 ? page.getRevision() : answer.getHeader().getRevision());
        if (!answer.getMore()) {
          return page.getRevision();
        }
        page.setKey(
            answer.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
      }
    } catch (InvalidProtocolBufferException damaged) {
      throw new UncheckedIOException(damaged);
    }
  }
}
