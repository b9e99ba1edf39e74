package io.fireweed.format.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/// A hash of a member's keys: the answer of `/members/hashkv`.
///
/// JSON, zero fields left out:
/// `{"header":{"revision":7},"hash":2157778977,"compact_revision":-1,"hash_revision":7}`, the last
/// field since 3.6. Two members that compacted alike have equal hashes at equal revisions.
///
/// Source: etcd server/etcdserver/corrupt.go, 3.4.23 to 3.7.1, and its answers.
///
/// @param currentRevision where the member was
/// @param compactRevision -1 if there was no compaction
/// @param hash unsigned
public record PeerHash(long currentRevision, long compactRevision, int hash) {
  private static final JsonFactory FACTORY = new JsonFactory();

  public static PeerHash read(byte[] body, String url) throws IOException {
    long revision = 0;
    long compactRevision = 0;
    long hash = 0;
    try (JsonParser parser = FACTORY.createParser(body)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("hash of " + url + ": expected a JSON object");
      }
      int depth = 1;
      while (depth > 0) {
        JsonToken token = parser.nextToken();
        if (token == null) {
          throw new IOException("hash of " + url + ": the JSON object has no end");
        }
        switch (token) {
          case START_OBJECT -> depth++;
          case END_OBJECT -> depth--;
          case VALUE_NUMBER_INT -> {
            switch (parser.currentName()) {
              case "revision" -> revision = parser.getLongValue();
              case "compact_revision" -> compactRevision = parser.getLongValue();
              case "hash" -> hash = parser.getLongValue();
              default -> {}
            }
          }
          default -> {}
        }
      }
    }
    return new PeerHash(revision, compactRevision, (int) hash);
  }
}
