package io.fireweed.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.AlarmRequest;
import io.fireweed.api.rpc.AlarmType;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.apply.ApplyResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A db outgrows its quota by entries that another member let pass.
@Tag("server")
class DbRoomTest {
  private static final int VALUE_BYTES = 1000;

  @TempDir Path work;

  private final AtomicInteger told = new AtomicInteger();
  private long index;

  @Test
  void whatWasProposedElsewhereIsAppliedAndTheAlarmAskedForUntilItStands() throws IOException {
    try (LiveState state = open()) {
      long size = state.sizeBytes();
      state.limit(size + VALUE_BYTES, told::incrementAndGet);
      state.apply(List.of(put(100)));
      assertThat(told).hasValue(0);
      assertThat(state.apply(List.of(put(VALUE_BYTES))).getFirst().result())
          .isInstanceOf(ApplyResult.KeysChanged.class);
      assertThat(told).hasValue(1);
      state.apply(List.of(delete()));
      assertThat(told).as("a deletion needs no room").hasValue(1);
      state.apply(List.of(put(VALUE_BYTES), put(VALUE_BYTES)));
      assertThat(told).as("once for all entries that come together").hasValue(2);
      state.apply(List.of(alarm()));
      assertThat(state.apply(List.of(put(VALUE_BYTES))).getFirst().result())
          .isInstanceOf(ApplyResult.Rejected.class);
      assertThat(told).hasValue(2);
    }
  }

  @Test
  void withoutAQuotaNobodyIsTold() throws IOException {
    try (LiveState state = open()) {
      state.limit(Long.MAX_VALUE, told::incrementAndGet);
      state.apply(List.of(put(VALUE_BYTES)));
      assertThat(told).hasValue(0);
    }
  }

  private LiveState open() throws IOException {
    return LiveState.open(
        new LocalDisk(),
        work.resolve("db"),
        DbContent.RULES,
        _ -> Bytes.EMPTY,
        StateOptions.DEFAULT);
  }

  private Entry put(int valueBytes) {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request
        .getPutBuilder()
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFrom(new byte[valueBytes]));
    return RandomRequests.entry(++index, request.build());
  }

  private Entry delete() {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request.getDeleteRangeBuilder().setKey(ByteString.copyFromUtf8("a"));
    return RandomRequests.entry(++index, request.build());
  }

  private Entry alarm() {
    InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
    request
        .getAlarmBuilder()
        .setMemberID(7)
        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
        .setAlarm(AlarmType.NOSPACE);
    return RandomRequests.entry(++index, request.build());
  }
}
