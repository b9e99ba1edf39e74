package io.fireweed.net.port;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.api.rpc.PutRequest;
import io.fireweed.api.rpc.PutResponse;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.WatchGrpc;
import io.fireweed.api.rpc.WatchRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Enough of etcd's services for etcdctl to call through a port, with a call that is slow and one
/// that never ends.
final class TinyKeys {
  private final Map<ByteString, KeyValue> keys = new ConcurrentHashMap<>();
  private final AtomicInteger openWatches = new AtomicInteger();
  private final AtomicInteger slowRangesBegun = new AtomicInteger();
  private final CompletableFuture<Void> slowRanges = new CompletableFuture<>();

  List<ServerServiceDefinition> all() {
    return List.of(new Keys().bindService(), new Watches().bindService());
  }

  /// {@return how many watches nobody has ended}
  int openWatches() {
    return openWatches.get();
  }

  /// {@return how many ranges of the key `slow` have come}
  int slowRangesBegun() {
    return slowRangesBegun.get();
  }

  void answerSlowRanges() {
    slowRanges.complete(null);
  }

  private static <R> void answer(StreamObserver<R> call, R response) {
    call.onNext(response);
    call.onCompleted();
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest put, StreamObserver<PutResponse> call) {
      keys.put(
          put.getKey(),
          KeyValue.newBuilder().setKey(put.getKey()).setValue(put.getValue()).build());
      answer(
          call,
          PutResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(3)).build());
    }

    @Override
    public void range(RangeRequest range, StreamObserver<RangeResponse> call) {
      List<KeyValue> found = Stream.ofNullable(keys.get(range.getKey())).toList();
      RangeResponse response =
          RangeResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setRevision(3))
              .setCount(found.size())
              .addAllKvs(found)
              .build();
      if (range.getKey().toStringUtf8().equals("slow")) {
        slowRangesBegun.incrementAndGet();
        var _ = slowRanges.thenRun(() -> answer(call, response));
      } else {
        answer(call, response);
      }
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
      openWatches.incrementAndGet();
      ((ServerCallStreamObserver<WatchResponse>) call)
          .setOnCancelHandler(openWatches::decrementAndGet);
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          call.onNext(WatchResponse.newBuilder().setCreated(true).build());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
