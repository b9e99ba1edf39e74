package io.fireweed.server.state;

import io.fireweed.host.Waiting;
import java.util.concurrent.CompletableFuture;

/// The committer's turns on a thread of their own, beside those who apply and read.
final class TurnThread implements Turns {
  private final CommitQueue queue;
  private final Committer committer;
  private final Thread thread;

  TurnThread(CommitQueue queue, Committer committer) {
    this.queue = queue;
    this.committer = committer;
    this.thread = Thread.ofPlatform().name("committer").daemon().unstarted(this::run);
  }

  private void run() {
    boolean goesOn;
    do {
      goesOn = committer.take(queue.next());
    } while (goesOn);
  }

  @Override
  public void begin() {
    thread.start();
  }

  @Override
  public <T> T await(CompletableFuture<T> answer) {
    return answer.join();
  }

  @Override
  public void awaitRoom() {
    queue.awaitCommitAfter(queue.hurry());
  }

  @Override
  public void end() {
    queue.stop();
    if (Waiting.wasInterruptedUntilEndOf(thread)) {
      Thread.currentThread().interrupt();
    }
  }
}
