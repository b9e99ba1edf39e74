package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.wire.Origin;
import io.fireweed.raft.message.Describe;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.wire.EntryCodec;
import io.fireweed.raft.wire.MessageCodec;
import io.fireweed.raft.wire.WireRelease;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/// A raft message or entry, as a peer sends it. What is accepted is also described and encoded.
public final class RaftFuzzTarget implements FuzzTarget {
  private static final Origin PEER = new Origin("peer", 0);

  @Override
  public List<byte[]> seeds() throws IOException {
    return Seeds.ofFiles("member/raft/src/test/resources/io/fireweed/raft/wire", "messages-.*")
        .stream()
        .flatMap(file -> new String(file, StandardCharsets.UTF_8).lines())
        .map(line -> HexFormat.of().parseHex(line.substring(line.lastIndexOf(' ') + 1)))
        .toList();
  }

  @Override
  public List<Reader> readers() {
    return List.of(
        RaftFuzzTarget::readMessage,
        input -> Describe.entry(EntryCodec.decode(MemorySegment.ofArray(input), PEER)));
  }

  private static void readMessage(byte[] input) {
    PeerMessage message = MessageCodec.decode(MemorySegment.ofArray(input), PEER);
    Describe.message(message);
    for (WireRelease release : WireRelease.values()) {
      MessageCodec.encode(message, release);
    }
  }
}
