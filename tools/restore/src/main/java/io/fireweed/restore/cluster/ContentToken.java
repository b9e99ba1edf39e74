package io.fireweed.restore.cluster;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The cluster token that a restored cluster gets when nobody gives one.
///
/// Etcd makes the ids of members and cluster from peer URLs and token. With etcd's default token a
/// restored cluster has the ids of the lost one, and a forgotten machine that starts its old
/// directory is let in, perhaps to lead, with a log that ends elsewhere. So the token is made from
/// what was restored:
///
/// ```
/// fireweed-<first 16 hex digits of SHA-256(text)>
/// text = "revision <R>\nhashkv <H>\nround <n>\n", "bump <B>\n" if there is a bump,
///        then each peer URL and "\n", sorted
/// ```
///
/// All of it is the same on every machine that restores the same state for the same members, from
/// whichever member's snapshot. Members with different bumps would diverge, so they get different
/// tokens. The round starts at 0. It is raised as long as a resulting member id occurs in the
/// snapshot, which happens if the snapshot's cluster was itself restored from the same state.
final class ContentToken {
  private static final String PREFIX = "fireweed-";
  private static final int DIGITS = 16;
  private static final int MAX_ROUNDS = 100;

  private ContentToken() {}

  /// {@return `cluster` with that token, and the ids that follow from it}
  static NewCluster name(NewCluster cluster, HashKv content, long bump, ReadTx snapshot) {
    Set<String> old = members(snapshot);
    NewCluster named = named(cluster, content, bump, 0);
    for (int round = 1; round < MAX_ROUNDS && sharesAnId(named, old); round++) {
      named = named(cluster, content, bump, round);
    }
    return named;
  }

  private static NewCluster named(NewCluster cluster, HashKv content, long bump, int round) {
    StringBuilder text = new StringBuilder();
    text.append("revision ").append(content.hashRevision()).append('\n');
    text.append("hashkv ").append(content.unsignedHash()).append('\n');
    text.append("round ").append(round).append('\n');
    if (bump > 0) {
      text.append("bump ").append(bump).append('\n');
    }
    cluster.members().stream()
        .map(NewMember::peerUrlTexts)
        .flatMap(List::stream)
        .sorted()
        .forEach(url -> text.append(url).append('\n'));
    byte[] digest = Sha256Trailer.digest().digest(text.toString().getBytes(StandardCharsets.UTF_8));
    return cluster.withToken(PREFIX + Bytes.of(digest).toHex().substring(0, DIGITS));
  }

  private static boolean sharesAnId(NewCluster cluster, Set<String> old) {
    return cluster.members().stream().anyMatch(member -> old.contains(member.id().toString()));
  }

  private static Set<String> members(ReadTx snapshot) {
    Set<String> ids = new HashSet<>();
    for (EtcdBucket name : List.of(EtcdBucket.MEMBERS, EtcdBucket.MEMBERS_REMOVED)) {
      Optional<Bucket> bucket = snapshot.findBucket(name.bytes());
      if (bucket.isPresent()) {
        Cursor rows = bucket.get().cursor();
        while (rows.next()) {
          ids.add(Bytes.of(rows.key()).toUtf8());
        }
      }
    }
    return ids;
  }
}
