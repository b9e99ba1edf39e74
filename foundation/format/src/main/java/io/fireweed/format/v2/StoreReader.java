package io.fireweed.format.v2;

import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.JsonCursor;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;

/// Reads a store from the data of a raft snapshot: an object with `Root` and `CurrentIndex`.
///
/// | name in a node | value |
/// |---|---|
/// | `CreatedIndex`, `ModifiedIndex` | numbers |
/// | `ExpireTime` | RFC 3339 in the member's zone; the year 1 for never |
/// | `Value` | text |
/// | `Children` | nodes by name; `null` in a key |
///
/// Go writes each byte that is no UTF-8 as the escape of U+FFFD, and that character itself without
/// an escape. Names may become equal by it; the last one stays, as in etcd.
///
/// Source: `.snap` files of etcd 2.3.8, 3.4.23 and 3.5.30.
public final class StoreReader {
  static final String NEVER = "0001-01-01T00:00:00Z";
  static final String REPLACED = "\\ufffd";
  private static final char REPLACEMENT = 0xfffd;

  /// What a snapshot holds.
  ///
  /// @param nodeCount nodes in the JSON, the root too
  /// @param garbledCount names and values in which etcd may have replaced bytes
  public record Saved(Store store, long nodeCount, long garbledCount) {}

  private final JsonCursor json;
  private long nodeCount;
  private long garbledCount;

  private StoreReader(JsonCursor json) {
    this.json = json;
  }

  /// {@return the store in `data`}
  ///
  /// @throws CorruptException if it is none; the message quotes nothing of it
  public static Saved read(Bytes data, String file) throws IOException {
    if (data.isEmpty()) {
      return new Saved(Store.empty(), 0, 0);
    }
    try (JsonCursor json = new JsonCursor(data)) {
      try {
        StoreReader reader = new StoreReader(json);
        Store store = reader.store();
        boolean isGarbled = reader.garbledCount > 0 && hasReplaced(data);
        return new Saved(store, reader.nodeCount, isGarbled ? reader.garbledCount : 0);
      } catch (IOException | DateTimeException | ArithmeticException malformed) {
        throw new CorruptException(
            file
                + ": expected the JSON of a v2 store, found something else at column "
                + json.column(),
            "move the file out of a copy of its directory: an older one and the log may do");
      }
    }
  }

  private Store store() throws IOException {
    StoreNode root = new StoreNode(null, Bytes.EMPTY, 0);
    long index = -1;
    json.begin();
    require(json.isObject());
    for (String name = json.nextField(); name != null; name = json.nextField()) {

      switch (name) {
        case "Root" -> tree(root);
        case "CurrentIndex" -> index = json.number();
        default -> json.skip();
      }
    }
    require(json.isAtEnd() && index >= 0);
    require(root.isDirectory() && root.expiry().isEmpty());
    return new Store(root, index);
  }

  /// The parser stands either among the fields of `at` or among its children.
  private void tree(StoreNode root) throws IOException {
    require(json.isObject());
    boolean isAmongChildren = false;
    StoreNode at = root;
    while (at != null) {
      String name = json.nextField();
      if (name == null) {
        if (!isAmongChildren) {
          nodeCount++;
          at = at.parent;
        }
        isAmongChildren = !isAmongChildren;
      } else if (isAmongChildren) {
        require(json.isObject());
        at = new StoreNode(at, bytes(name), 0);
        isAmongChildren = false;
      } else if (json.isObject() && name.equals("Children")) {
        at.asDirectory();
        isAmongChildren = true;
      } else {
        field(at, name);
      }
    }
  }

  private void field(StoreNode node, String name) throws IOException {
    switch (name) {
      case "CreatedIndex" -> node.createdIndex = json.number();
      case "ModifiedIndex" -> node.modifiedIndex = json.number();
      case "ExpireTime" -> node.expiryNanos = nanos(json.text());
      case "Value" -> node.value = bytes(json.text());
      default -> json.skip();
    }
  }

  private Bytes bytes(String text) {
    if (text.indexOf(REPLACEMENT) >= 0) {
      garbledCount++;
    }
    return text.isEmpty() ? Bytes.EMPTY : Bytes.ofUtf8(text);
  }

  private static long nanos(String time) {
    return time.equals(NEVER)
        ? StoreNode.NEVER
        : Duration.between(Instant.EPOCH, OffsetDateTime.parse(time).toInstant()).toNanos();
  }

  private static boolean hasReplaced(Bytes data) {
    Bytes escape = Bytes.ofUtf8(REPLACED);
    for (int at = 0; at + escape.length() <= data.length(); at += data.at(at) == '\\' ? 2 : 1) {
      if (data.at(at) == '\\' && data.slice(at, at + escape.length()).equals(escape)) {
        return true;
      }
    }
    return false;
  }

  private static void require(boolean holds) throws IOException {
    if (!holds) {
      throw new IOException("no store");
    }
  }
}
