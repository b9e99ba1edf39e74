package io.fireweed.undo.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.host.Progress;
import io.fireweed.kubernetes.key.ObjectFilter;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// What [Changes] finds in a repository, from a moment to its end.
///
/// @param isDamaged whether revisions are missing or in doubt
record Listing(List<Change> changes, boolean isDamaged) {
  static final ChangeFilter ALL =
      new ChangeFilter(
          List.of(),
          ObjectFilter.ALL,
          ChangeFilter.Events.PUTS_AND_DELETIONS,
          ChangeFilter.Noise.HIDDEN);

  private static final CommandWords WORDS = new CommandWords("", List.of(), List.of());

  static ChangeFilter deletionsOf(ObjectFilter objects) {
    return new ChangeFilter(
        List.of(), objects, ChangeFilter.Events.DELETIONS, ChangeFilter.Noise.HIDDEN);
  }

  static Listing of(Path root, Period.Start since, ChangeFilter filter) throws IOException {
    return read(root, since, open -> of(open, filter));
  }

  /// {@return the writes of one act}
  static List<Write> writesOf(Path root, long name, ChangeFilter filter) throws IOException {
    return read(
        root,
        after(name - 1),
        open -> {
          List<Write> writes = new ArrayList<>();
          try (ActWrites found = ActWrites.ofChange(open, filter, name, UnsavedRows.NONE)) {
            found.forEach(writes::add);
          }
          return writes;
        });
  }

  /// {@return why the backups may lack writes of one act: `gap`, `unsaved`, `cut`, or nothing}
  static String lackOf(Path root, long name, UnsavedRows unsaved) throws IOException {
    return read(
        root,
        after(name - 1),
        open -> {
          try (ActWrites found = ActWrites.ofChange(open, ALL, name, unsaved)) {
            return found.findLack().isPresent()
                ? "gap"
                : found.goesOnUnsaved() ? "unsaved" : found.findScript().map(_ -> "cut").orElse("");
          }
        });
  }

  private interface Reader<T> {
    T read(OpenTimeline open) throws IOException;
  }

  private static <T> T read(Path root, Period.Start since, Reader<T> reader) throws IOException {
    Period period = new Period(since, new Moment.Latest(), Optional.empty());
    Repository repository = new Repository(Stores.open(root.toString(), Map.of()), Keys.NONE);
    try (OpenRepository open = new OpenRepository(repository, Optional.empty());
        Scratch scratch = new Scratch(root.getParent());
        Timeline timeline =
            Timeline.open(open.recentCatalogOfOne(), period, scratch, Progress.NONE)) {
      return reader.read(new OpenTimeline(open, scratch, timeline, _ -> {}));
    }
  }

  private static Listing of(OpenTimeline open, ChangeFilter filter) throws IOException {
    Timeline timeline = open.timeline();
    try (Changes found = Changes.find(open, filter)) {
      List<Change> changes = new ArrayList<>();
      found.forEach(changes::add);
      return new Listing(
          changes, !timeline.losses().isEmpty() || found.gaps().stream().anyMatch(Gap::isLoss));
    }
  }

  static Period.Start after(long revision) {
    return new Period.Start.After(new Moment.AtRevision(revision));
  }

  static ChangeFilter actsOf(ObjectFilter objects) {
    return new ChangeFilter(
        List.of(), objects, ChangeFilter.Events.ACTS, ChangeFilter.Noise.HIDDEN);
  }

  /// {@return the changes, which must be whole and all acts}
  List<Act> acts() {
    assertThat(isDamaged).as("damage in %s", changes).isFalse();
    return changes.stream().map(Act.class::cast).toList();
  }

  /// {@return the changes, which must be whole and all deletions}
  List<Deletion> deletions() {
    assertThat(isDamaged).as("damage in %s", changes).isFalse();
    return changes.stream().map(Deletion.class::cast).toList();
  }

  /// {@return its kind, its key, how many keys went, and the revision before}
  static String summary(Deletion deletion) {
    return "%s %s %d %d"
        .formatted(
            deletion.kind().name().toLowerCase(Locale.ROOT),
            deletion.key().toUtf8(),
            deletion.keyCount(),
            deletion.before());
  }

  /// {@return the command that undoes it, from the `@` on}
  static String command(Deletion deletion) {
    String line = CommandWords.line(WORDS.undo(deletion, deletion.undo().orElseThrow()));
    return line.substring(line.indexOf('@'));
  }
}
