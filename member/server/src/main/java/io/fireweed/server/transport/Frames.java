package io.fireweed.server.transport;

import io.fireweed.raft.message.PeerMessage;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// The frames of one stream, in one direction. Each connection has its own.
interface Frames {
  /// Writes a message.
  ///
  /// @return the bytes of the message, without those of the frame
  int write(PeerMessage message, ChunkedOutput out) throws IOException;

  /// Says that the connection lives.
  void writeHeartbeat(ChunkedOutput out) throws IOException;

  /// Reads the next frame.
  Received read(InputStream in) throws IOException;

  /// What came.
  ///
  /// @param message nothing, if it was the heartbeat of the connection
  /// @param sizeBytes of the message
  record Received(Optional<PeerMessage> message, int sizeBytes) {}

  /// {@return the frames of a stream from `sender` to `receiver`}
  ///
  /// @param maxBytes of a message, and of a frame with several entries
  static Frames of(StreamKind kind, long sender, long receiver, int maxBytes) {
    return switch (kind) {
      case APPENDS -> new AppendFrames(sender, receiver, maxBytes);
      case MESSAGES -> new MessageFrames(maxBytes);
    };
  }
}
