package io.fireweed.kubernetes.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;

/// Decides whether bytes are a stored object, without the schema of its kind.
public final class ObjectSyntax {
  private static final JsonFactory JSON = new JsonFactory();

  private ObjectSyntax() {}

  /// {@return whether a value is protobuf, JSON or CBOR from its first byte to its last}
  public static boolean isWhole(Bytes value) {
    try {
      if (value.startsWith(Envelope.MAGIC)) {
        return !Envelope.open(value).kind().isEmpty();
      }
      return value.startsWith(CborTree.MAGIC)
          ? CborTree.read(value) instanceof Node.Mapping
          : isJsonObject(value);
    } catch (CorruptException | IOException unparsed) {
      return false;
    }
  }

  private static boolean isJsonObject(Bytes value) throws IOException {
    try (JsonParser parser = JSON.createParser(value.toArray())) {
      return parser.nextToken() == JsonToken.START_OBJECT
          && parser.skipChildren().nextToken() == null;
    }
  }
}
