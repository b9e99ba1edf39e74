package io.fireweed.server.state;

import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.storage.backend.PinnedRows;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The hashes that compactions leave behind: of all keys up to a compaction, as they stood before
/// it, under the compact revision of that time. Members compare them.
///
/// A hash is computed beside everything else, on rows that are pinned meanwhile.
final class CompactionHashes {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionHashes.class);
  private static final int KEPT = 10;

  private final Executor background;

  /// Guarded by this; oldest first.
  private final Deque<HashKv> hashes = new ArrayDeque<>();

  /// How often everything was forgotten. Guarded by this.
  private long forgotten;

  /// @param background computes hashes, each for as long as it takes
  CompactionHashes(Executor background) {
    this.background = background;
  }

  /// Computes a hash in the background.
  ///
  /// @param rows closed when it is done
  void begin(PinnedRows rows, long target, long compactBefore) {
    long era = era();
    background.execute(() -> compute(rows, target, compactBefore, era));
  }

  private void compute(PinnedRows rows, long target, long compactBefore, long era) {
    try (rows) {
      keep(HashKv.computeAs(rows.committed(), target, compactBefore), era);
    } catch (RuntimeException refused) {
      LOG.atWarn()
          .addKeyValue("compact-revision", target)
          .setCause(refused)
          .log("failed to hash the keys of a compaction");
    }
  }

  private synchronized long era() {
    return forgotten;
  }

  private synchronized void keep(HashKv hash, long era) {
    if (era != forgotten) {
      return;
    }
    hashes.removeIf(old -> old.hashRevision() == hash.hashRevision());
    hashes.addLast(hash);
    if (hashes.size() > KEPT) {
      hashes.removeFirst();
    }
  }

  /// The rows are others now: what was computed says nothing of them.
  synchronized void forget() {
    hashes.clear();
    forgotten++;
  }

  synchronized Optional<HashKv> find(long revision) {
    return hashes.stream().filter(hash -> hash.hashRevision() == revision).findFirst();
  }

  /// {@return the hashes of the last compactions}
  synchronized List<HashKv> all() {
    return List.copyOf(hashes);
  }
}
