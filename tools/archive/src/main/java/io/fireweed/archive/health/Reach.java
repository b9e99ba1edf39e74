package io.fireweed.archive.health;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The time up to the newest point in which every moment can be restored.
///
/// It begins after the last hole, after what has expired, is lost, archived or disputed, and with
/// the first backup of a restored cluster. A short listing shows all of that, except the damage
/// inside its unlisted chains. Retention lists everything after each base, and notes in its
/// machine's head where the last break ends.
public record Reach(Instant since, Instant until) {
  /// {@return the reach of the only current generation; nothing if its newest backups are damaged}
  public static Optional<Reach> find(Overview overview) {
    if (overview.generations().size() != 1 || overview.newest().isEmpty()) {
      return Optional.empty();
    }
    List<Folder> folders = overview.generations().getFirst().folders();
    Overview.Newest newest = overview.newest().get();
    long saved =
        folders.stream().mapToLong(Folder::savedRevision).reduce(newest.revision(), Math::max);
    return windowsOf(folders).breaks().reversed().stream()
        .findFirst()
        .map(TimeWindows.Break::after)
        .filter(window -> window.revisions().last() >= saved)
        .flatMap(
            window ->
                Stream.concat(Stream.of(window.from()), notedEndsOfBreaks(folders))
                    .max(Instant::compareTo))
        .map(since -> new Reach(since, newest.time()));
  }

  private static Stream<Instant> notedEndsOfBreaks(List<Folder> folders) {
    return folders.stream().allMatch(folder -> folder.unlisted().isEmpty())
        ? Stream.empty()
        : folders.stream().flatMap(folder -> folder.head().flatMap(Head::findIntactSince).stream());
  }

  /// {@return the time of the first backup after the last break between two windows}
  ///
  /// @param folders of one cluster, listed in full
  public static Optional<Instant> findEndOfLastBreak(List<Folder> folders) {
    return windowsOf(folders).breaks().reversed().stream()
        .filter(one -> one.before().isPresent())
        .findFirst()
        .map(one -> one.after().from());
  }

  private static TimeWindows windowsOf(List<Folder> folders) {
    return new TimeWindows(folders.stream().map(Reach::usable).toList());
  }

  private static Folder usable(Folder folder) {
    Set<ObjectName> disputed = folder.disputed();
    return folder.without(
        name ->
            !name.kind().isRecord()
                && (disputed.contains(name)
                    || folder.archived().contains(name)
                    || folder.objects().getOrDefault(name, 0L) < Folder.SMALLEST_OBJECT_BYTES));
  }

  /// {@return how long it is; zero if clocks disagree}
  public Duration length() {
    return since.isBefore(until) ? Duration.between(since, until) : Duration.ZERO;
  }
}
