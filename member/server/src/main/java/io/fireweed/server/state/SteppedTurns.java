package io.fireweed.server.state;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The committer's turns on the one thread that does everything else too, when it says so or waits:
/// the same calls and the same clock lead to the same writes.
final class SteppedTurns implements Turns {
  private final CommitQueue queue;
  private final Committer committer;
  private boolean ended;

  SteppedTurns(CommitQueue queue, Committer committer) {
    this.queue = queue;
    this.committer = committer;
  }

  /// Takes one turn if it is time. {@return nanoseconds until the next one, if nothing new comes}
  long step() {
    boolean _ = takeDue();
    return ended ? CommitQueue.NEVER : queue.idleNanos();
  }

  private boolean takeDue() {
    Optional<CommitWork> due = ended ? Optional.empty() : queue.poll();
    due.ifPresent(turn -> ended = !committer.take(turn));
    return due.isPresent();
  }

  @Override
  public void begin() {}

  @Override
  public <T> T await(CompletableFuture<T> answer) {
    while (!answer.isDone()) {
      if (ended || queue.idleNanos() == CommitQueue.NEVER) {
        throw new IllegalStateException("nobody else is there who could answer");
      }
      awaitRoom(); // What is due later is due now, for time stands still.
    }
    return answer.join();
  }

  @Override
  public void awaitRoom() {
    long _ = queue.hurry();
    boolean _ = takeDue();
  }

  @Override
  public void end() {
    queue.stop();
    while (takeDue()) {
      // The last turn ends it.
    }
  }
}
