package io.fireweed.agent.maintenance;

import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.Learner;
import io.fireweed.client.defrag.CarefulDefrag;
import io.fireweed.client.defrag.DbSizes;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// The state of a cluster, as its members reported it at one time.
///
/// @param members the members that have answered
/// @param unhealthy the names of the voters that have not answered a linearizable read
/// @param silentLearners the learners that have not reported the size of their db
record ClusterState(
    long clusterId,
    List<MemberState> members,
    List<String> unhealthy,
    List<Learner> silentLearners,
    Set<EtcdAlarm.Type> alarms,
    long revision,
    long compactRevision) {
  enum Role {
    FOLLOWER,
    LEADER,
    LEARNER
  }

  /// @param sizes the sizes of the db; the quota in it is etcd's default unless `isQuotaKnown`
  record MemberState(
      long id, String name, Role role, String version, DbSizes sizes, boolean isQuotaKnown) {
    boolean hasRoom() {
      return isQuotaKnown && sizes.usage() < CarefulDefrag.SAFE_SHARE;
    }

    boolean wouldHaveRoomIfDefragmented() {
      return isQuotaKnown && sizes.inUse() < CarefulDefrag.SAFE_SHARE * sizes.quota();
    }
  }

  /// {@return the voters in the order in which they are defragmented: by name, with the leader
  /// last}
  List<MemberState> voters() {
    return members.stream()
        .filter(member -> member.role() != Role.LEARNER)
        .sorted(
            Comparator.comparing(MemberState::role)
                .thenComparing(MemberState::name)
                .thenComparingLong(MemberState::id))
        .toList();
  }

  boolean isAlone() {
    return voters().size() == 1 && unhealthy.isEmpty();
  }

  boolean isFull() {
    return alarms.contains(EtcdAlarm.Type.NOSPACE);
  }

  boolean has(long member, Role role) {
    return members.stream().anyMatch(one -> one.id() == member && one.role() == role);
  }

  /// Unlike etcd's own health check, this accepts a NOSPACE alarm.
  void requireHealthy() {
    requireIntact();
    if (!unhealthy.isEmpty()) {
      throw new RefusedException(
          "not every voter is healthy: " + String.join(", ", unhealthy),
          Advice.of("check them: ").run("etcdctl endpoint status --cluster"));
    }
  }

  /// Refuses unless every member is known to have room, because a full member would raise NOSPACE
  /// again. Obstacles that only the operator can remove are reported first.
  ///
  /// @param hint what to do about a voter that is full
  void requireRoom(Advice hint) {
    if (!silentLearners.isEmpty()) {
      Learner learner = silentLearners.getFirst();
      throw new RefusedException(
          learner.title() + " does not report the size of its db, which may be full",
          learner.remedy());
    }
    for (MemberState member : members) {
      if (!member.isQuotaKnown()) {
        throw new RefusedException(
            "the quota of " + member.name() + " is unknown, and cluster.quota is not set",
            "set cluster.quota to etcd's --quota-backend-bytes, or to 2GiB if etcd runs without that flag");
      }
      if (member.role() == Role.LEARNER && !member.hasRoom()) {
        Learner learner = new Learner(member.id(), member.name());
        throw lackOfRoom(learner.title(), learner.remedy());
      }
    }
    for (MemberState member : members) {
      if (!member.hasRoom()) {
        throw lackOfRoom(member.name(), hint);
      }
    }
  }

  private static RefusedException lackOfRoom(String member, Advice hint) {
    return new RefusedException("the db of " + member + " is not below 90 % of its quota", hint);
  }

  void requireIntact() {
    if (alarms.contains(EtcdAlarm.Type.CORRUPT)) {
      throw new RefusedException(
          "etcd's alarm CORRUPT is raised",
          Advice.of("see the remedy: ").run("fireweed status -c FILE"));
    }
  }
}
