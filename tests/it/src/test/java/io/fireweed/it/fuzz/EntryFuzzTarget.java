package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.v2.Store;
import io.fireweed.format.v2.StoreReplay;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.apply.Footprint;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// The request in an entry of a WAL or of a raft message, as a member, a salvage and the replay of
/// a v2 store read it. Each part of an input is one entry.
public final class EntryFuzzTarget implements FuzzTarget {
  private static final int MAX_ENTRIES = 8;

  @Override
  public List<byte[]> seeds() throws IOException {
    return WalFuzzTarget.recordedEntries().stream().map(entry -> entry.data().toArray()).toList();
  }

  @Override
  public List<Reader> readers() {
    return List.of(
        input -> entriesOf(input, EntryType.NORMAL).forEach(new Footprint()::add),
        input -> entriesOf(input, EntryType.NORMAL).forEach(new StoreReplay(Store.empty())::apply),
        input ->
            entriesOf(input, EntryType.CONF_CHANGE).forEach(new StoreReplay(Store.empty())::apply));
  }

  private static Stream<Entry> entriesOf(byte[] input, EntryType type) {
    return Parts.split(input, MAX_ENTRIES).stream()
        .map(part -> new Entry(2, 1, type, Bytes.of(part)));
  }
}
