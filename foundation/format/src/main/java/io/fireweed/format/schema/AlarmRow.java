package io.fireweed.format.schema;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Row of the `alarm` bucket: an alarm that one member raised. The key is the message, the value is
/// empty.
///
/// | field | type | name | meaning |
/// |---|---|---|---|
/// | 1 | uint64 | member id | who raised it |
/// | 2 | enum | type | 1 NOSPACE, 2 CORRUPT; any other stops nothing |
///
/// Worked bytes: key `08 8c8697f1ba9ac2f410 10 02`: CORRUPT of member 10e908d3ae25c30c.
///
/// An alarm outlives a restore, and one of a member that is gone still stops the writes of the new
/// cluster.
///
/// Etcd does not look at the type that a client names, so any number can stand there.
///
/// Source: etcd 3.4.23 to 3.7.1, etcdserverpb and the alarm store.
///
/// @param typeNumber what is wrong, as a [Type] has it
public record AlarmRow(MemberId memberId, int typeNumber) {
  /// What is wrong, by its number in etcd.
  public enum Type {
    NOSPACE(1),
    CORRUPT(2);

    private final int number;

    Type(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  public AlarmRow(MemberId memberId, Type type) {
    this(memberId, type.number);
  }

  /// {@return what is wrong, or nothing if the number is none of etcd's}
  public Optional<Type> type() {
    for (Type type : Type.values()) {
      if (type.number == typeNumber) {
        return Optional.of(type);
      }
    }
    return Optional.empty();
  }

  /// {@return the type's name, or its number if it has none, as etcd's tools print it}
  public String typeText() {
    return type().map(Type::name).orElse(typeNumber == 0 ? "NONE" : Integer.toString(typeNumber));
  }

  public Bytes key() {
    return new ProtoWriter(32)
        .varintUnlessZero(1, memberId.value())
        .varintUnlessZero(2, typeNumber)
        .toBytes();
  }

  public Bytes value() {
    return Bytes.EMPTY;
  }

  /// {@return the row; refuses a value that is not empty}
  public static AlarmRow decode(MemorySegment key, MemorySegment value, Origin where) {
    if (value.byteSize() != 0) {
      throw Refusal.of(where, "length of the alarm value", "0 bytes", value.byteSize() + " bytes");
    }
    long memberId = 0;
    int number = 0;
    ProtoReader reader = new ProtoReader(key, where);
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> memberId = reader.varint();
        case 2 -> number = (int) reader.varint();
        default -> reader.skip();
      }
    }
    return new AlarmRow(new MemberId(memberId), number);
  }
}
