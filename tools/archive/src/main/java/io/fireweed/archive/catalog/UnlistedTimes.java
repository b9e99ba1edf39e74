package io.fireweed.archive.catalog;

import io.fireweed.archive.object.ObjectName;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the unlisted chains whose times may change what [Clocks] concludes.
///
/// A difference between two clocks counts until they are seen to agree again, however long ago it
/// showed. So the chains that two machines wrote side by side are needed, unless listed objects
/// show that their clocks agreed afterwards.
final class UnlistedTimes {
  private UnlistedTimes() {}

  /// {@return a test for the chains of a folder that may show how the clocks differ now}
  static Predicate<UnlistedChain> neededNow(Folder folder, List<Folder> all) {
    return neededToCompare(folder, all, Instant.MAX);
  }

  /// {@return a test for the chains of a folder that may change which revision a time means}
  ///
  /// The last backup before that time decides, and may be much older. The chains just before that
  /// backup show whether the machine's clock had been set back.
  static Predicate<UnlistedChain> neededAt(Instant time, Folder folder, List<Folder> all) {
    Moment lastBackup =
        new Moment.AtTime(
            folder.data().reversed().stream()
                .filter(name -> name.existedAt(time))
                .findFirst()
                .map(ObjectName::timeOrEpoch)
                .orElse(time));
    return neededToCompare(folder, all, time).or(chain -> !chain.endsBefore(lastBackup));
  }

  private static Predicate<UnlistedChain> neededToCompare(
      Folder folder, List<Folder> all, Instant time) {
    List<Folder> others =
        all.stream()
            .filter(other -> !other.path().equals(folder.path()))
            .filter(other -> !HistoryComparison.isToldApart(folder, other))
            .toList();
    List<Folder> uncompared =
        others.stream()
            .filter(other -> chainsBeside(folder, other).findAny().isPresent())
            .filter(other -> !haveAgreedSinceUnlisted(folder, other, time))
            .toList();
    return chain ->
        uncompared.stream().anyMatch(other -> isBeside(chain, other))
            || others.stream().anyMatch(other -> isSoonAfter(chain, other));
  }

  private static boolean haveAgreedSinceUnlisted(Folder one, Folder other, Instant time) {
    long lastUnlisted =
        Stream.concat(chainsBeside(one, other), chainsBeside(other, one))
            .mapToLong(chain -> chain.next().to())
            .max()
            .orElse(0);
    return Clocks.haveAgreed(one, other, lastUnlisted, time);
  }

  private static Stream<UnlistedChain> chainsBeside(Folder folder, Folder other) {
    return folder.unlisted().stream().filter(chain -> isBeside(chain, other));
  }

  /// {@return whether a chain may have been written while another folder was in use}
  private static boolean isBeside(UnlistedChain chain, Folder other) {
    boolean isBefore =
        other
            .record()
            .filter(start -> chain.next().to() < start.revision())
            .filter(start -> chain.endsBefore(new Moment.AtTime(start.time())))
            .isPresent();
    return !isBefore && !isAfter(chain, other);
  }

  private static boolean isAfter(UnlistedChain chain, Folder other) {
    return chain.base().to() > other.lastRevision() && chain.base().isAfter(other.reached());
  }

  /// If a clock was set back in such a chain, its segments claim times at which the other folder
  /// was still in use.
  private static boolean isSoonAfter(UnlistedChain chain, Folder other) {
    return isAfter(chain, other)
        && !chain.base().isAfter(other.reached().plus(UnlistedChain.CLOCK_MARGIN));
  }
}
