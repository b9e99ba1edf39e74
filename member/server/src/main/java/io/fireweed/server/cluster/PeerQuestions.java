package io.fireweed.server.cluster;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.PeerHash;
import io.fireweed.server.peer.PeerClient;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.peer.PeerClient.Question;
import io.fireweed.server.state.RefusedCall;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Asks other members what needs no leader. Blocks the caller, never longer than it allows.
///
/// Every method throws an [IOException] if there is no answer in time or none that can be
/// understood; whoever asks then goes on to the next URL. As in etcd the status of an answer does
/// not count where its body does.
public final class PeerQuestions {
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;

  private final PeerClient client;

  public PeerQuestions(PeerClient client) {
    this.client = client;
  }

  /// {@return the cluster as the member at `url` lists it}
  ///
  /// @param url a peer URL, such as `https://10.0.0.1:2380`
  public ListedCluster cluster(String url, Duration limit) throws IOException {
    Answer answer = client.ask(Question.get(url, "/members"), limit);
    return ListedCluster.of(header(answer, ListedCluster.CLUSTER_ID), answer.body(), url);
  }

  /// {@return which release the member at `url` is of, and which its cluster}
  public PeerVersion version(String url, Duration limit) throws IOException {
    Answer answer = client.ask(Question.get(url, "/version"), limit);
    boolean ours = !header(answer, PeerVersion.OURS).isEmpty();
    return PeerVersion.read(
        answer.body(), url, ours ? PeerVersion.Maker.OURS : PeerVersion.Maker.GO);
  }

  /// {@return whether a downgrade of the cluster is under way}
  ///
  /// Members of 3.4 do not know the question, which counts as no.
  public boolean isDowngrading(String url, Duration limit) throws IOException {
    Answer answer = client.ask(Question.get(url, "/downgrade/enabled"), limit);
    String text = new String(answer.body(), StandardCharsets.UTF_8).strip();
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> {
        if (answer.status() == NOT_FOUND) {
          yield false;
        }
        throw new IOException(
            "downgrade at %s: expected true or false, found status %d and \"%s\""
                .formatted(url, answer.status(), text));
      }
    };
  }

  /// {@return the hash that the member at `url` makes of its keys}
  ///
  /// @param revision up to which the keys count, 0 for all that it has
  /// @throws RefusedCall if that revision is compacted there, or yet to come
  public PeerHash hash(String url, ClusterId cluster, long revision, Duration limit)
      throws IOException {
    String body = revision == 0 ? "{}" : "{\"revision\":" + revision + "}";
    Question question =
        new Question(
            "GET",
            url,
            ClusterRoutes.HASH,
            Map.of(ListedCluster.CLUSTER_ID, cluster.toString()),
            body.getBytes(StandardCharsets.US_ASCII));
    Answer answer = client.ask(question, limit);
    if (answer.status() == OK) {
      return PeerHash.read(answer.body(), url);
    }
    String text = new String(answer.body(), StandardCharsets.UTF_8).strip();
    for (EtcdError refusal : List.of(EtcdError.COMPACTED, EtcdError.FUTURE_REVISION)) {
      if (text.contains(ClusterRoutes.withoutPrefix(refusal))) {
        throw new RefusedCall(refusal);
      }
    }
    throw new IOException("hash at %s: status %d, %s".formatted(url, answer.status(), text));
  }

  static String header(Answer answer, String name) {
    return answer.headers().getOrDefault(name.toLowerCase(Locale.ROOT), "");
  }
}
