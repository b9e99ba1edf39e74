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
    Period period = new Period(since, new Moment.Latest(), Optional.empty());
    Repository repository = new Repository(Stores.open(root.toString(), Map.of()), Keys.NONE);
    try (OpenRepository open = new OpenRepository(repository, Optional.empty());
        Scratch scratch = new Scratch(root.getParent());
        Timeline timeline =
            Timeline.open(open.recentCatalogOfOne(), period, scratch, Progress.NONE);
        Changes found = Changes.find(timeline, filter, scratch)) {
      List<Change> changes = new ArrayList<>();
      found.forEach(changes::add);
      return new Listing(
          changes, !timeline.losses().isEmpty() || found.gaps().stream().anyMatch(Gap::isLoss));
    }
  }

  static Period.Start after(long revision) {
    return new Period.Start.After(new Moment.AtRevision(revision));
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
