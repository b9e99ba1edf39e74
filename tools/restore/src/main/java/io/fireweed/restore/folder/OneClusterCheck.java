package io.fireweed.restore.folder;

import io.fireweed.restore.folder.SeenFile.Link;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides whether two snapshots are of one cluster, with the help of the files before them.
///
/// Snapshots that do not continue each other are of two clusters, unless a restore explains it.
/// After a restore the old history has ended, whereas two clusters take turns:
///
/// | an older file | verdict |
/// |---|---|
/// | leads to the later snapshot, but not to the earlier one | two clusters |
/// | leads to both | one cluster, which went back to that file or a later state |
/// | none leads to the later snapshot | one cluster only if its raft index shows a restore |
final class OneClusterCheck {
  /// How far back the file is looked for that a cluster has gone back to.
  private static final int OLDER_FILES_MAX = 10;

  /// If this many older files belong to one history, no other cluster has taken turns with it.
  private static final int TURNS = 3;

  /// Opens a file, unless it is of no use.
  @FunctionalInterface
  interface Reading {
    Optional<SeenFile> of(ListedFile file) throws IOException;
  }

  private final List<ListedFile> newestFirst;
  private final Reading reading;
  private final Map<ListedFile, Optional<SeenFile>> known = new HashMap<>();

  OneClusterCheck(SnapshotFolder folder, Reading reading) {
    this.newestFirst = folder.files().reversed();
    this.reading = reading;
  }

  boolean passes(SeenFile one, SeenFile other) throws IOException {
    return isEarlier(one, other) ? leadsTo(one, other) : leadsTo(other, one);
  }

  /// If the times do not decide, a snapshot of a restored cluster counts as later than a snapshot
  /// of a cluster that was never restored.
  private static boolean isEarlier(SeenFile one, SeenFile other) {
    boolean isOrderKnown =
        one.listed().isSurelyBefore(other.listed()) || other.listed().isSurelyBefore(one.listed());
    return (isOrderKnown || one.rows().isRestored() == other.rows().isRestored())
        ? ListedFile.ORDER.compare(one.listed(), other.listed()) < 0
        : other.rows().isRestored();
  }

  private boolean leadsTo(SeenFile earlier, SeenFile later) throws IOException {
    return switch (earlier.linkTo(later)) {
      case PROVEN -> true;
      case LIKELY -> !takeTurns(earlier, later);
      case UNKNOWN ->
          (earlier.sharesNameWith(later) || earlier.traits().sharesMemberWith(later.traits()))
              && !takeTurns(earlier, later);
      case BROKEN -> isRestore(earlier, later);
    };
  }

  /// A compaction may have removed the rows in which two clusters differ.
  private boolean takeTurns(SeenFile earlier, SeenFile later) throws IOException {
    return findBefore(earlier)
        .filter(older -> older.linkTo(earlier) == Link.BROKEN && older.linkTo(later).isShown())
        .filter(older -> !later.isRestoredUnlike(older))
        .isPresent();
  }

  private boolean isRestore(SeenFile earlier, SeenFile later) throws IOException {
    boolean isRestored = later.rows().isRestored();
    boolean sharesMember = earlier.traits().sharesMemberWith(later.traits());
    boolean sharesPast = earlier.sharesPastWith(later);
    if (!(earlier.listed().isSurelyBefore(later.listed()) || later.isRestoredUnlike(earlier))
        || !(isRestored || sharesMember || sharesPast)) {
      return false;
    }
    Optional<SeenFile> next = findBefore(earlier);
    for (int count = 1; next.isPresent(); count++) {
      SeenFile older = next.get();
      if (older.linkTo(later).isShown()) {
        return older.linkTo(earlier) != Link.BROKEN && !takeTurns(older, earlier);
      }
      sharesPast |= older.sharesPastWith(later) && older.linkTo(earlier) != Link.BROKEN;
      // The files after an accident may have nothing in common with what was restored.
      int limit = !isRestored ? OLDER_FILES_MAX : sharesPast ? TURNS : FileChooser.COMPARISONS_MAX;
      next = count < limit ? findBefore(older) : Optional.empty();
    }
    return isRestored && (sharesPast || (sharesMember && earlier.sharesNameWith(later)));
  }

  /// {@return the newest readable snapshot that is surely older than one}
  private Optional<SeenFile> findBefore(SeenFile later) throws IOException {
    for (ListedFile file :
        newestFirst.stream()
            .filter(file -> file.isSurelyBefore(later.listed()))
            .limit(OLDER_FILES_MAX)
            .toList()) {
      if (!known.containsKey(file)) {
        if (known.size() == FileChooser.COMPARISONS_MAX) {
          known.clear();
        }
        known.put(file, reading.of(file));
      }
      Optional<SeenFile> seen = known.getOrDefault(file, Optional.empty());
      if (seen.isPresent()) {
        return seen;
      }
    }
    return Optional.empty();
  }
}
