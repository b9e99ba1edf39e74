package io.fireweed.archive.health;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.object.Head;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The time up to the newest point in which every moment can be restored, except the outages around
/// restores.
///
/// It begins after the last hole, and after what has expired, is lost, archived or disputed. A
/// short listing shows all of that, except the damage inside its unlisted chains. So a backup run
/// lists those twice a day, and notes in its machine's head where the last break ends.
///
/// @param outages the oldest first
public record Reach(Instant since, Instant until, List<Outage> outages) {
  /// The time from the last backup of a cluster to the first backup of the cluster that was
  /// restored from it. The backups do not tell what was written then.
  public record Outage(Instant from, Instant until) {}

  public Reach {
    outages = List.copyOf(outages);
  }

  /// {@return the reach of the only current generation; nothing if its newest backups are damaged}
  ///
  /// @param overview made from the same catalog
  public static Optional<Reach> find(Catalog catalog, Overview overview) {
    if (overview.generations().size() != 1 || overview.newest().isEmpty()) {
      return Optional.empty();
    }
    Overview.Newest newest = overview.newest().get();
    return LastWindow.find(overview.generations().getFirst().folders())
        .filter(last -> last.isToEnd() && last.window().revisions().last() >= newest.revision())
        .map(last -> of(last.withOrigins(catalog), newest.time()));
  }

  /// @param windows the oldest first
  private static Reach of(List<LastWindow> windows, Instant until) {
    Instant since =
        notedEndsOfBreaks(windows.stream().flatMap(one -> one.folders().stream()).toList())
            .reduce(
                windows.getFirst().window().from(),
                (one, other) -> one.isAfter(other) ? one : other);
    List<Outage> outages = new ArrayList<>();
    for (int i = 1; i < windows.size(); i++) {
      outages.add(windows.get(i).outageAfter(windows.get(i - 1)));
    }
    return new Reach(
        since, until, outages.stream().filter(one -> one.until().isAfter(since)).toList());
  }

  private static Stream<Instant> notedEndsOfBreaks(List<Folder> folders) {
    return folders.stream().allMatch(folder -> folder.unlisted().isEmpty())
        ? Stream.empty()
        : folders.stream().flatMap(folder -> folder.head().flatMap(Head::findIntactSince).stream());
  }

  /// {@return the time of the first backup after the last break between two windows} The break may
  /// lie in a cluster from which the given one was restored.
  ///
  /// The unlisted chains of the catalog are listed too, part by part. Such a chain counts as whole
  /// while another part is listed, so each part shows its own breaks and invents none.
  ///
  /// @param history one of the cluster's histories
  /// @param partCount about how many bases and segments are listed at a time
  public static Optional<Instant> findEndOfLastBreak(
      Catalog catalog, String history, long partCount) throws IOException {
    List<Instant> ends = new ArrayList<>();
    findEndOfListedBreak(catalog, history).ifPresent(ends::add);
    for (Span part : catalog.unlistedParts(partCount)) {
      findEndOfListedBreak(catalog.listedIn(part), history).ifPresent(ends::add);
    }
    return ends.stream().max(Comparator.naturalOrder());
  }

  private static Optional<Instant> findEndOfListedBreak(Catalog catalog, String history) {
    return catalog.folders().stream()
        .filter(folder -> folder.history().equals(history))
        .findFirst()
        .flatMap(own -> LastWindow.find(catalog.kin(own)))
        .map(last -> last.withOrigins(catalog).getFirst())
        .filter(LastWindow::followsBreak)
        .map(oldest -> oldest.window().from());
  }

  /// {@return this reach up to a newer point}
  public Reach endingAt(Instant time) {
    return new Reach(since, time, outages);
  }

  /// {@return how long it is without its outages; zero if clocks disagree}
  public Duration length() {
    Duration length = Duration.between(since, until);
    for (Outage outage : outages) {
      length = length.minus(Duration.between(outage.from(), outage.until()));
    }
    return length.isNegative() ? Duration.ZERO : length;
  }
}
