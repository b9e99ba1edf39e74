package io.fireweed.server.transport;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.raft.message.MessageType;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.raft.wire.MessageCodec;
import io.fireweed.raft.wire.WireRelease;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Frames of the stream of messages.
///
/// | offset | size | field | unit | meaning |
/// |---|---|---|---|---|
/// | 0 | 8 | length | bytes, u64 big-endian | of the message |
/// | 8 | length | message | `raftpb.Message` | |
///
/// The heartbeat of the connection is a heartbeat of raft from 0 to 0, which raft never sends. Its
/// bytes differ between releases: those of 3.4 and 3.5, which are written here, are 30 behind the
/// length, those of 3.7 are `0808`.
///
/// Source: etcd rafthttp message_codec.go, and the bytes of 3.4.23, 3.5.30 and 3.7.1.
final class MessageFrames implements Frames {
  /// Every release reads the form of 3.5.
  static final WireRelease FORM = WireRelease.V3_5;

  private static final Bytes HEARTBEAT =
      Bytes.fromHex("08081000180020002800300040004a0a12080a0228001000180050005800");

  /// The longest form of the connection's heartbeat is shorter than this.
  private static final int MAX_HEARTBEAT_BYTES = 64;

  private final int maxBytes;

  MessageFrames(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public int write(PeerMessage message, ChunkedOutput out) throws IOException {
    Bytes bytes = MessageCodec.encode(message, FORM);
    out.writeLong(bytes.length());
    out.write(bytes);
    return bytes.length();
  }

  @Override
  public void writeHeartbeat(ChunkedOutput out) throws IOException {
    out.writeLong(HEARTBEAT.length());
    out.write(HEARTBEAT);
  }

  @Override
  public Received read(InputStream in) throws IOException {
    byte[] bytes = new FrameInput(in).readBytes("length of a message in a stream", maxBytes);
    MemorySegment segment = MemorySegment.ofArray(bytes);
    Origin origin = new Origin("message in a stream", 0);
    if (bytes.length <= MAX_HEARTBEAT_BYTES && isHeartbeat(new ProtoReader(segment, origin))) {
      return new Received(Optional.empty(), bytes.length);
    }
    return new Received(Optional.of(MessageCodec.decode(segment, origin)), bytes.length);
  }

  private static boolean isHeartbeat(ProtoReader reader) {
    long type = 0;
    long members = 0;
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> type = reader.varint();
        case 2, 3 -> members |= reader.varint();
        default -> reader.skip();
      }
    }
    return type == MessageType.HEARTBEAT.code() && members == 0;
  }
}
