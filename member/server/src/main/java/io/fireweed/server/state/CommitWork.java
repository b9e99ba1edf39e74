package io.fireweed.server.state;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// What the committer does next: a commit, and a step of a compaction.
///
/// @param flushes to be completed when everything applied so far is committed
/// @param last whether it is the end
record CommitWork(List<CompletableFuture<Long>> flushes, boolean last) {
  CommitWork {
    flushes = List.copyOf(flushes);
  }
}
