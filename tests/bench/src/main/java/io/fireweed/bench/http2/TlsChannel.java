package io.fireweed.bench.http2;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLParameters;

/// A client's TLS over a socket that does not block, once the handshake is over.
final class TlsChannel implements ByteChannel {
  /// Less than a reader has room for, so that every record that has come is handed over at once.
  private static final int BUFFER_BYTES = 128 << 10;

  private final SocketChannel socket;
  private final SSLEngine engine;
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
  private final ByteBuffer unsent = ByteBuffer.allocate(BUFFER_BYTES).flip();

  /// @param socket still blocks
  TlsChannel(SocketChannel socket, SSLContext context) throws IOException {
    this.socket = socket;
    this.engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    engine.setSSLParameters(parameters);
    shakeHands();
  }

  private void shakeHands() throws IOException {
    ByteBuffer none = ByteBuffer.allocate(BUFFER_BYTES);
    engine.beginHandshake();
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> write(ByteBuffer.allocate(0));
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          if (!unwrap(none) && socket.read(received) < 0) {
            throw new EOFException("the server closed the connection during the handshake");
          }
        }
        case FINISHED, NOT_HANDSHAKING -> {
          return;
        }
      }
    }
  }

  /// {@return whether a whole record was there}
  private boolean unwrap(ByteBuffer plain) throws IOException {
    received.flip();
    SSLEngineResult result = engine.unwrap(received, plain);
    received.compact();
    if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
      throw new EOFException("the server ended TLS");
    }
    return result.bytesConsumed() > 0;
  }

  @Override
  public int read(ByteBuffer plain) throws IOException {
    if (socket.read(received) < 0) {
      return -1;
    }
    int before = plain.position();
    boolean more = true;
    while (more && received.position() > 0) {
      more = unwrap(plain);
    }
    return plain.position() - before;
  }

  /// Takes one record's worth, unless the last one still waits for the socket.
  @Override
  public int write(ByteBuffer plain) throws IOException {
    if (!drain()) {
      return 0;
    }
    int taken = engine.wrap(plain, unsent.clear()).bytesConsumed();
    socket.write(unsent.flip());
    return taken;
  }

  /// {@return whether the socket has taken all that was written}
  boolean drain() throws IOException {
    if (unsent.hasRemaining()) {
      socket.write(unsent);
    }
    return !unsent.hasRemaining();
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
