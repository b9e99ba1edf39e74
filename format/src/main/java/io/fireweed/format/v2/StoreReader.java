package io.fireweed.format.v2;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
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

  /// The length of the file bounds all of these.
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /// What a snapshot holds.
  ///
  /// @param nodeCount nodes in the JSON, the root too
  /// @param garbledCount names and values in which etcd may have replaced bytes
  public record Saved(Store store, long nodeCount, long garbledCount) {}

  private final JsonParser json;
  private long nodeCount;
  private long garbledCount;

  private StoreReader(JsonParser json) {
    this.json = json;
  }

  /// {@return the store in `data`}
  ///
  /// @throws CorruptException if it is none; the message quotes nothing of it
  public static Saved read(Bytes data, String file) throws IOException {
    if (data.isEmpty()) {
      return new Saved(Store.empty(), 0, 0);
    }
    try (JsonParser json = FACTORY.createParser(stream(data.buffer()))) {
      try {
        StoreReader reader = new StoreReader(json);
        Store store = reader.store();
        boolean isGarbled = reader.garbledCount > 0 && hasReplaced(data);
        return new Saved(store, reader.nodeCount, isGarbled ? reader.garbledCount : 0);
      } catch (IOException | DateTimeException | ArithmeticException malformed) {
        throw new CorruptException(
            file
                + ": expected the JSON of a v2 store, found something else at column "
                + json.currentLocation().getColumnNr(),
            "move the file out of a copy of its directory: an older one and the log may do");
      }
    }
  }

  private Store store() throws IOException {
    StoreNode root = new StoreNode(null, Bytes.EMPTY, 0);
    long index = -1;
    require(json.nextToken() == JsonToken.START_OBJECT);
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      json.nextToken();
      switch (name) {
        case "Root" -> tree(root);
        case "CurrentIndex" -> index = json.getLongValue();
        default -> json.skipChildren();
      }
    }
    require(json.nextToken() == null && index >= 0);
    require(root.isDirectory() && root.expiry().isEmpty());
    return new Store(root, index);
  }

  /// The parser stands either among the fields of `at` or among its children.
  private void tree(StoreNode root) throws IOException {
    require(json.currentToken() == JsonToken.START_OBJECT);
    boolean isAmongChildren = false;
    StoreNode at = root;
    while (at != null) {
      String name = json.nextFieldName();
      if (name == null) {
        if (!isAmongChildren) {
          nodeCount++;
          at = at.parent;
        }
        isAmongChildren = !isAmongChildren;
      } else if (isAmongChildren) {
        require(json.nextToken() == JsonToken.START_OBJECT);
        at = new StoreNode(at, bytes(name), 0);
        isAmongChildren = false;
      } else if (json.nextToken() == JsonToken.START_OBJECT && name.equals("Children")) {
        at.asDirectory();
        isAmongChildren = true;
      } else {
        field(at, name);
      }
    }
  }

  private void field(StoreNode node, String name) throws IOException {
    switch (name) {
      case "CreatedIndex" -> node.createdIndex = json.getLongValue();
      case "ModifiedIndex" -> node.modifiedIndex = json.getLongValue();
      case "ExpireTime" -> node.expiryNanos = nanos(text());
      case "Value" -> node.value = bytes(text());
      default -> json.skipChildren();
    }
  }

  private String text() throws IOException {
    require(json.currentToken() == JsonToken.VALUE_STRING);
    return json.getText();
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

  private static InputStream stream(ByteBuffer data) {
    return new InputStream() {
      @Override
      public int read() {
        return data.hasRemaining() ? data.get() & 0xff : -1;
      }

      @Override
      public int read(byte[] target, int offset, int length) {
        int count = Math.min(length, data.remaining());
        data.get(target, offset, count);
        return count == 0 && length > 0 ? -1 : count;
      }
    };
  }
}
