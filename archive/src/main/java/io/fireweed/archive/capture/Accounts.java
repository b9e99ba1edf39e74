package io.fireweed.archive.capture;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.AuthRoleGetRequest;
import io.fireweed.api.rpc.AuthRoleListRequest;
import io.fireweed.api.rpc.AuthStatusRequest;
import io.fireweed.api.rpc.AuthStatusResponse;
import io.fireweed.api.rpc.AuthUserGetRequest;
import io.fireweed.api.rpc.AuthUserListRequest;
import io.fireweed.api.rpc.AuthenticateRequest;
import io.fireweed.api.rpc.AuthenticateResponse;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.rows.Surroundings;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import java.util.Optional;

/// A short text that changes when users or roles do.
///
/// From 3.5 on that is the revision of AuthStatus. It goes through the log, where it would end a
/// member of 3.4: so unless every member is known to be newer, the lists are compared, which do not
/// show a changed password.
final class Accounts {
  private static final String BY_REVISION = "revision:";

  private Accounts() {}

  static String of(LiveCluster cluster, LiveMember member, Surroundings around, Keys keys) {
    if (around.members().stream()
        .allMatch(one -> hasAuthStatus(around.versions().getOrDefault(one.id().value(), "")))) {
      AuthStatusResponse status =
          member.ask(Rpc.AUTH_STATUS, AuthStatusRequest.getDefaultInstance());
      return BY_REVISION + status.getAuthRevision() + (status.getEnabled() ? ":on" : ":off");
    }
    ProtoWriter all = new ProtoWriter().varint(1, isOn(cluster.options(), member) ? 1 : 0);
    for (String user :
        member.ask(Rpc.USER_LIST, AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      all.utf8(2, user);
      member
          .ask(Rpc.USER_GET, AuthUserGetRequest.newBuilder().setName(user).build())
          .getRolesList()
          .forEach(role -> all.utf8(3, role));
    }
    for (String role :
        member.ask(Rpc.ROLE_LIST, AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      all.utf8(4, role);
      // Releases differ in what they say that root may do.
      if (!role.equals("root")) {
        member
            .ask(Rpc.ROLE_GET, AuthRoleGetRequest.newBuilder().setRole(role).build())
            .getPermList()
            .forEach(right -> all.bytes(5, Bytes.of(right.toByteArray())));
      }
    }
    return "lists:" + keys.digest("accounts", all.toBytes()).slice(0, 16).toHex();
  }

  /// {@return why the users and roles of a base may not be those of now}
  static Optional<String> findChange(String then, String now) {
    if (then.equals(now)) {
      return Optional.empty();
    }
    return Optional.of(
        then.startsWith(BY_REVISION) == now.startsWith(BY_REVISION)
            ? "users or roles changed"
            : "members changed, so that users and roles cannot be compared");
  }

  /// {@return whether a change that was taken back leaves no trace in it}
  static boolean isOfLists(String accounts) {
    return !accounts.startsWith(BY_REVISION);
  }

  private static boolean hasAuthStatus(String version) {
    return !version.isEmpty() && !version.matches("3\\.[0-4]\\..*");
  }

  /// Only a login tells whether authentication is on: a certificate gets in either way.
  private static boolean isOn(ClientOptions options, LiveMember member) {
    if (member.client().holdsToken()) {
      return true;
    }
    if (options.login().isPresent() || options.tls().identity().isEmpty()) {
      return false;
    }
    try {
      AuthenticateResponse _ =
          member
              .client()
              .askOnce(
                  member.endpoint(),
                  Rpc.AUTHENTICATE,
                  AuthenticateRequest.getDefaultInstance(),
                  LiveMember.CALL_LIMIT);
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
