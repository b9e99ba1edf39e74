package io.fireweed.server.cluster;

import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.PeerHash;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.RefusedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks other members for the hashes of their keys.
///
/// @param limit for each member's answer
/// @param threads gives every task a thread of its own
record PeerHashes(Member member, PeerQuestions questions, Duration limit, Executor threads) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHashes.class);

  /// {@return all members, this one included}
  List<MemberRow> members() {
    return member.state().look(tables -> List.copyOf(tables.members().members()));
  }

  /// {@return the hash that a member has at a revision; nothing if it is silent or has none}
  CompletableFuture<Optional<PeerHash>> ask(MemberRow other, long revision) {
    return OwnThread.run(threads, () -> findHash(other, revision));
  }

  private Optional<PeerHash> findHash(MemberRow other, long revision) {
    for (String url : other.peerUrls()) {
      try {
        return Optional.of(questions.hash(url, new ClusterId(member.clusterId()), revision, limit));
      } catch (IOException | RefusedCall none) {
        LOG.atWarn()
            .addKeyValue("local-member-id", new MemberId(member.id()))
            .addKeyValue("revision", revision)
            .addKeyValue("remote-peer-id", other.id())
            .addKeyValue("remote-peer-endpoint", url)
            .addKeyValue("error", none.getMessage())
            .log("failed hash kv request");
      }
    }
    return Optional.empty();
  }
}
