package io.fireweed.recovery.fence;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.probe.PeerProbe.MemberRevision;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/// Decides whether the members of other clusters, which [OtherClusters] has found, speak against a
/// cluster. It asks nobody, and compares only revisions and ids.
///
/// | the other cluster | counts if |
/// |---|---|
/// | has a quorum beside a restored cluster | it has reached the restored revision |
/// | came before a restored cluster | a member has writes that the restore has missed |
/// | is in no backup or plan, and has no quorum | a member is further, and has taken a write |
public final class Rivals {
  public static final Advice FOR_THOSE_WRITES =
      Advice.of("for those writes, stop etcd on every machine, then on each: ")
          .runAnywhere("fireweed node recover")
          .and(". To go on without them, stop that member, and keep its data directory");
  private static final String STOP_OTHER =
      "if that one counts, stop this one and join that. If not, stop it, and keep its data directories. If it is gone, or for a rehearsal beside it, which loses what the other is given, add --accept-other-history";

  private Rivals() {}

  /// A cluster that has started empty is behind the restored point, and is ignored.
  ///
  /// @param quorums members of other clusters that have answered a linearizable read
  static Optional<Finding> findServing(List<MemberRevision> quorums, RestoreRecord restore) {
    return quorums.stream()
        .filter(one -> one.revision() >= restore.revision())
        .findFirst()
        .map(one ->
            secondCluster(
                "cluster %s still takes writes at %s, where the backups saw a member"
                    .formatted(new ClusterId(one.clusterId()), one.endpoint())));
  }

  /// A member can report its revision without a quorum.
  ///
  /// @param sources the ids of the clusters whose backups were restored
  /// @param earlier the other restores, whose clusters may have taken over before this one
  static Optional<Finding> findAhead(
      List<MemberRevision> members,
      RestoreRecord restore,
      List<Long> sources,
      List<RestoreRecord> earlier) {
    return members.stream()
        .filter(one -> restore.lacks(one.revision()))
        .filter(one ->
            sources.contains(one.clusterId())
                || startsOf(one, earlier).anyMatch(start -> start < one.revision()))
        .findFirst()
        .map(one ->
            withWrites(
                one,
                "at revision %d, although the restore has its writes only up to %d"
                    .formatted(one.revision(), restore.revision())));
  }

  /// Finds a cluster that has taken over, and has lost its quorum before its first backup.
  ///
  /// @param ahead members of other clusters, whose revision is higher than the checked cluster's
  /// @param isCovered tests for the clusters that other checks cover
  public static Optional<Finding> findLater(
      List<MemberRevision> ahead, LongPredicate isCovered, List<RestoreRecord> restores) {
    return ahead.stream()
        .filter(one -> one.revision() > startsOf(one, restores).min().orElse(1))
        .filter(one -> !isCovered.test(one.clusterId()))
        .findFirst()
        .map(one ->
            withWrites(
                one,
                "without a quorum and at the later revision %d; it may have writes that no backup has"
                    .formatted(one.revision())));
  }

  private static LongStream startsOf(MemberRevision member, List<RestoreRecord> restores) {
    return restores.stream()
        .filter(restore -> restore.clusterId() == member.clusterId())
        .mapToLong(RestoreRecord::startRevision);
  }

  private static Finding withWrites(MemberRevision member, String how) {
    return new Finding(
        Code.TWO_CLUSTERS,
        "cluster %s also runs at %s, %s"
            .formatted(new ClusterId(member.clusterId()), member.endpoint(), how),
        FOR_THOSE_WRITES);
  }

  /// @param evidence a whole sentence
  public static Finding secondCluster(String evidence) {
    return new Finding(Code.TWO_CLUSTERS, evidence, STOP_OTHER);
  }
}
