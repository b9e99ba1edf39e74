package io.fireweed.server.state;

import java.util.concurrent.CompletableFuture;

/// Who takes the committer's turns: a thread of its own, or whoever drives the state.
interface Turns {
  void begin();

  /// Waits for what the committer was asked for. {@return the answer}
  ///
  /// @throws java.util.concurrent.CompletionException if it failed
  <T> T await(CompletableFuture<T> answer);

  /// Waits for the next commit, because too much waits for it.
  void awaitRoom();

  /// Returns when everything is committed and the db is closed, or neither is possible.
  void end();
}
