package io.fireweed.format.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// A cluster as one of its members lists it: the answer of `/members`.
///
/// The body is a JSON array of members as in [MemberRow], by id, and a line feed; without members
/// it is `null`. The cluster's id comes in the header [#CLUSTER_ID].
///
/// Source: etcd server/etcdserver/api/etcdhttp/peer.go, 3.4.23 to 3.7.1, and its answers.
///
/// @param members by id, unsigned
public record ListedCluster(ClusterId id, List<MemberRow> members) {
  /// The header in Go's capitals.
  public static final String CLUSTER_ID = "X-Etcd-Cluster-Id";

  private static final JsonFactory FACTORY = new JsonFactory();

  public ListedCluster {
    members = members.stream().sorted(Comparator.comparing(MemberRow::id)).toList();
  }

  /// {@return the cluster of an answer}
  ///
  /// @param hex the value of the header, empty if there is none
  /// @throws IOException if either part is anything else
  public static ListedCluster of(String hex, byte[] body, String url) throws IOException {
    try {
      return new ListedCluster(new ClusterId(Long.parseUnsignedLong(hex, 16)), read(body, url));
    } catch (NumberFormatException none) {
      throw new IOException(
          "members that %s lists: expected a cluster id in hex, found \"%s\"".formatted(url, hex),
          none);
    }
  }

  /// {@return the members as a body has them}
  ///
  /// @throws IOException if the body is anything else
  public static List<MemberRow> read(byte[] body, String url) throws IOException {
    Origin where = new Origin("members that " + url + " lists", 0);
    List<MemberRow> members = new ArrayList<>();
    try (JsonParser parser = FACTORY.createParser(body)) {
      JsonToken first = parser.nextToken();
      if (first == JsonToken.VALUE_NULL) {
        return members;
      }
      if (first != JsonToken.START_ARRAY) {
        throw new IOException(where.name() + ": expected a JSON array, found " + first);
      }
      while (parser.nextToken() == JsonToken.START_OBJECT) {
        int from = Math.toIntExact(parser.currentTokenLocation().getByteOffset());
        parser.skipChildren();
        int end = Math.toIntExact(parser.currentLocation().getByteOffset());
        Bytes json = Bytes.of(Arrays.copyOfRange(body, from, end));
        members.add(MemberRow.decode(json.segment(), where));
      }
      if (parser.currentToken() != JsonToken.END_ARRAY) {
        throw new IOException(where.name() + ": expected a member, found " + parser.currentToken());
      }
      return members;
    } catch (CorruptException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  /// {@return the body that lists `members`, which are in order}
  public static String write(Collection<MemberRow> members) {
    return members.isEmpty()
        ? "null\n"
        : members.stream()
            .map(row -> row.value().toUtf8())
            .collect(Collectors.joining(",", "[", "]\n"));
  }
}
