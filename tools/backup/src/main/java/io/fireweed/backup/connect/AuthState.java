package io.fireweed.backup.connect;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthRoleGetRequest;
import io.fireweed.api.rpc.AuthRoleListRequest;
import io.fireweed.api.rpc.AuthStatusRequest;
import io.fireweed.api.rpc.AuthStatusResponse;
import io.fireweed.api.rpc.AuthUserGetRequest;
import io.fireweed.api.rpc.AuthUserListRequest;
import io.fireweed.api.rpc.AuthenticateRequest;
import io.fireweed.api.rpc.AuthenticateResponse;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.ClusterVersion;
import io.fireweed.client.MemberMetrics;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Describes a cluster's users and roles by a short text that changes when they do.
///
/// From 3.5 on, the text is the revision of AuthStatus. That request goes through the raft log, and
/// would crash a 3.4 member. So unless every member is known to be newer, the text is a digest of
/// the lists of users and roles. The lists do not show a changed password; a metric does, if the
/// member serves it.
public final class AuthState {
  private static final String BY_REVISION = "revision:";

  /// Up to this many users and roles, their details are read as well as their names. Each user and
  /// role costs a call that goes through the raft log.
  private static final int MAX_DETAILED = 16;

  /// Finds the head of the last backup under this cluster's name.
  public interface LastHead {
    Optional<Head> find() throws IOException;
  }

  private AuthState() {}

  /// {@return whether every member understands AuthStatus}
  ///
  /// A member that was just added, or is down, has not reported its release. But no member of 3.4
  /// can be in a cluster of version 3.5. A restored cluster has no version until all members have
  /// answered, and the backups from before the restore then decide.
  public static boolean mayAskStatus(
      LiveCluster cluster, AnsweringMember member, ClusterMetadata around, LastHead last)
      throws IOException {
    Collection<String> versions = around.versions().values();
    if (!versions.stream().allMatch(AuthState::hasAuthStatus)) {
      return false;
    }
    if (versions.size() == around.members().size()) {
      return true;
    }
    // A new cluster has the version 3.0 until its leader knows the releases of all members.
    Optional<ClusterVersion> decided =
        ClusterVersion.find(member.endpoint(), cluster.options().tls())
            .filter(version -> version.isAtLeast(3, 1));
    return decided.isPresent()
        ? decided.get().isAtLeast(3, 5)
        : last.find().flatMap(Head::findAuthRevision).isPresent();
  }

  public static String fromLists(LiveCluster cluster, AnsweringMember member, Keys keys) {
    return fromLists(isEnabled(cluster.options(), member), lists(member, Integer.MAX_VALUE), keys);
  }

