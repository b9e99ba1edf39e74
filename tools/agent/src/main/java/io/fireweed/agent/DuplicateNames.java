package io.fireweed.agent;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.archive.object.Tips;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.ListText;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/// Finds names that lead to one cluster, as they do after a file was copied and not corrected.
///
/// Equal cluster ids prove nothing, because clusters on etcd's default URLs share them. Equal
/// digests are not enough either: two clusters have them if they are fresh, were restored from one
/// snapshot, or were filled by one script. So two names with equal ids are judged in this order:
///
/// | evidence | verdict |
/// |---|---|
/// | the saved digests of one revision differ | two clusters |
/// | they have an endpoint in common | one cluster |
/// | one has saved a revision that the other has not seen | none yet |
/// | entries that are added through each name in turn get rising raft indexes | one cluster |
/// | those indexes do not rise in turn | two clusters |
///
/// A verdict lasts until a name gets other endpoints or a new history, so entries are rarely added.
final class DuplicateNames {
  /// The logs of two clusters keep in step for so many turns only if other requests happen to fill
  /// every gap. To rule that out too, the next round must confirm the result.
  private static final int TURN_COUNT = 8;

  private Map<Pair, Verdict> verdicts = Map.of();
  private volatile Map<String, SortedSet<String>> duplicates = Map.of();

  /// What the backups under one name know of their cluster.
  ///
  /// @param seenRevision the newest revision that the cluster is known to have
  /// @param isWatched whether the cluster answers now
  record Named(
      String name,
      ClientOptions client,
      long clusterId,
      String history,
      long savedRevision,
      long seenRevision,
      Tips tips,
      boolean isWatched) {
    private Route route() {
      return new Route(name, client.endpoints(), history);
    }
  }

  /// The raft logs of the clusters.
  interface Logs {
    /// Adds an entry that changes nothing, and returns the index of the log's last committed entry.
    long advance(Named cluster);
  }

  private record Route(String name, List<Endpoint> endpoints, String history) {}

  private record Pair(Route first, Route second) {}

  private record Suspects(Named first, Named second) {
    Pair pair() {
      return new Pair(first.route(), second.route());
    }

    boolean has(Named one) {
      return first.name().equals(one.name()) || second.name().equals(one.name());
    }
  }

  private enum Verdict {
    TWO_CLUSTERS,
    UNCONFIRMED,
    ONE_CLUSTER
  }

  /// Makes one round. Only one thread may call this.
  ///
  /// @param all in the order of their names
  /// @param failures receives the name of each cluster whose log could not be advanced. The next
  ///   round tries again
  void compare(List<Named> all, Logs logs, BiConsumer<String, Fault> failures) {
    Map<Pair, Verdict> next = new HashMap<>();
    Set<Suspects> open = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      for (Named second : all.subList(i + 1, all.size())) {
        if (all.get(i).clusterId() == second.clusterId()) {
          judge(new Suspects(all.get(i), second), next, open);
        }
      }
    }
    compareLogs(all, open, next, logs, failures);
    verdicts = next;
    Map<String, SortedSet<String>> found = new HashMap<>();
    next.forEach((pair, verdict) -> {
      if (verdict == Verdict.ONE_CLUSTER) {
        List<String> both = List.of(pair.first().name(), pair.second().name());
        both.forEach(name -> found.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(both));
      }
    });
    duplicates = found;
  }

  /// Puts a verdict into `next` if it needs no call to the clusters, or the names into `open`.
  private void judge(Suspects both, Map<Pair, Verdict> next, Set<Suspects> open) {
    Named first = both.first();
    Named second = both.second();
    Verdict known = verdicts.getOrDefault(both.pair(), Verdict.UNCONFIRMED);
    if (known == Verdict.TWO_CLUSTERS || haveOtherDigests(first, second)) {
      next.put(both.pair(), Verdict.TWO_CLUSTERS);
    } else if (known == Verdict.ONE_CLUSTER
        || !Collections.disjoint(first.client().endpoints(), second.client().endpoints())) {
      next.put(both.pair(), Verdict.ONE_CLUSTER);
    } else if (first.isWatched()
        && second.isWatched()
        && first.savedRevision() <= second.seenRevision()
        && second.savedRevision() <= first.seenRevision()) {
      open.add(both);
    }
  }

  private static boolean haveOtherDigests(Named first, Named second) {
    long last = Math.min(first.savedRevision(), second.savedRevision());
    return LongStream.rangeClosed(last - Tips.MAX_COUNT, last)
        .anyMatch(revision -> first.tips().contradictAt(revision, second.tips()));
  }

  /// All names take their turns together, so a hundred fresh clusters get two entries each. With
  /// one log, `second's last index < first's index < second's index` holds in every turn.
  private void compareLogs(
      List<Named> all,
      Set<Suspects> open,
      Map<Pair, Verdict> next,
      Logs logs,
      BiConsumer<String, Fault> failures) {
    Map<String, Long> before = Map.of();
    for (int turn = 0; turn < TURN_COUNT; turn++) {
      Map<String, Long> now = new HashMap<>();
      for (Named one : all) {
        try {
          if (open.stream().anyMatch(both -> both.has(one))) {
            now.put(one.name(), logs.advance(one));
          }
        } catch (Fault failure) {
          failures.accept(one.name(), failure);
          open.removeIf(both -> both.has(one));
        }
      }
      for (Suspects both : List.copyOf(open)) {
        long first = now.getOrDefault(both.first().name(), 0L);
        if (before.getOrDefault(both.second().name(), 0L) >= first
            || first >= now.getOrDefault(both.second().name(), 0L)) {
          open.remove(both);
          next.put(both.pair(), Verdict.TWO_CLUSTERS);
        }
      }
      before = now;
    }
    for (Suspects both : open) {
      boolean isRepeated = verdicts.containsKey(both.pair());
      next.put(both.pair(), isRepeated ? Verdict.ONE_CLUSTER : Verdict.UNCONFIRMED);
    }
  }

  /// {@return the alarm of a name that shares its cluster} Every such name gets it, because only
  /// the operator knows which is right. Any thread may call this.
  List<AgentAlarm> alarms(String name) {
    SortedSet<String> names = duplicates.get(name);
    return names == null
        ? List.of()
        : List.of(
            new AgentAlarm(
                AgentAlarm.Kind.SETTINGS,
                "the names %s lead to one cluster, so a cluster that one of them should name may have no backup"
                    .formatted(ListText.ofFirst(names)),
                "correct the endpoints of the wrong name, or remove that name"));
  }
}
