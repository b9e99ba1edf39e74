package io.fireweed.restore.folder;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.time.LocalZone;
import io.fireweed.store.Locations;
import io.fireweed.store.ObjectStore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// What a listing shows of another tool's snapshots.
///
/// @param location the folder, as it can be typed again
/// @param series sorted by their folders
/// @param increments the files in which Gardener keeps later writes
/// @param ignoredCount the side files and unfinished files
public record SnapshotFolder(
    String location, List<Series> series, List<ListedFile> increments, long ignoredCount) {
  private static final int NAMES_MAX = 10;

  public SnapshotFolder {
    series = List.copyOf(series);
    increments = List.copyOf(increments);
  }

  /// {@return the snapshots in a listing, which may be none}
  public static SnapshotFolder of(String location, List<ObjectStore.Dated> listing, Instant now) {
    FileNames names = new FileNames(listing);
    ZoneRules zone = LocalZone.rules();
    Map<String, List<ListedFile>> byFolder = new TreeMap<>();
    List<ListedFile> increments = new ArrayList<>();
    long ignoredCount = 0;
    for (ObjectStore.Dated file : listing) {
      String name = file.entry().name();
      switch (names.role(name)) {
        case SNAPSHOT ->
            byFolder
                .computeIfAbsent(Series.folderOf(name), _ -> new ArrayList<>())
                .add(ListedFile.of(file, name, zone, now));
        case INCREMENT -> increments.add(ListedFile.of(file, name, zone, now));
        case OTHER -> ignoredCount++;
      }
    }
    List<Series> series = new ArrayList<>();
    byFolder.forEach(
        (folder, files) ->
            series.add(new Series(folder, files.stream().sorted(ListedFile.ORDER).toList())));
    return new SnapshotFolder(location, series, increments, ignoredCount);
  }

  /// {@return a folder of which only one file counts}
  public static SnapshotFolder ofOne(String location, ListedFile file) {
    return new SnapshotFolder(location, List.of(new Series("", List.of(file))), List.of(), 0);
  }

  /// {@return every snapshot, the oldest first}
  public List<ListedFile> files() {
    return series.stream().flatMap(one -> one.files().stream()).sorted(ListedFile.ORDER).toList();
  }

  /// {@return the location of a file, as it can be typed as a POINT}
  public String where(ListedFile file) {
    return Locations.below(location, file.name());
  }

  /// {@return the series from which no other has taken over}
  public List<Series> current() {
    return series.stream()
        .max(Comparator.comparing(Series::newest, ListedFile.ORDER))
        .map(this::withThoseBeside)
        .orElse(List.of());
  }

  private List<Series> withThoseBeside(Series own) {
    return series.stream().filter(one -> one.equals(own) || one.runsBeside(own)).toList();
  }

  /// The files that a moment may mean.
  ///
  /// @param files those of one series, the newest first; a later one stands in for a damaged one
  /// @param reason why the first is meant, such as `the newest of 3 snapshots`
  /// @param notes what an operator should know of the files that are left out
  public record Choice(Series series, List<ListedFile> files, String reason, List<String> notes) {
    public Choice {
      files = List.copyOf(files);
      notes = List.copyOf(notes);
    }
  }

  /// @throws RefusedException if series run side by side
  /// @throws NotFoundException if there is no snapshot
  public Choice newest() {
    return choose(Instant.MAX, "");
  }

  /// {@return the same for the snapshots that had been taken by a time}
  public Choice newestBy(Instant time) {
    return choose(time, " by " + time.truncatedTo(ChronoUnit.SECONDS));
  }

  private Choice choose(Instant time, String limit) {
    // Times are shown to the second, and what is shown must name the file.
    Predicate<ListedFile> isInTime =
        file -> !file.time().truncatedTo(ChronoUnit.SECONDS).isAfter(time);
    ListedFile newest =
        files().reversed().stream().filter(isInTime).findFirst().orElseThrow(() -> none(limit));
    String folder = Series.folderOf(newest.name());
    Series own = series.stream().filter(one -> one.folder().equals(folder)).findAny().orElseThrow();
    Series chosen = requireOne(own, isInTime);
    List<ListedFile> files = chosen.files().reversed().stream().filter(isInTime).toList();
    List<Series> others = series.stream().filter(one -> !one.equals(chosen)).toList();
    return new Choice(
        chosen,
        files,
        (files.size() == 1 ? "the only snapshot" : "the newest of " + files.size() + " snapshots")
            + limit,
        others.isEmpty()
            ? List.of()
            : List.of("the snapshots in other subfolders are ignored: " + names(others)));
  }

  /// The files directly in a location cannot be named without its subfolders. So they are meant,
  /// unless they are one stray file.
  private Series requireOne(Series own, Predicate<ListedFile> isInTime) {
    List<Series> rivals = withThoseBeside(own);
    Series first = rivals.getFirst();
    if (rivals.size() == 1
        || (first.folder().isEmpty()
            && (first.equals(own) || first.files().stream().filter(isInTime).count() > 1))) {
      return first;
    }
    throw new RefusedException(
        Code.SEVERAL_SERIES,
        "%s has %d series of snapshots side by side, which may be of different clusters: %s"
            .formatted(location, rivals.size(), names(rivals)),
        rivals.getLast().folder().contains("*")
            ? "name one file, or give each cluster a folder of its own"
            : "name one subfolder, such as "
                + ShellWord.of(Locations.below(location, rivals.getLast().shownFolder())));
  }

  private NotFoundException none(String limit) {
    return series.isEmpty()
        ? new NotFoundException(
            Code.BACKUPS_NOT_FOUND,
            location + ": there are no snapshots here",
            "check the location, and the job that takes the snapshots")
        : new NotFoundException(
            Code.POINT_UNAVAILABLE,
            "%s has no snapshot%s: the oldest is of %s"
                .formatted(location, limit, files().getFirst().describeTime()),
            Advice.of("list them with: ").run("fireweed points " + ShellWord.of(location)));
  }

  private static String names(List<Series> all) {
    return all.stream().limit(NAMES_MAX).map(Series::shownFolder).collect(Collectors.joining(", "))
        + (all.size() > NAMES_MAX ? ", ..." : "");
  }

  /// {@return a note, if Gardener has saved writes after a snapshot}
  public Optional<String> findLaterWrites(ListedFile file) {
    String folder = Series.folderOf(file.name());
    long count =
        increments.stream()
            .filter(one -> one.time().isAfter(file.time()))
            .filter(one -> Series.folderOf(one.name()).equals(folder))
            .count();
    return Optional.of(
            "later writes lie in %s named Incr-*, which only Gardener's own restore reads"
                .formatted(Humanize.count(count, "file")))
        .filter(_ -> count > 0);
  }
}
