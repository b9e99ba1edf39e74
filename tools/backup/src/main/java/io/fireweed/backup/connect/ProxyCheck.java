package io.fireweed.backup.connect;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import java.util.List;

/// Distinguishes a gRPC proxy from the member in whose name the proxy answers.
///
/// Nothing is backed up through a proxy. A proxy lists itself in place of the members, strips its
/// `--namespace` from the keys of a watch, and answers reads of old revisions from a cache.
final class ProxyCheck {
  static final Advice HINT =
      Advice.of(
              "name the members' own client URLs as endpoints; on a member's machine they are shown by: ")
          .run("etcdctl member list");

  private ProxyCheck() {}

  /// {@return whether an endpoint is a gRPC proxy}
  ///
  /// @param listed the member list that the endpoint has returned
  static boolean isProxy(AnsweringMember answering, List<Member> listed) {
    return listed.isEmpty()
        || listed.stream().anyMatch(member -> member.getID() == 0)
        || rewordsErrors(answering);
  }

  /// Detects a proxy by sending a read with an empty key. A member refuses the read with the status
  /// "invalid argument", while etcd's gRPC proxy loses that status code.
  private static boolean rewordsErrors(AnsweringMember answering) {
    try {
      RangeResponse _ =
          answering
              .client()
              .askOnce(
                  answering.endpoint(),
                  Rpc.RANGE,
                  RangeRequest.newBuilder().setSerializable(true).setCountOnly(true).build(),
                  AnsweringMember.CALL_LIMIT);
      return false;
    } catch (Fault refusal) {
      return CallWords.isAbout(refusal, EtcdError.EMPTY_KEY)
          && !(refusal instanceof RefusedException);
    }
  }

  static RefusedException refusal(AnsweringMember proxy) {
    return new RefusedException(
        Code.WRONG_SETTING,
        "cannot back up from "
            + proxy.endpoint()
            + ": it is a gRPC proxy, which may hide members and the prefix of keys",
        HINT);
  }
}
