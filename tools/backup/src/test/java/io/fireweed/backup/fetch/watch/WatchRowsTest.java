package io.fireweed.backup.fetch.watch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.api.rpc.mvcc.Event;
import io.fireweed.api.rpc.mvcc.KeyValue;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("backup")
class WatchRowsTest {
  @Test
  void anUnknownKindOfEventIsNotStoredAsAPut() {
    requireRefused(Event.newBuilder().setTypeValue(2).build());
  }

  @Test
  void aKeyWithAnUnknownFieldIsNotStored() throws IOException {
    KeyValue row = KeyValue.parseFrom(new ProtoWriter().varint(7, 1).toBytes().toArray());
    requireRefused(Event.newBuilder().setKv(row).build());
  }

  private static void requireRefused(Event event) {
    assertThatThrownBy(() -> WatchRows.row(event, Revision.of(5)))
        .isInstanceOf(NewerEtcdException.class)
        .hasMessageContaining("revision 5");
  }
}
