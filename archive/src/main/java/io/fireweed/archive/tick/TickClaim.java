package io.fireweed.archive.tick;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.UnsupportedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Which agent of a cluster writes ticks. Only the number of requests depends on it: two at once
/// harm nothing, so no store needs to lock and no clocks need to agree.
///
/// The writer says in the store how far it has come. Another takes over when a revision that it has
/// seen itself stays beyond that. So an idle cluster costs no request. For one thread at a time.
public final class TickClaim {
  private static final String KIND = "claim";
  private static final Duration RENEWAL = Duration.ofSeconds(5);
  private static final Duration LOOK = Duration.ofSeconds(2);
  private static final Duration PATIENCE = Duration.ofSeconds(9);

  private final Repository repository;
  private final String path;
  private final String owner;
  private final LongSupplier nanoTime;
  private boolean isHeld;

  /// What the claim said when it was last read or written; 0 if it is of another cluster.
  private long claimed;

  private long askedNanos;

  /// A revision that the writer has to reach, and since when.
  private long awaited;

  private long awaitedNanos;

  /// @param owner the same in every run of a machine
  public TickClaim(Repository repository, String cluster, String owner, LongSupplier nanoTime) {
    this.repository = repository;
    this.path = cluster + "/turns/ticks";
    this.owner = owner;
    this.nanoTime = nanoTime;
    this.askedNanos = nanoTime.getAsLong() - RENEWAL.toNanos();
  }

  /// {@return whether this agent is to write the revisions that it has seen}
  ///
  /// @param revisionNow the cluster's by a linearizable read, if it answers
  public boolean isOurs(long clusterId, long seen, Supplier<Optional<Long>> revisionNow)
      throws IOException {
    if (isHeld || seen <= claimed || !hasPassed(LOOK, askedNanos)) {
      return isHeld;
    }
    askedNanos = nanoTime.getAsLong();
    // A claim beyond the cluster is of a clone, or from before a restore.
    Optional<Long> other =
        findOther(clusterId)
            .filter(
                revision ->
                    revision <= seen || revisionNow.get().filter(now -> now < revision).isEmpty());
    claimed = other.orElse(0L);
    if (awaited <= claimed) {
      awaited = seen;
      awaitedNanos = askedNanos;
    }
    isHeld = other.isEmpty() || (awaited > claimed && hasPassed(PATIENCE, awaitedNanos));
    if (isHeld) {
      askedNanos -= RENEWAL.toNanos();
    }
    return isHeld;
  }

  /// Tells the others how far the store is, or steps back for one that has taken over.
  public void renew(long clusterId, long stored) throws IOException {
    if (!isHeld || stored == claimed || !hasPassed(RENEWAL, askedNanos)) {
      return;
    }
    askedNanos = nanoTime.getAsLong();
    Optional<Long> other = findOther(clusterId).filter(revision -> revision > claimed);
    if (other.isPresent()) {
      isHeld = false;
      claimed = Math.min(other.get(), stored);
      awaited = 0;
      return;
    }
    repository
        .store()
        .put(
            path,
            Label.of(KIND)
                .with("owner", owner)
                .with("cluster-id", clusterId)
                .with("revision", stored)
                .encode(repository.keys()));
    claimed = stored;
  }

  /// Lets another take over at once.
  public void resign(long clusterId) throws IOException {
    if (isHeld && findOther(clusterId).isEmpty()) {
      repository.store().delete(path);
    }
    isHeld = false;
  }

  public boolean isHeld() {
    return isHeld;
  }

  /// {@return the newest revision that the writer of ticks has said to be stored}
  public long claimed() {
    return claimed;
  }

  /// {@return the revision in another agent's claim for this cluster}
  private Optional<Long> findOther(long clusterId) throws IOException {
    try {
      return repository
          .findLabel(path, KIND)
          .filter(
              claim ->
                  !claim.text("owner").equals(owner) && claim.number("cluster-id") == clusterId)
          .map(claim -> claim.number("revision"));
    } catch (CorruptException | UnsupportedException unread) {
      return Optional.empty();
    }
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
  }
}
