package io.fireweed.recovery.node;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// Members that only a directory on this machine knows, whether its data is wanted or not.
///
/// A db may list members that are long gone, so only an answer with its cluster id counts.
record DiskMembers(Node node) {
  /// {@return that one of them shows a quorum}
  ///
  /// @param known members that are asked anyway
  Optional<String> findServing(LongPredicate clusters, List<Peer> known) throws IOException {
    List<String> asked = clientUrls(known);
    for (MemberDir place :
        Stream.concat(Stream.of(node.machine().place()), node.neighbours().stream()).toList()) {
      Optional<Long> cluster =
          node.directories().findIdentity(place).map(WalMetadata::clusterId).filter(clusters::test);
      List<String> urls =
          cluster.isEmpty() ? List.of() : clientUrls(node.directories().findVoters(place));
      Optional<String> found =
          asked.containsAll(urls) ? Optional.empty() : findAt(urls, cluster.orElseThrow(), place);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<String> findAt(List<String> urls, long cluster, MemberDir place)
      throws IOException {
    try (RollCall call = node.rollCall(urls, RollCall.Haste.QUICK)) {
      return call.findServing(id -> id == cluster)
          .map(
              voice ->
                  "cluster %s at %s, where %s lists a member"
                      .formatted(new ClusterId(cluster), voice.endpoint(), place.dataDir()));
    } catch (RefusedException login) {
      node.patience()
          .say(
              "warning: the members that %s lists were not asked: %s"
                  .formatted(place.dataDir(), login.getMessage()));
      return Optional.empty();
    }
  }

  private static List<String> clientUrls(List<Peer> members) {
    return members.stream().flatMap(member -> member.clientUrls().stream()).toList();
  }
}
