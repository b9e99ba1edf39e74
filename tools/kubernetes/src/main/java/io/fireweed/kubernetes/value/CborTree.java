package io.fireweed.kubernetes.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;

/// Reads the CBOR that Kubernetes writes into the tree that its JSON would give. Kubernetes writes
/// texts as byte strings, and marks real bytes with the tag 22, which means Base64 in JSON.
///
/// Source: what kube-apiserver 1.34.3 stores with the feature gate `CBORServingAndStorage`.
final class CborTree {
  static final Bytes MAGIC = Bytes.fromHex("d9d9f7");

  private static final int BASE64_TAG = 22;
  private static final CBORFactory CBOR =
      CBORFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .enable(CBORParser.Feature.READ_SIMPLE_VALUE_AS_EMBEDDED_OBJECT)
          .build();

  private CborTree() {}

  static Node read(Bytes value) {
    try (CBORParser parser =
        CBOR.createParser(value.slice(MAGIC.length(), value.length()).toArray())) {
      return JsonTree.read(parser, () -> findSpecial(parser), new Budget(), 1);
    } catch (IOException mayQuoteTheValue) {
      throw new CorruptException("not valid CBOR of Kubernetes");
    }
  }

  /// Other tags are refused, because references to earlier strings could multiply the size.
  private static Optional<Node> findSpecial(CBORParser parser) throws IOException {
    boolean isEmbedded = parser.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT);
    boolean isBytes = isEmbedded && parser.getEmbeddedObject() instanceof byte[];
    boolean isBase64 = isBytes && parser.getCurrentTag() == BASE64_TAG;
    if (isEmbedded != isBytes
        || parser.getCurrentTags().size() > (isBase64 ? 1 : 0)
        || isOutOfRange(parser)) {
      throw new IOException("JSON has no such value");
    }
    if (isBytes) {
      byte[] bytes = parser.getBinaryValue();
      return Optional.of(
          new Node.Text(
              isBase64 ? Base64.getEncoder().encodeToString(bytes) : Bytes.of(bytes).toUtf8()));
    }
    return parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        ? Optional.of(new Node.Literal(GoFloat.inJson(parser.getDoubleValue())))
        : Optional.empty();
  }

  private static boolean isOutOfRange(CBORParser parser) throws IOException {
    return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
        ? parser.getBigIntegerValue().bitLength() > Long.SIZE
        : parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
            && !Double.isFinite(parser.getDoubleValue());
  }
}
