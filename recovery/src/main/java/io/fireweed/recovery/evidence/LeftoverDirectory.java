package io.fireweed.recovery.evidence;

import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds the writes in an old directory of this member that a later state lacks.
///
/// If a member was down for long, compactions leave nothing to compare. That is normal, unless the
/// later cluster may have been started with `--force-new-cluster`.
///
/// In that case, writes that cannot be shown to be present count as missing. That includes those of
/// a damaged directory, the uncommitted end of its log, and its users if they were changed since.
public record LeftoverDirectory(Node node, MemberDir place) {
  /// Why a later state may not have all the writes of the directory.
  public enum Difference {
    AHEAD,
    DIFFERS,

    USERS,
    USERS_CHANGED,
    /// Its log ends with writes that it had not noted as committed.
    LOGGED,
    COMPACTED,
    DAMAGED
  }

  /// {@return whether a cluster with these voters may come from `--force-new-cluster`} That removes
  /// all members but one, and their ids never come back.
  public static boolean mayBeForced(Directories directories, MemberDir place, List<Peer> others)
      throws IOException {
    List<Long> voters = others.stream().map(Peer::id).toList();
    List<Peer> known = directories.findVoters(place);
    return known.isEmpty()
        ? voters.size() == 1
            && directories
                .findIdentity(place)
                .filter(own -> voters.contains(own.nodeId()))
                .isEmpty()
        : mayBeForced(known, others);
  }

  /// {@return whether at most one of several voters is left, as after `--force-new-cluster`}
  public static boolean mayBeForced(List<Peer> before, List<Peer> after) {
    List<Long> ids = after.stream().map(Peer::id).toList();
    return Set.copyOf(Peer.names(before)).size() > 1
        && before.stream().filter(one -> ids.contains(one.id())).count() < 2;
  }

  /// @param tail whether uncommitted entries count, if the cluster may have been forced
  public Optional<Difference> findLack(
      DbOperations.Later later, boolean mayBeForced, UncommittedTail tail) throws IOException {
    Optional<Ancestry> all =
        mayBeForced && node.dbOperations().isWhole(place)
            ? later.of(place, tail)
            : Optional.empty();
    if (all.equals(Optional.of(Ancestry.CONTAINED))) {
      return Optional.empty();
    }
    Ancestry committed = later.of(place, UncommittedTail.DROP).orElse(Ancestry.UNSHOWN);
    if (committed == Ancestry.KEYS_GONE && !mayBeForced) {
      node.waiter()
          .warnSkipped(
              "some of the newest keys in %s are gone from the cluster, and no backup covers that time. That is normal if clients deleted them while this member was down; members that have started on old directories would look the same"
                  .formatted(place.dataDir()));
    }
    return switch (committed) {
      case AHEAD -> Optional.of(Difference.AHEAD);
      case DIFFERS -> Optional.of(Difference.DIFFERS);

      case HAS_OTHER_USERS -> Optional.of(Difference.USERS);
      case CONTAINED, USERS_UNSHOWN, UNSHOWN, KEYS_GONE ->
          Optional.of(all.map(LeftoverDirectory::doubtOf).orElse(Difference.DAMAGED))
              .filter(_ -> mayBeForced);
    };
  }

  /// @param all the result of the comparison that includes uncommitted entries
  private static Difference doubtOf(Ancestry all) {
    return all == Ancestry.UNSHOWN || all == Ancestry.KEYS_GONE
        ? Difference.COMPACTED
        : all == Ancestry.USERS_UNSHOWN ? Difference.USERS_CHANGED : Difference.LOGGED;
  }

  public String howToSalvage() {
    return howToSalvage(place);
  }

  static String howToSalvage(MemberDir place) {
    String word = ShellWord.of(place.dataDir());
    return place.dataDir().equals(place.memberDir())
        ? "move "
            + word
            + " into a new folder as member, and get its writes from that with fireweed salvage"
        : "get its writes with: fireweed salvage "
            + word
            + (place.equals(MemberDir.of(place.dataDir()))
                ? ""
                : " --wal-dir " + ShellWord.of(place.walDir()))
            + " --uncommitted keep --output FILE";
  }
}
