package io.fireweed.client;

import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.PeerHash;
import io.fireweed.net.tls.TlsFiles;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// What a member tells its peers. That takes neither a quorum nor a login, and changes nothing.
///
/// @param endpoint a peer URL
/// @param tls of a client, which a member takes there if one authority has signed for both ports
public record PeerPort(Endpoint endpoint, TlsFiles tls) {
  /// Long enough for a second try after a lost packet.
  private static final Duration CONNECT_LIMIT = Duration.ofMillis(1500);

  private static final Duration LIST_LIMIT = Duration.ofSeconds(5);
  private static final Duration HASH_LIMIT = Duration.ofMinutes(1);
  private static final String HASH = "/members/hashkv";

  /// {@return the cluster as the member knows it; nothing if no connection is taken there}
  ///
  /// @throws IOException if one is taken, and no such answer comes
  public Optional<ListedCluster> findCluster() throws IOException {
    if (!takesConnections()) {
      return Optional.empty();
    }
    HttpResponse<byte[]> answer = new MemberHttp(endpoint, tls).get("/members", "", LIST_LIMIT);
    return Optional.of(
        ListedCluster.of(
            answer.headers().firstValue(ListedCluster.CLUSTER_ID).orElse(""),
            answer.body(),
            endpoint.toString()));
  }

  private boolean takesConnections() {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(endpoint.host(), endpoint.port()), (int) CONNECT_LIMIT.toMillis());
      return true;
    } catch (IOException nobody) {
      return false;
    }
  }

  /// {@return the member's revision, if that is higher than the given one}
  ///
  /// It comes only with a hash of all keys. A member that is not so far refuses at no cost.
  public Optional<Long> findRevisionBeyond(long revision) throws IOException {
    HttpResponse<byte[]> answer = hash(revision + 1);
    if (isRefused(answer, "future revision")) {
      return Optional.empty();
    }
    if (isRefused(answer, "has been compacted")) {
      answer = hash(0);
    }
    if (answer.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException(HASH + " answered with status " + answer.statusCode());
    }
    return Optional.of(PeerHash.read(answer.body(), endpoint.toString()).currentRevision())
        .filter(found -> found > revision);
  }

  private HttpResponse<byte[]> hash(long revision) throws IOException {
    return new MemberHttp(endpoint, tls).get(HASH, "{\"revision\":" + revision + "}", HASH_LIMIT);
  }

  private static boolean isRefused(HttpResponse<byte[]> answer, String words) {
    return answer.statusCode() == HttpURLConnection.HTTP_BAD_REQUEST
        && new String(answer.body(), StandardCharsets.UTF_8).contains(words);
  }
}
