package io.fireweed.server.cluster;

import io.fireweed.api.error.EtcdError;
import io.fireweed.server.member.ClusterView;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.RefusedCall;
import java.time.Duration;

/// Waits until this member has applied what it knew to be committed when somebody asked it.
///
/// What a client was told by another member may lie between the two: a lease that it was granted,
/// or saw revoked.
final class AppliedIndex {
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final Duration STEP = Duration.ofMillis(2);

  private final Member member;
  private final Pauses pauses;

  AppliedIndex(Member member, Pauses pauses) {
    this.member = member;
    this.pauses = pauses;
  }

  /// {@return whether there is nothing to wait for}
  boolean isReached() {
    ClusterView view = member.cluster();
    return view.applied() >= view.committed();
  }

  /// Waits, at most a second.
  ///
  /// @throws RefusedCall if that was not enough
  void await() throws InterruptedException {
    long goal = member.cluster().committed();
    long began = pauses.nanoTime();
    while (member.cluster().applied() < goal) {
      if (pauses.nanoTime() - began >= LIMIT.toNanos()) {
        throw new RefusedCall(EtcdError.TIMEOUT_WAIT_APPLIED_INDEX);
      }
      pauses.pause(STEP);
    }
  }
}
