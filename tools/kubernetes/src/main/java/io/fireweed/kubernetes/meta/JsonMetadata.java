package io.fireweed.kubernetes.meta;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The metadata of an object that is stored as JSON, and where its owners stand in the bytes.
///
/// @param begin the offset behind the brace that opens the metadata
/// @param ownersFrom the offset of the array of owners; 0 if there is none
/// @param ownersTo the offset behind it
record JsonMetadata(Metadata metadata, int begin, int ownersFrom, int ownersTo) {
  private static final JsonFactory FACTORY = new JsonFactory();

  static Optional<JsonMetadata> find(Bytes value) {
    // With a zero among the first four bytes the parser would take it for UTF-16, and count chars.
    if (value.length() < 4 || value.at(0) != '{' || value.at(1) == 0) {
      return Optional.empty();
    }
    try (JsonParser parser = FACTORY.createParser(value.toArray())) {
      parser.nextToken();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        if (parser.nextToken() == JsonToken.START_OBJECT && name.equals("metadata")) {
          return Optional.of(read(parser));
        }
        parser.skipChildren();
      }
      return Optional.empty();
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  private static JsonMetadata read(JsonParser parser) throws IOException {
    int begin = offset(parser) + 1;
    int from = 0;
    int to = 0;
    String uid = "";
    boolean isTerminating = false;
    List<Metadata.Owner> owners = new ArrayList<>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      JsonToken token = parser.nextToken();
      if (name.equals("ownerReferences") && token == JsonToken.START_ARRAY) {
        from = offset(parser);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
          owners.add(owner(parser));
        }
        if (parser.currentToken() != JsonToken.END_ARRAY) {
          throw new IOException("an owner expected");
        }
        to = offset(parser) + 1;
      } else if (token == JsonToken.VALUE_STRING) {
        uid = name.equals("uid") ? parser.getText() : uid;
        isTerminating |= name.equals("deletionTimestamp");
      }
      parser.skipChildren();
    }
    return new JsonMetadata(new Metadata(uid, isTerminating, owners), begin, from, to);
  }

  private static Metadata.Owner owner(JsonParser parser) throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      if (parser.nextToken() == JsonToken.VALUE_STRING || parser.hasToken(JsonToken.VALUE_TRUE)) {
        fields.put(name, parser.getText());
      }
      parser.skipChildren();
    }
    return new Metadata.Owner(
        fields.getOrDefault("kind", ""),
        fields.getOrDefault("name", ""),
        fields.getOrDefault("uid", ""),
        fields.containsKey("controller"));
  }

  private static int offset(JsonParser parser) {
    return (int) parser.currentTokenLocation().getByteOffset();
  }

  /// {@return the array of owners in the value that this was read from}
  Bytes owners(Bytes value) {
    return ownersFrom == 0 ? Bytes.ofUtf8("[]") : value.slice(ownersFrom, ownersTo);
  }

  /// {@return that value with another array; its metadata must have a uid}
  Bytes withOwners(Bytes value, Bytes array) {
    return ownersFrom > 0
        ? value.slice(0, ownersFrom).plus(array).plus(value.slice(ownersTo, value.length()))
        : value
            .slice(0, begin)
            .plus(Bytes.ofUtf8("\"ownerReferences\":"))
            .plus(array)
            .plus(Bytes.ofUtf8(","))
            .plus(value.slice(begin, value.length()));
  }
}
