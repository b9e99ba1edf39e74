package io.fireweed.server.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.fireweed.api.rpc.LeaseTimeToLiveRequest;
import io.fireweed.api.rpc.LeaseTimeToLiveResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Requests and responses of `/leases/internal`: a client's message as field 1 of another one.
///
/// Source: etcd server/lease/leasepb, 3.4.23 to 3.7.1.
final class LeaseMessages {
  private static final int FIELD = 1;
  private static final int TAG = FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private LeaseMessages() {}

  static byte[] wrap(MessageLite message) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(message.getSerializedSize() + 8);
    try {
      CodedOutputStream writer = CodedOutputStream.newInstance(out);
      writer.writeMessage(FIELD, message);
      writer.flush();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.toByteArray();
  }

  static LeaseTimeToLiveRequest request(byte[] bytes) throws InvalidProtocolBufferException {
    return LeaseTimeToLiveRequest.parseFrom(unwrap(bytes));
  }

  static LeaseTimeToLiveResponse response(byte[] bytes) throws InvalidProtocolBufferException {
    return LeaseTimeToLiveResponse.parseFrom(unwrap(bytes));
  }

  private static ByteString unwrap(byte[] bytes) throws InvalidProtocolBufferException {
    ByteString found = ByteString.EMPTY;
    CodedInputStream reader = CodedInputStream.newInstance(bytes);
    try {
      for (int tag = reader.readTag(); tag != 0; tag = reader.readTag()) {
        if (tag == TAG) {
          found = reader.readBytes();
        } else {
          boolean _ = reader.skipField(tag);
        }
      }
      return found;
    } catch (InvalidProtocolBufferException malformed) {
      throw malformed;
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
