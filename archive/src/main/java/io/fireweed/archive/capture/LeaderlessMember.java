package io.fireweed.archive.capture;

import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.client.Endpoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.MemberId;
import java.util.List;
import java.util.Optional;

/// A member without a quorum. It serves no reads, but all that it has applied was committed: a
/// cluster with its id that lacks any of that was forced, or has started from old copies.
public record LeaderlessMember(Endpoint endpoint, StatusResponse status, Calls calls) {
  /// Calls to one member, which fail with a [Fault].
  public interface Calls {
    <Q, A> A ask(Rpc<Q, A> rpc, Q request);
  }

  /// {@return that it has writes which a serving member with its cluster id lacks}
  ///
  /// @param listed by the serving member. A listed one with other rows is damaged, and not apart.
  public Optional<String> findLackOf(Calls serving, List<Member> listed) {
    long revision = status.getHeader().getRevision();
    long id = status.getHeader().getMemberId();
    try {
      boolean lacks =
          serving.ask(Rpc.RANGE, AnsweringMember.SMALLEST_READ).getHeader().getRevision() < revision
              || (listed.stream().noneMatch(member -> member.getID() == id)
                  && status.getDbSize() <= HeadCheck.SMALL_DB_BYTES
                  && hashesDifferently(serving, revision));
      return Optional.of(
              "that member %s at %s has no quorum, and has writes up to revision %d that the serving members lack, as after --force-new-cluster"
                  .formatted(new MemberId(id), endpoint, revision))
          .filter(_ -> lacks);
    } catch (Fault silentOrCompacted) {
      return Optional.empty();
    }
  }

  private boolean hashesDifferently(Calls serving, long revision) {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    HashKVResponse there = serving.ask(Rpc.HASH_KV, request);
    HashKVResponse here = calls.ask(Rpc.HASH_KV, request);
    return here.getCompactRevision() == there.getCompactRevision()
        && here.getHash() != there.getHash();
  }
}
