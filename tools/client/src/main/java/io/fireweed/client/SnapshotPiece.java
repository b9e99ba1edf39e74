package io.fireweed.client;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.fireweed.api.rpc.MaintenanceGrpc;
import io.fireweed.api.rpc.SnapshotRequest;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// One message of a snapshot stream; its bytes lie in the array that the message came in.
///
/// | field | name | content |
/// |---|---|---|
/// | 2 | remaining_bytes | of the image, after this message |
/// | 3 | blob | the next bytes; in the last message the digest |
/// | 4 | version | the storage version, from 3.6 on |
///
/// Source: etcd rpc.proto, 3.4.23 to 3.7.1.
///
/// @param blob over an array
record SnapshotPiece(ByteBuffer blob, long remainingBytes, String version) {
  private static final int REMAINING_TAG = 2 << 3 | WireFormat.WIRETYPE_VARINT;
  private static final int BLOB_TAG = 3 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int VERSION_TAG = 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final ByteBuffer NOTHING = ByteBuffer.wrap(new byte[0]);

  /// The call, its answers not copied more than once.
  static final MethodDescriptor<SnapshotRequest, SnapshotPiece> METHOD =
      MaintenanceGrpc.getSnapshotMethod().toBuilder(
              MaintenanceGrpc.getSnapshotMethod().getRequestMarshaller(), new Marshaller())
          .build();

  /// Protobuf's reader works on the array itself, and so is fast before it is compiled.
  static SnapshotPiece of(byte[] message) throws IOException {
    ByteBuffer blob = NOTHING;
    long remainingBytes = 0;
    String version = "";
    CodedInputStream in = CodedInputStream.newInstance(message);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (tag) {
        case REMAINING_TAG -> remainingBytes = in.readUInt64();
        case BLOB_TAG -> {
          int length = in.readRawVarint32();
          in.skipRawBytes(length);
          blob = ByteBuffer.wrap(message, in.getTotalBytesRead() - length, length);
        }
        case VERSION_TAG -> version = in.readStringRequireUtf8();
        default -> in.skipField(tag);
      }
    }
    return new SnapshotPiece(blob, remainingBytes, version);
  }

  private static final class Marshaller implements MethodDescriptor.Marshaller<SnapshotPiece> {
    @Override
    public InputStream stream(SnapshotPiece piece) {
      throw new UnsupportedOperationException("pieces are only received");
    }

    @Override
    public SnapshotPiece parse(InputStream message) {
      try {
        if (!(message instanceof KnownLength)) {
          return of(message.readAllBytes());
        }
        byte[] whole = new byte[message.available()];
        int length = message.readNBytes(whole, 0, whole.length);
        if (length < whole.length) {
          throw new EOFException("expected " + whole.length + " bytes, found " + length);
        }
        return of(whole);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }
}
