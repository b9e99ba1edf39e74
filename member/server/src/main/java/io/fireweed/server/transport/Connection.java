package io.fireweed.server.transport;

import io.fireweed.host.BulkInput;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;

/// A connection to another member. Every single read and write has a deadline, and all of it
/// together can have one; a connection that is late is closed, whatever threads wait on it.
///
/// One thread may read while another writes. Any thread may close.
final class Connection implements AutoCloseable {
  private static final int BUFFER_BYTES = 32 << 10;

  private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// That there is no deadline.
  private static final long NEVER = 0;

  private final Socket raw;
  private final Watchdog watchdog;
  private final long writeNanos;
  private volatile long readNanos;
  private Socket socket;
  private InputStream in;
  private OutputStream out;
  private volatile long readUntil = NEVER;
  private volatile long writeUntil = NEVER;
  private volatile long wholeUntil = NEVER;
  private volatile boolean late;

  /// @param raw connected, without TLS
  /// @param read how long a single read may take
  /// @param write how long a single write may take
  Connection(Socket raw, Watchdog watchdog, Duration read, Duration write) throws IOException {
    this.raw = raw;
    this.watchdog = watchdog;
    this.readNanos = read.toNanos();
    this.writeNanos = write.toNanos();
    this.socket = raw;
    this.in = new BufferedInputStream(new TimedInput(raw.getInputStream()), BUFFER_BYTES);
    this.out = new TimedOutput(raw.getOutputStream());
    watchdog.watch(this);
  }

  /// Speaks TLS from now on.
  ///
  /// @param secured over the socket of this connection; its handshake happens here
  void secure(SSLSocket secured) throws IOException {
    readUntil = deadline(HANDSHAKE_NANOS);
    try {
      secured.startHandshake();
    } catch (IOException e) {
      throw told(e);
    } finally {
      readUntil = NEVER;
    }
    socket = secured;
    in = new BufferedInputStream(new TimedInput(secured.getInputStream()), BUFFER_BYTES);
    out = new TimedOutput(secured.getOutputStream());
  }

  InputStream in() {
    return in;
  }

  /// {@return where bytes leave at once}
  OutputStream out() {
    return out;
  }

  /// {@return the socket that speaks to the other side, one of TLS if it is secured}
  Socket socket() {
    return socket;
  }

  /// From now on no write waits; whoever may wait [catches up][#catchUp]. Only for a connection
  /// that was accepted.
  void writeAhead() throws IOException {
    accepted().writeAhead();
  }

  /// {@return whether something that was written ahead has not left}
  boolean isBehind() {
    return accepted().isBehind();
  }

  /// Waits until all has left, with the deadline of a write for each piece.
  void catchUp() throws IOException {
    try {
      while (isBehind()) {
        writeUntil = deadline(writeNanos);
        accepted().sendMore();
      }
    } catch (IOException e) {
      throw told(e);
    } finally {
      writeUntil = NEVER;
    }
  }

  private ChannelSocket accepted() {
    return (ChannelSocket) raw;
  }

  /// Closes this after `limit`, whatever it does by then.
  void endAfter(Duration limit) {
    wholeUntil = deadline(limit.toNanos());
  }

  /// Lifts that limit.
  void endWheneverItDoes() {
    wholeUntil = NEVER;
  }

  /// Reads may take as long as they like from now on.
  void readPatiently() {
    readNanos = Long.MAX_VALUE;
  }

  /// A single read may take so long from now on.
  void readWithin(Duration limit) {
    readNanos = limit.toNanos();
  }

  /// {@return the other side, as `127.0.0.1:2380`}
  String remoteText() {
    return raw.getRemoteSocketAddress() instanceof InetSocketAddress inet
        ? text(inet)
        : String.valueOf(raw.getRemoteSocketAddress());
  }

  static String text(InetSocketAddress address) {
    InetAddress resolved = address.getAddress();
    String host = resolved == null ? address.getHostString() : resolved.getHostAddress();
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  boolean isClosed() {
    return raw.isClosed();
  }

  void endIfLate(long now) {
    if (isOver(readUntil, now) || isOver(writeUntil, now) || isOver(wholeUntil, now)) {
      late = true;
      close();
    }
  }

  private static boolean isOver(long deadline, long now) {
    return deadline != NEVER && now - deadline >= 0;
  }

  private static long deadline(long nanos) {
    long at = System.nanoTime() + nanos;
    return at == NEVER ? at + 1 : at;
  }

  /// Closes without a farewell: one of TLS could wait for a peer that is gone.
  @Override
  public void close() {
    watchdog.forget(this);
    try {
      raw.close();
    } catch (IOException e) {
      // It is of no use any more, closed or not.
    }
  }

  /// {@return what the caller is told of a failure: that the time was over, if it was that}
  private IOException told(IOException failure) {
    if (!late) {
      return failure;
    }
    SocketTimeoutException timeout = new SocketTimeoutException("i/o timeout");
    var _ = timeout.initCause(failure);
    return timeout;
  }

  private final class TimedInput extends BulkInput {
    private final InputStream source;

    TimedInput(InputStream source) {
      this.source = source;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      readUntil = readNanos == Long.MAX_VALUE ? NEVER : deadline(readNanos);
      try {
        return source.read(target, offset, length);
      } catch (IOException e) {
        throw told(e);
      } finally {
        readUntil = NEVER;
      }
    }

    @Override
    public int available() throws IOException {
      return source.available();
    }
  }

  private final class TimedOutput extends OutputStream {
    private final OutputStream target;

    TimedOutput(OutputStream target) {
      this.target = target;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      writeUntil = deadline(writeNanos);
      try {
        target.write(source, offset, length);
      } catch (IOException e) {
        throw told(e);
      } finally {
        writeUntil = NEVER;
      }
    }
  }
}
