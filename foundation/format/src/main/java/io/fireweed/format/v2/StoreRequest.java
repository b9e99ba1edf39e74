package io.fireweed.format.v2;

import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;

/// A request of the v2 API in the log (`etcdserverpb.Request`).
///
/// | field | wire | meaning |
/// |---|---|---|
/// | 2 | bytes | method: `PUT`, `POST`, `DELETE`, `QGET`, `SYNC` |
/// | 3, 4 | bytes | path and value, any bytes |
/// | 5, 12, 17 | varint | directory, recursive, refresh |
/// | 6, 7 | bytes, varint | the value and modified index that must be there, unless empty or 0 |
/// | 8 | varint | whether the node must exist; absent if that does not matter |
/// | 9 | varint | expiry, nanoseconds since 1970, 0 for never |
/// | 15 | varint | the leader's clock in a `SYNC`, nanoseconds since 1970 |
///
/// Source: etcdserverpb of etcd 2.3.8 to 3.5.30.
final class StoreRequest {
  enum Existence {
    ANY,
    PRESENT,
    ABSENT
  }

  String method = "";
  Bytes path = Bytes.EMPTY;
  Bytes value = Bytes.EMPTY;
  boolean isDirectory;
  boolean isRecursive;
  boolean isRefresh;
  Bytes previousValue = Bytes.EMPTY;
  long previousIndex;
  Existence existence = Existence.ANY;
  long expiryNanos;
  long timeNanos;

  static StoreRequest decode(ProtoReader reader) {
    StoreRequest request = new StoreRequest();
    while (reader.next()) {
      switch (reader.field()) {
        case 2 -> request.method = reader.bytes().toUtf8();
        case 3 -> request.path = reader.bytes();
        case 4 -> request.value = reader.bytes();
        case 5 -> request.isDirectory = reader.bool();
        case 6 -> request.previousValue = reader.bytes();
        case 7 -> request.previousIndex = reader.varint();
        case 8 -> request.existence = reader.bool() ? Existence.PRESENT : Existence.ABSENT;
        case 9 -> request.expiryNanos = reader.varint();
        case 12 -> request.isRecursive = reader.bool();
        case 15 -> request.timeNanos = reader.varint();
        case 17 -> request.isRefresh = reader.bool();
        default -> reader.skip();
      }
    }
    return request;
  }

  boolean compares() {
    return previousIndex != 0 || !previousValue.isEmpty();
  }

  boolean matches(StoreNode node) {
    return !node.isDirectory()
        && (previousIndex == 0 || previousIndex == node.modifiedIndex)
        && (previousValue.isEmpty() || previousValue.equals(node.value));
  }

  /// {@return whether it is a `PUT` without any condition}
  boolean isSet() {
    return method.equals("PUT") && existence == Existence.ANY && !compares();
  }
}
