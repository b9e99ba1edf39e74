package io.fireweed.kubernetes.meta;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import java.io.ByteArrayOutputStream;
import java.util.function.UnaryOperator;

/// An object as protobuf: `k8s\0`, then a message whose field 2 is the object.
///
/// | path | meaning |
/// |---|---|
/// | 2, 1 | metadata: 5 the uid, 9 the deletion timestamp, 13 each owner |
/// | 2, 1, 13 | an owner: 1 its kind, 3 its name, 4 its uid, 6 whether it is the controller |
///
/// Source: kube-apiserver 1.34.
final class Envelope {
  static final int METADATA = 1;

  static final int OWNER = 13;
  private static final int OBJECT = 2;
  private static final Bytes MAGIC = Bytes.ofUtf8("k8s\0");
  private static final Origin WHERE = new Origin("value", 0);

  private Envelope() {}

  static boolean holds(Bytes value) {
    return value.startsWith(MAGIC);
  }

  /// {@return a field of the object; an empty message if it has none}
  static ProtoReader part(Bytes value, int field) {
    return child(
        child(new ProtoReader(value.segment().asSlice(MAGIC.length()), WHERE), OBJECT), field);
  }

  private static ProtoReader child(ProtoReader message, int field) {
    while (message.next()) {
      if (message.field() == field) {
        return message.message();
      }
      message.skip();
    }
    return new ProtoReader(Bytes.EMPTY, WHERE);
  }

  /// {@return the value with the owners of another, or none if that is empty; all else stays}
  static Bytes withOwnersOf(Bytes value, Bytes other) {
    ProtoWriter owners = new ProtoWriter();
    ProtoReader theirs = other.isEmpty() ? new ProtoReader(other, WHERE) : part(other, METADATA);
    while (theirs.next()) {
      if (theirs.field() == OWNER) {
        owners.bytes(OWNER, theirs.segment());
      } else {
        theirs.skip();
      }
    }
    return MAGIC.plus(
        change(
            value.slice(MAGIC.length(), value.length()),
            OBJECT,
            object ->
                change(object, METADATA, metadata -> withOwners(metadata, owners.toBytes()))));
  }

  private static Bytes change(Bytes message, int field, UnaryOperator<Bytes> change) {
    ProtoReader reader = new ProtoReader(message, WHERE);
    for (int from = 0; reader.next(); from = (int) reader.position()) {
      if (reader.field() == field) {
        Bytes changed = new ProtoWriter().bytes(field, change.apply(reader.bytes())).toBytes();
        return message
            .slice(0, from)
            .plus(changed)
            .plus(message.slice((int) reader.position(), message.length()));
      }
      reader.skip();
    }
    return message;
  }

  /// Fields stay in ascending order, as the API server writes them.
  private static Bytes withOwners(Bytes metadata, Bytes owners) {
    ByteArrayOutputStream before = new ByteArrayOutputStream();
    ByteArrayOutputStream after = new ByteArrayOutputStream();
    ProtoReader reader = new ProtoReader(metadata, WHERE);
    for (int from = 0; reader.next(); from = (int) reader.position()) {
      reader.skip();
      if (reader.field() != OWNER) {
        (reader.field() < OWNER ? before : after)
            .writeBytes(metadata.slice(from, (int) reader.position()).toArray());
      }
    }
    return Bytes.of(before.toByteArray()).plus(owners).plus(Bytes.of(after.toByteArray()));
  }
}
