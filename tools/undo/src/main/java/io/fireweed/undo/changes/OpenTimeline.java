package io.fireweed.undo.changes;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.format.fault.Finding;
import io.fireweed.restore.point.BackupLag;
import io.fireweed.restore.point.PointListener;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.util.Optional;

/// A period of a repository, with the room to read it.
///
/// @param lag nothing for a reader that asks no cluster
public record OpenTimeline(
    OpenRepository repository,
    Scratch scratch,
    Timeline timeline,
    PointListener listener,
    Optional<BackupLag> lag)
    implements AutoCloseable {
  public OpenTimeline(
      OpenRepository repository, Scratch scratch, Timeline timeline, PointListener listener) {
    this(repository, scratch, timeline, listener, Optional.empty());
  }

  /// @param opener knows the keys, the cluster and the history, and hears the progress
  /// @param location nothing for that of the configuration
  public static OpenTimeline open(
      PointOpener opener, Optional<String> location, Period.Start since, Moment until)
      throws IOException {
    OpenRepository repository = opener.repositories().open(location);
    BackupLag lag = opener.lagOf(repository, until);
    try {
      Catalog catalog = repository.oneOf(lag.list());
      Scratch scratch = opener.folders().newScratch();
      try {
        Period period = new Period(since, until, opener.history());
        PointListener listener = opener.listener();
        return new OpenTimeline(
            repository,
            scratch,
            Timeline.open(catalog, period, scratch, listener.progress()),
            listener,
            Optional.of(lag));
      } catch (IOException | RuntimeException failure) {
        scratch.close();
        throw failure;
      }
    } catch (IOException | RuntimeException failure) {
      lag.close();
      repository.close();
      throw failure;
    }
  }

  /// {@return the period that ends with a point, in the history that this was built from}
  public static OpenTimeline leadingTo(
      BuiltPoint point, PointOpener opener, Optional<String> location, Period.Start since)
      throws IOException {
    return open(
        new PointOpener(
            opener.disk(),
            opener.repositories(),
            Optional.of(point.chain().folder().id()),
            opener.folders(),
            opener.listener(),
            opener.clock()),
        location,
        since,
        new Moment.AtRevision(point.revision()));
  }

  /// {@return that the period ends early, because the backups have stopped}
  public Optional<Finding> findLag() throws IOException {
    return lag.isPresent() ? lag.get().find() : Optional.empty();
  }

  /// {@return whether an agent is saving each new write}
  public boolean isFollowed() throws IOException {
    return findLag().isEmpty()
        && lag.filter(known -> known.hasAgent(timeline.generation())).isPresent();
  }

  /// {@return whether it is encrypted, and forged objects would pass for lack of the link key}
  public boolean lacksLinkKey() {
    Keys keys = repository.repository().keys();
    return keys.hasIdentity() && !keys.hasLinkKey();
  }

  @Override
  public void close() throws IOException {
    try (BackupLag _ = lag.orElse(null);
        repository;
        scratch) {
      timeline.close();
    }
  }
}
