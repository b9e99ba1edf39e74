package io.fireweed.format.schema;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import java.util.Optional;

/// One grant inside a [RoleRow]: `authpb.Permission`.
///
/// | field | type | name | meaning |
/// |---|---|---|---|
/// | 1 | enum | type | 0 READ, 1 WRITE, 2 READWRITE; any other grants nothing |
/// | 2 | bytes | key | first key |
/// | 3 | bytes | range end | empty: only `key`; one `00` byte: all keys from it; else exclusive |
///
/// Etcd does not look at the type that a client names, so any number can stand there.
///
/// Source: etcd 3.4.23 to 3.7.1, authpb.
///
/// @param typeNumber what is allowed, as a [Type] has it
public record Permission(int typeNumber, Bytes key, Bytes rangeEnd) {
  /// What is allowed, by its number in etcd.
  public enum Type {
    READ(0),
    WRITE(1),
    READWRITE(2);

    private final int number;

    Type(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  public Permission(Type type, Bytes key, Bytes rangeEnd) {
    this(type.number, key, rangeEnd);
  }

  /// {@return what is allowed, or nothing if the number is none of etcd's}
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
    return type().map(Type::name).orElse(Integer.toString(typeNumber));
  }

  ProtoWriter write() {
    return new ProtoWriter(32 + key.length() + rangeEnd.length())
        .varintUnlessZero(1, typeNumber)
        .bytesUnlessEmpty(2, key)
        .bytesUnlessEmpty(3, rangeEnd);
  }

  /// {@return the permission that `reader` stands before}
  public static Permission decode(ProtoReader reader) {
    int type = 0;
    Bytes key = Bytes.EMPTY;
    Bytes rangeEnd = Bytes.EMPTY;
    while (reader.next()) {
      switch (reader.field()) {
        case 1 -> type = (int) reader.varint();
        case 2 -> key = reader.bytes();
        case 3 -> rangeEnd = reader.bytes();
        default -> reader.skip();
      }
    }
    return new Permission(type, key, rangeEnd);
  }
}
