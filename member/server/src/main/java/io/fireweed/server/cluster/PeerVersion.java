package io.fireweed.server.cluster;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.schema.EtcdVersion;
import java.io.IOException;
import java.util.Optional;

/// What a member says of versions: the answer of `/version`.
///
/// Members of ours answer with the header [#OURS] as well, which etcd's own members pass over. They
/// can do what any release from 3.4 on does, so their version sets no limit to a cluster.
///
/// Source: etcd api/version, 3.4.23 to 3.7.1.
///
/// @param server the release it says to be
/// @param cluster the version of its cluster, as far as it knows one
public record PeerVersion(EtcdVersion server, Optional<EtcdVersion> cluster, Maker maker) {
  /// The header by which our members know each other; its value is free.
  public static final String OURS = "X-Fireweed";

  private static final JsonFactory FACTORY = new JsonFactory();

  /// Whose program a member is.
  public enum Maker {
    GO,
    OURS
  }

  /// {@return what a body says}
  ///
  /// @throws IOException if it is anything else, or names no release of three numbers
  static PeerVersion read(byte[] body, String url, Maker maker) throws IOException {
    Optional<EtcdVersion> server = Optional.empty();
    Optional<EtcdVersion> cluster = Optional.empty();
    try (JsonParser parser = FACTORY.createParser(body)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("version of " + url + ": expected a JSON object");
      }
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        switch (name) {
          case "etcdserver" -> server = version(parser.getText());
          case "etcdcluster" -> cluster = version(parser.getText());
          default -> parser.skipChildren();
        }
      }
    }
    return new PeerVersion(
        server.orElseThrow(() -> new IOException("version of " + url + ": no release is named")),
        cluster,
        maker);
  }

  /// A suffix, as in `3.7.0-rc.1`, does not count; fewer than three numbers are no version.
  private static Optional<EtcdVersion> version(String text) {
    int end = 0;
    while (end < text.length() && text.charAt(end) != '-' && text.charAt(end) != '+') {
      end++;
    }
    return EtcdVersion.find(text.substring(0, end));
  }
}
