package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.Membership;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.v2.Store;
import io.fireweed.format.v2.StoreMembers;
import io.fireweed.format.v2.StoreReader;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// A `.snap` file, and the v2 store in it. An input is tried as a whole file, as the raft snapshot
/// behind a right checksum, and as the JSON of the store.
public final class SnapFuzzTarget implements FuzzTarget {
  private static final String NAME = "fuzzed.snap";

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (byte[] file : Seeds.ofEtcd(".*\\.snap", maxInputBytes())) {
      RaftSnapshot whole = SnapFile.decode(MemorySegment.ofArray(file), NAME);
      // Most of a real store is its empty history of events.
      Bytes store = Bytes.ofUtf8(whole.data().toUtf8().replace("null,null,", ""));
      RaftSnapshot small = new RaftSnapshot(store, whole.confState(), whole.index(), whole.term());
      seeds.add(whole.data().toArray());
      seeds.add(store.toArray());
      seeds.add(small.encode(Dialect.EXPLICIT_ZEROS).toArray());
      seeds.add(SnapFile.encode(small, Dialect.IMPLICIT_ZEROS).toArray());
    }
    return seeds;
  }

  @Override
  public List<Reader> readers() {
    return List.of(
        input -> SnapFile.decode(MemorySegment.ofArray(input), NAME),
        input -> SnapFile.decode(withChecksum(Bytes.of(input)), NAME),
        input -> Membership.decode(MemorySegment.ofArray(input), new Origin(NAME, 0)),
        SnapFuzzTarget::readStore);
  }

  private static MemorySegment withChecksum(Bytes data) {
    return new ProtoWriter()
        .varint(1, Integer.toUnsignedLong(Crc32c.of(data.segment())))
        .bytes(2, data)
        .segment();
  }

  private static void readStore(byte[] input) throws IOException {
    Store store = StoreReader.read(Bytes.of(input), NAME).store();
    store.clock();
    store.firstExpiry();
    new StoreMembers(store).rows();
    new StoreMembers(store).version();
  }
}
