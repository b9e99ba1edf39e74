package io.fireweed.format.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Moves forward through JSON of any length and depth, without a copy of it. What is malformed, or
/// of another kind than was asked for, is an [IOException] that may quote the text.
public final class JsonCursor implements AutoCloseable {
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

  private final JsonParser parser;

  public JsonCursor(Bytes json) throws IOException {
    // Given bytes, the library would guess their encoding. Go writes only UTF-8.
    parser =
        FACTORY.createParser(new InputStreamReader(stream(json.buffer()), StandardCharsets.UTF_8));
  }

  /// Moves to the outermost value.
  public void begin() throws IOException {
    parser.nextToken();
  }

  /// Moves to the next value of an object. {@return its name, null at the object's end}
  public @Nullable String nextField() throws IOException {
    String name = parser.nextFieldName();
    if (name != null) {
      parser.nextToken();
    }
    return name;
  }

  public boolean isObject() {
    return parser.currentToken() == JsonToken.START_OBJECT;
  }

  public long number() throws IOException {
    return parser.getLongValue();
  }

  public String text() throws IOException {
    return GoJson.text(parser);
  }

  public void skip() throws IOException {
    parser.skipChildren();
  }

  /// Moves on. {@return whether nothing follows}
  public boolean isAtEnd() throws IOException {
    return parser.nextToken() == null;
  }

  public int column() {
    return parser.currentLocation().getColumnNr();
  }

  @Override
  public void close() throws IOException {
    parser.close();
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
