package io.fireweed.recovery.node;

import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.Member;
import io.fireweed.client.Endpoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.ClusterId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/// Members that have caught up, with one HashKV.
///
/// @param names of those that were compared
public record Agreement(ClusterId cluster, List<String> names, long revision, long hash) {
  static final String FOR_QUORUM = "for a quorum of the cluster to answer at cluster.endpoints";

  private static final Duration HASH_LIMIT = Duration.ofMinutes(3);
  private static final String REPLACE =
      "keep clients out; stop the member that differs. This replaces it there, and loses the writes that only it has, which fireweed salvage gets from its old directory: fireweed node join --directory ignore";

  public Agreement {
    names = List.copyOf(names);
  }

  /// What is waited for. It is asked anew at each look, since plans go on meanwhile.
  interface Demand {
    /// {@return the names that must be among the voters}
    Collection<String> names(List<Member> listed) throws IOException;
  }

  /// What a look has found.
  sealed interface Look {
    record Agreed(Agreement agreement) implements Look {}

    record Pending(String what) implements Look {}
  }

  /// Compares the demanded members, and every other that is in.
  ///
  /// @throws CorruptException if they differ
  static Look look(RollCall call, LongPredicate cluster, Demand demand) throws IOException {
    Optional<RollCall.Voice> serving = call.findServing(cluster);
    List<Member> listed = serving.map(RollCall.Voice::members).orElse(List.of());
    Optional<Long> revision = serving.flatMap(RollCall.Voice::findRevision);
    if (listed.isEmpty() || revision.isEmpty()) {
      return new Look.Pending(FOR_QUORUM);
    }
    Optional<String> split = call.findSplit(serving.orElseThrow().clusterId());
    if (split.isPresent()) {
      return awaitingOne(split.get());
    }
    SortedMap<String, RollCall.Voice> in = new TreeMap<>();
    for (Member member : listed) {
      // A linearizable read returns when the member has applied the leader's commit index.
      call.find(serving.orElseThrow().clusterId(), member.getID())
          .filter(voice -> !member.getIsLearner() && voice.findRevision().isPresent())
          .ifPresent(voice -> in.put(nameOf(member), voice));
    }
    List<String> missing =
        demand.names(listed).stream().filter(name -> !in.containsKey(name)).distinct().toList();
    if (!missing.isEmpty() || in.isEmpty()) {
      return new Look.Pending("for " + missing + " to vote, catch up and answer");
    }
    return compare(new ClusterId(serving.orElseThrow().clusterId()), in, revision.get());
  }

  /// As [#look], before clients come in that know these endpoints.
  static Look lookForClients(
      RollCall call, LongPredicate cluster, Demand demand, List<Endpoint> endpoints)
      throws IOException {
    Look look = look(call, cluster, demand);
    return look instanceof Look.Agreed(Agreement agreed)
        ? call.findOutsider(agreed.cluster().value(), endpoints)
            .<Look>map(found -> new Look.Pending("for one cluster; found " + found))
            .orElse(look)
        : look;
  }

  static String nameOf(Member member) {
    return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
  }

  private static Look compare(
      ClusterId cluster, SortedMap<String, RollCall.Voice> in, long revision) {
    requireOneRevision(in);
    SortedMap<String, Long> hashes = new TreeMap<>();
    Set<Long> compactions = new HashSet<>();
    in.forEach(
        (name, voice) ->
            findHash(voice, revision)
                .ifPresent(
                    answer -> {
                      hashes.put(name, Integer.toUnsignedLong(answer.getHash()));
                      compactions.add(answer.getCompactRevision());
                    }));
    if (hashes.size() < in.size() || compactions.size() > 1) {
      return new Look.Pending("for the members to give HashKV at one revision");
    }
    if (Set.copyOf(hashes.values()).size() > 1) {
      throw new CorruptException(
          "HashKV at revision " + revision + " expected equal, found " + hashes, REPLACE);
    }
    return new Look.Agreed(
        new Agreement(cluster, List.copyOf(in.keySet()), revision, hashes.firstEntry().getValue()));
  }

  /// A read gives every revision that any member has given before it. One that is ahead of the
  /// others may have their hash at their revision.
  private static void requireOneRevision(SortedMap<String, RollCall.Voice> in) {
    SortedMap<String, Long> first = revisionsOf(in);
    long highest = first.values().stream().max(Comparator.naturalOrder()).orElse(0L);
    if (first.values().stream().anyMatch(revision -> revision < highest)) {
      SortedMap<String, Long> again = revisionsOf(in);
      if (again.values().stream().anyMatch(revision -> revision < highest)) {
        throw new CorruptException(
            "the revisions of the members expected equal, found " + again, REPLACE);
      }
    }
  }

  private static SortedMap<String, Long> revisionsOf(SortedMap<String, RollCall.Voice> in) {
    SortedMap<String, Long> revisions = new TreeMap<>();
    in.forEach(
        (name, voice) -> voice.findRevision().ifPresent(found -> revisions.put(name, found)));
    return revisions;
  }

  /// At a compacted revision, as after a bump, releases agree only when asked for "the newest".
  private static Optional<HashKVResponse> findHash(RollCall.Voice voice, long revision) {
    LongFunction<Optional<HashKVResponse>> at =
        asked ->
            RollCall.tried(
                () ->
                    voice
                        .line()
                        .ask(
                            Rpc.HASH_KV,
                            HashKVRequest.newBuilder().setRevision(asked).build(),
                            HASH_LIMIT));
    BooleanSupplier stands = () -> voice.findRevision().equals(Optional.of(revision));
    return (stands.getAsBoolean()
            ? at.apply(0).filter(_ -> stands.getAsBoolean())
            : Optional.<HashKVResponse>empty())
        .or(() -> at.apply(revision));
  }

  private static Look awaitingOne(String split) {
    return new Look.Pending("for one cluster; found " + split + "; " + RollCall.AFTER_SPLIT);
  }
}