  public static String fromStatus(AnsweringMember member) {
    AuthStatusResponse status = member.ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance());
    return BY_REVISION + status.getAuthRevision() + (status.getEnabled() ? ":on" : ":off");
  }

  /// {@return whether the saved digest matches the current lists of users and roles} A later `auth
  /// enable` is ignored, since etcd does not count it as a change.
  public static boolean canLeadTo(String saved, Bytes lists, boolean isOn, Keys keys) {
    return fromLists(false, lists, keys).equals(saved)
        || fromLists(isOn, lists, keys).equals(saved);
  }

  private static String fromLists(boolean isOn, Bytes lists, Keys keys) {
    return "lists:" + digest(new ProtoWriter().varint(1, isOn ? 1 : 0).toBytes().plus(lists), keys);
  }

  /// {@return whether a member of etcd 3.5 or later lacks changes of users or roles that a backup
  /// has seen}
  ///
  /// Every change raises the auth revision, except for `auth enable`, which is checked separately.
  public static boolean areLost(Head head, long savedRevision, AnsweringMember member, Keys keys) {
    String now = fromStatus(member);
    long revision = Head.findAuthRevision(now).orElseThrow();
    if (revision != savedRevision) {
      return revision < savedRevision;
    }
    if (head.hasSeenAuthentication() && now.endsWith(":off")) {
      return true;
    }
    Optional<String> savedRoster = head.findRoster();
    if (savedRoster.isEmpty() || !head.accountsSeen().equals(head.accounts())) {
      return false;
    }
    Optional<Bytes> lists = findLists(member, MAX_DETAILED);
    if (lists.isEmpty() || digest(lists.get(), keys).equals(savedRoster.get())) {
      return false;
    }
    // Different lists of users prove a loss only if nobody changed users while they were read.
    return fromStatus(member).equals(now);
  }

  /// {@return the current lists of users and roles, for comparison with the last full snapshot;
  /// empty if users may have changed while that snapshot was taken}
  public static Optional<Bytes> findListsFor(Head head, AnsweringMember member) {
    return head.findBaseWanted().isPresent()
        ? Optional.empty()
        : findLists(member, Integer.MAX_VALUE);
  }

  /// {@return the encoded lists of users and roles; empty if a user or role is deleted while the
  /// lists are read}
  private static Optional<Bytes> findLists(AnsweringMember member, int maxDetailed) {
    try {
      return Optional.of(lists(member, maxDetailed));
    } catch (MemberFailure failure) {
      if (CallWords.isAbout(failure.fault(), EtcdError.USER_NOT_FOUND)
          || CallWords.isAbout(failure.fault(), EtcdError.ROLE_NOT_FOUND)) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /// {@return the member's current auth revision; empty if the cluster may have members of etcd
  /// 3.4, which the request would crash}
  ///
  /// @param known an earlier description of the users, whose form shows whether the request is safe
  public static Optional<Long> findRevision(String known, AnsweringMember member) {
    return isFromLists(known)
        ? Optional.empty()
        : Optional.of(
            member.ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance()).getAuthRevision());
  }

  /// {@return the auth revision from the member's metrics, if the cluster may have members of etcd
  /// 3.4, which lacks AuthStatus}
  public static Optional<Long> findRevisionInMetrics(
      String accounts, LiveCluster cluster, AnsweringMember member) {
    return isFromLists(accounts)
        ? findRevisionInMetrics(cluster.options(), member)
        : Optional.empty();
  }

  /// {@return the auth revision from the member's metrics, which cost no entry in the raft log}
  public static Optional<Long> findRevisionInMetrics(
      ClientOptions options, AnsweringMember member) {
    return new MemberMetrics(member.endpoint(), options.tls())
        .find("etcd_debugging_auth_revision").stream().mapToObj(Math::round).findFirst();
  }

  /// {@return a digest of the lists of users and roles, for a cluster whose users are otherwise
  /// described only by the auth revision}
  ///
  /// A cluster that was started from an old copy can reach the same revision with other changes.
  public static Optional<String> findRoster(String accounts, AnsweringMember member, Keys keys) {
    return isFromLists(accounts)
        ? Optional.empty()
        : Optional.of(digest(lists(member, MAX_DETAILED), keys));
  }

  /// Reads and encodes the users with their roles, and the roles with their permissions.
  ///
  /// @param maxDetailed if there are more users and roles than this, only their names are read
  private static Bytes lists(AnsweringMember member, int maxDetailed) {
    ProtoWriter all = new ProtoWriter();
    List<String> users =
        member.ask(Rpc.USER_LIST, AuthUserListRequest.getDefaultInstance()).getUsersList();
    List<String> roles =
        member.ask(Rpc.ROLE_LIST, AuthRoleListRequest.getDefaultInstance()).getRolesList();
    boolean isDetailed = users.size() + roles.size() <= maxDetailed;
    for (String user : users) {
      all.utf8(2, user);
      if (isDetailed) {
        member
            .ask(Rpc.USER_GET, AuthUserGetRequest.newBuilder().setName(user).build())
            .getRolesList()
            .forEach(role -> all.utf8(3, role));
      }
    }
    for (String role : roles) {
      all.utf8(4, role);
      // The permissions of the role root are left out, because etcd releases report them
      // differently.
      if (isDetailed && !role.equals("root")) {
        member
            .ask(Rpc.ROLE_GET, AuthRoleGetRequest.newBuilder().setRole(role).build())
            .getPermList()
            .forEach(right -> all.bytes(5, Bytes.of(right.toByteArray())));
      }
    }
    return all.toBytes();
  }

  private static String digest(Bytes lists, Keys keys) {
    return keys.digest("accounts", lists).slice(0, 16).toHex();
  }

  /// {@return why the users and roles in the last full snapshot may differ from the current ones}
  public static Optional<String> findChange(String then, String now) {
    if (then.equals(now)) {
      return Optional.empty();
    }
    return Optional.of(
        then.startsWith(BY_REVISION) == now.startsWith(BY_REVISION)
            ? "users or roles changed"
            : "members changed, so that users and roles cannot be compared");
  }

  /// {@return whether a description of the users is a digest of their lists, as opposed to an auth
  /// revision} A digest does not show a change that was undone.
  public static boolean isFromLists(String accounts) {
    return !accounts.startsWith(BY_REVISION);
  }

  private static boolean hasAuthStatus(String version) {
    return !version.isEmpty() && !version.matches("3\\.[0-4]\\..*");
  }

  /// {@return whether authentication is enabled in the cluster} Only an attempt to log in reveals
  /// this, because a client certificate is accepted either way.
  public static boolean isEnabled(ClientOptions options, AnsweringMember member) {
    if (member.client().holdsToken()) {
      return true;
    }
    return options.login().isEmpty()
        && options.tls().identity().isPresent()
        && refusesEmptyLogin(member);
  }

  /// {@return whether a member checks logins} The attempt costs no entry in the raft log.
  public static boolean refusesEmptyLogin(AnsweringMember member) {
    try {
      AuthenticateResponse _ =
          member
              .client()
              .askOnce(
                  member.endpoint(),
                  Rpc.AUTHENTICATE,
                  AuthenticateRequest.getDefaultInstance(),
                  AnsweringMember.CALL_LIMIT);
      return true;
    } catch (Fault refusal) {
      if (CallWords.isAbout(refusal, EtcdError.AUTH_FAILED)) {
        return true;
      }
      if (CallWords.isAbout(refusal, EtcdError.AUTH_NOT_ENABLED)) {
        return false;
      }
      throw new MemberFailure(refusal);
    }
  }
}
