package io.fireweed.raft.wire;

import io.fireweed.fixtures.TcpRelay;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Keeps a copy of what both ends of one connection sent; if told so, it translates what a stream
/// of messages carries.
final class RecordedConnection implements TcpRelay.Tap {
  private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final Optional<WireRelease> translateInto;
  private final AtomicInteger translatedCount;
  private Optional<StreamTranslation> translation = Optional.empty();

  /// @param translatedCount counts the messages that were translated
  RecordedConnection(Optional<WireRelease> translateInto, AtomicInteger translatedCount) {
    this.translateInto = translateInto;
    this.translatedCount = translatedCount;
  }

  /// {@return what the end that connected has sent so far}
  byte[] sent() {
    return sent.toByteArray();
  }

  /// {@return what the end that was connected to has sent so far}
  byte[] received() {
    return received.toByteArray();
  }

  @Override
  public byte[] toServer(byte[] piece) {
    sent.writeBytes(piece);
    return piece;
  }

  @Override
  public byte[] toCaller(byte[] piece) {
    if (received.size() == 0) {
      translation =
          translateInto.flatMap(into -> StreamTranslation.of(sent(), into, translatedCount));
    }
    received.writeBytes(piece);
    return translation.map(stream -> stream.feed(piece, piece.length)).orElse(piece);
  }
}
