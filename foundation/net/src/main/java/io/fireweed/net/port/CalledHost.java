package io.fireweed.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Reads along when a client begins TLS: which host does it believe to call? `etcd` tells the JDK
/// to leave that alone, since the JDK refuses to talk to whoever calls `stack_etcd_1`.
///
/// Source: RFC 8446, ClientHello; RFC 6066, server_name.
final class CalledHost extends ChannelInboundHandlerAdapter {
  /// A greeting with a key for times after quantum computers has less than 2 KiB.
  private static final int LIMIT_BYTES = 4096;

  private static final int RECORD_HEADER = 5;
  private static final int HANDSHAKE_HEADER = 4;
  private static final int VERSION_AND_RANDOM = 34;
  private static final int HELLO = 1;

  private final ByteArrayOutputStream seen = new ByteArrayOutputStream();

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf bytes) {
      byte[] next = new byte[Math.min(bytes.readableBytes(), LIMIT_BYTES - seen.size())];
      bytes.getBytes(bytes.readerIndex(), next);
      seen.writeBytes(next);
    }
    ctx.fireChannelRead(message);
    if (!ctx.isRemoved() && (seen.size() == LIMIT_BYTES || isWhole())) {
      ctx.pipeline().remove(this);
    }
  }

  private boolean isWhole() {
    byte[] bytes = seen.toByteArray();
    return bytes.length >= RECORD_HEADER
        && bytes.length >= RECORD_HEADER + Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(3));
  }

  /// {@return the name, empty if there was none}
  String name() {
    ByteBuffer bytes = ByteBuffer.wrap(seen.toByteArray());
    try {
      if (bytes.get(RECORD_HEADER) != HELLO) {
        return "";
      }
      skip(bytes, RECORD_HEADER + HANDSHAKE_HEADER + VERSION_AND_RANDOM);
      skip(bytes, Byte.toUnsignedInt(bytes.get())); // session
      skip(bytes, Short.toUnsignedInt(bytes.getShort())); // cipher suites
      skip(bytes, Byte.toUnsignedInt(bytes.get())); // compression
      bytes.getShort();
      while (bytes.hasRemaining()) {
        int kind = Short.toUnsignedInt(bytes.getShort());
        int length = Short.toUnsignedInt(bytes.getShort());
        if (kind == 0) {
          skip(bytes, Short.BYTES + 1);
          byte[] name = new byte[Math.min(Short.toUnsignedInt(bytes.getShort()), length)];
          bytes.get(name);
          return new String(name, StandardCharsets.ISO_8859_1);
        }
        skip(bytes, length);
      }
      return "";
    } catch (BufferUnderflowException | IndexOutOfBoundsException cut) {
      return "";
    }
  }

  private static void skip(ByteBuffer bytes, int count) {
    if (count > bytes.remaining()) {
      throw new BufferUnderflowException();
    }
    bytes.position(bytes.position() + count);
  }
}
