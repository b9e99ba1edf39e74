package io.fireweed.storage.apply;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.fireweed.api.log.LogRequest;
import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.wire.ProtoReader;
import java.util.Optional;

/// Reads log entries of a release that is newer than all known ones.
///
/// In the log of a known release an unknown field came from a client, and etcd ignored it. In the
/// log of a newer one it may change what the request does, so such an entry is not applied.
public final class NewerEntries {
  private NewerEntries() {}

  /// Reads an entry without applying it.
  ///
  /// @throws NewerEtcdException if anything in it is unknown
  public static void requireKnown(Entry entry, EtcdRelease release) {
    Request _ = read(entry, release);
  }

  /// @throws NewerEtcdException if anything in the entry is unknown
  static Request read(Entry entry, EtcdRelease release) {
    try {
      Request request = CommandDecoder.read(entry);
      if (entry.type() == EntryType.NORMAL) {
        requireKnownFields(
            new ProtoReader(entry.data(), "request"), InternalRaftRequest.getDescriptor());
      }
      return request;
    } catch (CorruptException unknown) {
      throw new NewerEtcdException(
          "log entry %s was written by etcd %s, and this Fireweed cannot read it: %s"
              .formatted(
                  Long.toUnsignedString(entry.index()), release.label(), unknown.getMessage()));
    }
  }

  /// {@return what cannot be read in an entry of any release}
  public static Optional<String> findUnknown(Entry entry) {
    if (entry.type() != EntryType.NORMAL) {
      return Optional.empty();
    }
    try {
      if (!(LogRequest.decode(entry.data().toArray()) instanceof LogRequest.V2)) {
        Request _ = CommandDecoder.read(entry);
        requireKnownFields(
            new ProtoReader(entry.data(), "request"), InternalRaftRequest.getDescriptor());
      }
      return Optional.empty();
    } catch (CorruptException unknown) {
      return Optional.of(String.valueOf(unknown.getMessage()));
    }
  }

  /// The decoder has already refused transactions that are nested too deeply.
  private static void requireKnownFields(ProtoReader reader, Descriptor message) {
    while (reader.next()) {
      FieldDescriptor field = message.findFieldByNumber(reader.field());
      if (field == null) {
        throw unknown("field " + reader.field(), message);
      }
      switch (field.getJavaType()) {
        case MESSAGE -> requireKnownFields(reader.message(), field.getMessageType());
        case ENUM -> {
          if (field.getEnumType().findValueByNumber((int) reader.varint()) == null) {
            throw unknown("the value of " + field.getName(), message);
          }
        }
        case STRING, BYTE_STRING -> reader.segment();
        case INT, LONG, BOOLEAN -> reader.varint();
        case FLOAT, DOUBLE -> reader.skip();
      }
    }
  }

  private static CorruptException unknown(String what, Descriptor message) {
    return new CorruptException(what + " in " + message.getFullName() + " is unknown");
  }
}
