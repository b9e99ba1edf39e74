package io.fireweed.server.cluster;

import io.fireweed.api.rpc.InternalRaftRequest;
import io.fireweed.api.rpc.Request;
import io.fireweed.api.rpc.membership.Attributes;
import io.fireweed.api.rpc.membership.ClusterMemberAttrSetRequest;
import io.fireweed.api.rpc.membership.ClusterVersionSetRequest;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberId;
import java.util.List;
import java.util.Optional;

/// The form of entries about members and versions that every member can read. An entry in the other
/// one ends all members of a release that does not know it, and again at each start.
///
/// | form | read by |
/// |---|---|
/// | [#V2]: a request of the v2 API | 3.4, 3.5, 3.6 |
/// | [#V3]: fields 1300 to 1302 | 3.5, 3.6, 3.7 |
///
/// Ours read both. Nobody can write for 3.4 and 3.7 at once; etcd itself cannot have both in one
/// cluster.
///
/// A member that has never answered may be of 3.4, so a new cluster with a silent member gets its
/// first entries in the old form. A member of 3.7 can join only once the log is compacted past
/// them.
///
/// Source: entries of etcd 3.4.23, 3.5.30 and 3.7.1, given to one another.
public enum EntryForm {
  V2,
  V3;

  /// {@return the form to write now}
  ///
  /// Etcd's own releases stand beside their neighbours alone, so one that answers tells of those
  /// that do not. Where nobody does, the cluster's version decides: no older release can be in it.
  ///
  /// @param cluster the cluster's version, if this member knows one
  public static EntryForm of(VersionSurvey.Outcome others, Optional<EtcdVersion> cluster) {
    List<EtcdVersion> releases = others.ofGo();
    if (!releases.isEmpty()) {
      if (isBelow(releases.getFirst(), EtcdRelease.V3_5)) {
        return V2;
      }
      if (!isBelow(releases.getLast(), EtcdRelease.V3_7)) {
        return V3;
      }
    }
    Optional<EtcdVersion> decided =
        cluster.or(others::cluster).filter(version -> !ClusterVersionRule.isFirst(version));
    if (decided.isPresent()) {
      return isBelow(decided.get(), EtcdRelease.V3_5) ? V2 : V3;
    }
    if (others.isComplete()) {
      return V3;
    }
    // Who is silent may be of the release before or after one that answers. Where nobody does, it
    // is rather 3.4 than 3.7, which the log can be compacted for.
    return !releases.isEmpty() && !isBelow(releases.getLast(), EtcdRelease.V3_6) ? V3 : V2;
  }

  private static boolean isBelow(EtcdVersion version, EtcdRelease release) {
    return version.compareTo(release.version()) < 0;
  }

  /// {@return what a member says of itself, as a request}
  public InternalRaftRequest.Builder attributes(MemberId member, MemberAttributes attributes) {
    return switch (this) {
      case V2 -> v2("/0/members/" + member + "/attributes", attributes.encode().toUtf8());
      case V3 ->
          InternalRaftRequest.newBuilder()
              .setClusterMemberAttrSet(
                  ClusterMemberAttrSetRequest.newBuilder()
                      .setMemberID(member.value())
                      .setMemberAttributes(
                          Attributes.newBuilder()
                              .setName(attributes.name())
                              .addAllClientUrls(attributes.clientUrls())));
    };
  }

  /// {@return the cluster's new version, as a request}
  public InternalRaftRequest.Builder clusterVersion(EtcdVersion version) {
    return switch (this) {
      case V2 -> v2("/0/version", version.toString());
      case V3 ->
          InternalRaftRequest.newBuilder()
              .setClusterVersionSet(
                  ClusterVersionSetRequest.newBuilder().setVer(version.toString()));
    };
  }

  private static InternalRaftRequest.Builder v2(String path, String value) {
    return InternalRaftRequest.newBuilder()
        .setV2(Request.newBuilder().setMethod("PUT").setPath(path).setVal(value));
  }
}
