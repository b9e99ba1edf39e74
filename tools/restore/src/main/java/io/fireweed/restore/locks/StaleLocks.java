package io.fireweed.restore.locks;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.wire.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The locks of a point that have since been deleted or moved to another lease, and the keys with a
/// long lease that another lease has since held.
///
/// @param failure why the point could not be compared in full
public record StaleLocks(List<Lock> locks, Optional<String> failure) {
  public static final StaleLocks NONE = new StaleLocks(List.of(), Optional.empty());
  private static final int MAX_NAMED_KEYS = 20;

  /// The more dangerous comes first.
  public enum Fate {
    /// The key had a long lease, and another lease has held it since. It may be a lock or data.
    DISPUTED("moved"),
    /// The key has another lease now, or another value and no lease.
    MOVED("moved"),
    DELETED("deleted"),
    /// The key was deleted in a gap of the backups, so it may be one of the [JointDeletions].
    VANISHED("vanished");

    private final String word;

    Fate(String word) {
      this.word = word;
    }

    private boolean hasNewHolder() {
      return this == DISPUTED || this == MOVED;
    }
  }

  /// @param position how many keys with a lease come before it in the point, in the order of keys
  /// @param row the revision of its last put in the point
  public record Lock(Bytes key, int position, Revision row, Fate fate) {}

  public StaleLocks {
    locks = List.copyOf(locks);
  }

  /// {@return the keys that either comparison has found, each with its more dangerous fate}
  StaleLocks and(StaleLocks other) {
    SortedMap<Integer, Lock> byPosition = new TreeMap<>();
    Stream.concat(locks.stream(), other.locks.stream())
        .sorted(Comparator.comparing(Lock::fate))
        .forEachOrdered(lock -> byPosition.putIfAbsent(lock.position(), lock));
    return new StaleLocks(List.copyOf(byPosition.values()), failure.or(other::failure));
  }

  /// {@return those that still count, once the keys to leave out are fixed} Leases expire while the
  /// operator keeps clients out, so only a new holder counts.
  public StaleLocks beyond(DroppedLocks dropped) {
    return new StaleLocks(
        locks.stream().filter(lock -> lock.fate().hasNewHolder() && !dropped.has(lock)).toList(),
        failure);
  }

  /// Refuses if a key may be a lock or data, and the policy does not say which.
  public void requireChoice(LockPolicy policy) {
    List<Lock> disputed = locks.stream().filter(lock -> lock.fate() == Fate.DISPUTED).toList();
    if (policy == LockPolicy.DROP_OR_ASK && !disputed.isEmpty()) {
      throw new Finding(
              Code.STALE_LOCKS,
              "cannot go back yet: another lease has since held %s whose lease had 10 minutes or more, and such a key may be a lock or data: %s"
                  .formatted(Humanize.count(disputed.size(), "key"), named(disputed)),
              "to leave out such keys, as locks and leader keys need, run the command again with --drop-stale-locks=true\nhint: to bring back every key with a lease, old locks too, run it again with --drop-stale-locks=false")
          .refusal();
    }
  }

  public boolean hasVanished() {
    return locks.stream().anyMatch(lock -> lock.fate() == Fate.VANISHED);
  }

  /// {@return the rows of the bucket `key` that a restore leaves out under a policy}
  public Set<Revision> droppedRows(LockPolicy policy) {
    return switch (policy) {
      case KEEP -> Set.of();
      case DROP, DROP_OR_ASK ->
          locks.stream().map(Lock::row).collect(Collectors.toUnmodifiableSet());
    };
  }

  /// {@return what to tell an operator whose restore keeps them}
  ///
  /// @param remedy how to leave them out
  public Optional<Finding> findWarning(Advice remedy) {
    if (locks.isEmpty() && failure.isPresent()) {
      return Optional.of(
          new Finding(
              Code.CHECK_SKIPPED,
              "old locks may come back, because the keys with a lease were not compared with all later backups: "
                  + failure.get(),
              ""));
    }
    return locks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Code.STALE_LOCKS,
                "this point brings back "
                    + described()
                    + ". A client that held such a lock or leadership then will act as if it still did",
                remedy));
  }

  /// {@return what to tell an operator whose restore leaves them out, if there is anything}
  public Optional<String> findToldAsDropped() {
    if (locks.isEmpty()) {
      return failure.map(why -> "no key is left out, but old locks may come back, because " + why);
    }
    return Optional.of(
        "leaving out "
            + described()
            + "; --drop-stale-locks=false keeps "
            + (locks.size() == 1 ? "it" : "them")
            + failure.map(why -> "; other old locks may come back, because " + why).orElse(""));
  }

  private String described() {
    return "%s that had a lease then and %s since been deleted or moved to another lease: %s"
        .formatted(
            Humanize.count(locks.size(), "key"), locks.size() == 1 ? "has" : "have", named(locks));
  }

  private static String named(List<Lock> locks) {
    return locks.stream()
            .sorted(Comparator.comparing(Lock::fate))
            .limit(MAX_NAMED_KEYS)
            .map(lock -> lock.key() + " (" + lock.fate().word + ")")
            .collect(Collectors.joining(", "))
        + (locks.size() > MAX_NAMED_KEYS
            ? " and " + (locks.size() - MAX_NAMED_KEYS) + " more"
            : "");
  }
}
