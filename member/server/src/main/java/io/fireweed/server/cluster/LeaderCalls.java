package io.fireweed.server.cluster;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.RefusedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets an answer from whoever leads, for a client of this member.
///
/// All peer URLs of the leader are tried, then again, with a pause between the rounds, until the
/// time of a request is over. The leader may change meanwhile, also to this member.
///
/// | what | limit |
/// |---|---|
/// | all of it | the request timeout, 7 s with etcd's defaults |
/// | between two rounds | [#PAUSE] |
///
/// Source: etcd server/etcdserver/v3_server.go, 3.7.1.
public final class LeaderCalls {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderCalls.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Member member;
  private final Duration limit;
  private final Pauses pauses;

  /// A question to the leader. A [RefusedCall] that it throws is final.
  interface Question<T> {
    /// {@return the answer of this member, nothing if it does not lead after all}
    Optional<T> here() throws InterruptedException;

    /// {@return the answer of the member at a peer URL}
    ///
    /// @throws IOException if it gives none: it may lead no more, or be out of reach
    T at(String url, Duration left) throws IOException;
  }

  /// @param limit for one question, all attempts together
  public LeaderCalls(Member member, Duration limit, Pauses pauses) {
    this.member = member;
    this.limit = limit;
    this.pauses = pauses;
  }

  /// {@return the leader's answer} Blocks the caller.
  ///
  /// @throws RefusedCall if the answer is a refusal, or there is none in time
  <T> T ask(Question<T> question) throws InterruptedException {
    long deadline = pauses.nanoTime() + limit.toNanos();
    while (true) {
      Optional<T> answer = round(question, leader(deadline), deadline);
      if (answer.isPresent()) {
        return answer.get();
      }
      if (isOver(deadline)) {
        throw new RefusedCall(EtcdError.TIMEOUT);
      }
      pauses.pause(PAUSE);
    }
  }

  private <T> Optional<T> round(Question<T> question, MemberRow leader, long deadline)
      throws InterruptedException {
    if (leader.id().value() == member.id()) {
      return question.here();
    }
    for (String url : leader.peerUrls()) {
      Duration left = Duration.ofNanos(deadline - pauses.nanoTime());
      if (!left.isPositive()) {
        break;
      }
      try {
        return Optional.of(question.at(url, left));
      } catch (IOException noAnswer) {
        LOG.atDebug().addKeyValue("url", url).setCause(noAnswer).log("the leader did not answer");
      }
    }
    return Optional.empty();
  }

  /// Waits for an election, if one is needed.
  private MemberRow leader(long deadline) throws InterruptedException {
    while (true) {
      MemberId id = new MemberId(member.cluster().leader());
      Optional<MemberRow> known = member.state().look(tables -> tables.members().find(id));
      if (known.isPresent()) {
        return known.get();
      }
      if (isOver(deadline)) {
        throw new RefusedCall(EtcdError.NO_LEADER);
      }
      pauses.pause(PAUSE);
    }
  }

  private boolean isOver(long deadline) {
    return pauses.nanoTime() - deadline >= 0;
  }
}
