package io.fireweed.restore.point;

import io.fireweed.format.peers.NewCluster;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.directory.RevisionCeiling;
import java.util.Optional;
import java.util.Set;

/// The highest revision that this machine knows of its cluster. A file does not know of the
/// restores that were made after it was saved, so its usual bump may end below that revision.
///
/// The bump then grows by whole margins, until it ends at least half a margin beyond. Earlier bumps
/// of files were whole margins too, so machines that know slightly different revisions agree.
///
/// @param source what shows that revision, in words
/// @param waiting a running cluster with members that have never started
public record KnownRevision(long revision, String source, Optional<Waiting> waiting) {
  public static final KnownRevision NONE = new KnownRevision(0, "", Optional.empty());

  private static final long MARGIN = RevisionCeiling.MARGIN;

  /// A cluster that other machines may have restored from the same file.
  ///
  /// @param unstarted the ids of the members that have never started, which have no name yet
  /// @param ownName the name of this machine's member
  public record Waiting(long revision, Set<Long> unstarted, String ownName) {
    public Waiting {
      unstarted = Set.copyOf(unstarted);
    }

    /// {@return whether it waits for this machine's member of a new cluster}
    boolean awaitsOwnMemberOf(NewCluster built) {
      return built.members().stream()
          .anyMatch(one -> one.name().equals(ownName) && unstarted.contains(one.id().value()));
    }

    /// {@return the bump with which a file at some revision would have led to this cluster}
    Bump bumpFrom(long restored) {
      return new Bump.By(Math.max(1, (revision - restored + MARGIN / 2) / MARGIN) * MARGIN);
    }
  }

  /// {@return a larger bump, if the usual one is too small}
  ///
  /// @param restored the revision of the file
  public Optional<Bump.By> findLarger(Bump usual, long restored) {
    long by = usual.above(restored);
    // A bump below the margin rests on the logs of all voters, and needs no room for other writes.
    boolean isExact = by < MARGIN && revision + 1 < restored + by;
    long lack = revision + MARGIN / 2 - (restored + by);
    return revision <= restored || isExact || lack <= 0
        ? Optional.empty()
        : Optional.of(new Bump.By(by + Math.ceilDiv(lack, MARGIN) * MARGIN));
  }

  public String told() {
    return source + " shows revision " + revision;
  }
}
