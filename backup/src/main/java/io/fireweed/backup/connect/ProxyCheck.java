package io.fireweed.backup.connect;

import io.fireweed.api.error.EtcdError;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.client.CallWords;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import java.util.List;

/// Tells a gRPC proxy from a member, in whose name it answers.
///
/// Nothing is saved through one. It lists itself in place of the members, takes its `--namespace`
/// off the keys of a watch, and answers reads of old revisions from a cache.
final class ProxyCheck {
  static final String HINT =
      "name the members' own client URLs as endpoints; on a member's machine they are shown by: etcdctl member list";

  private ProxyCheck() {}

  /// @param listed the members as it lists them
  static boolean isProxy(AnsweringMember answering, List<Member> listed) {
    return listed.isEmpty()
        || listed.stream().anyMatch(member -> member.getID() == 0)
        || rewordsErrors(answering);
  }

  /// A member refuses an empty key as an invalid argument. Go's proxy loses that code.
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
