package io.fireweed.restore.later;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.StaleUsersCheck;
import io.fireweed.archive.object.BaseUsers;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.timeline.Period;
import io.fireweed.archive.timeline.Timeline;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.FailureText;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/// The backups that come after a point: those of its cluster, and of the clusters that were
/// restored in its place. The last state that was built is kept until this is closed.
public final class LaterBackups implements AutoCloseable {
  private final Catalog catalog;
  private final BuiltPoint point;
  private final Scratch scratch;
  private final Progress progress;
  private final ClusterGenerations generations;
  private final ClusterGeneration own;
  private Optional<Built> built = Optional.empty();
  private Optional<String> shortfall = Optional.empty();

  /// The last backup of a cluster.
  ///
  /// @param history the id of one of that cluster's histories
  /// @param isHeir whether that cluster has replaced the point's
  public record End(String history, boolean isHeir) {}

  private record Built(End end, Scratch aside, BuiltPoint state) {}

  public LaterBackups(Catalog catalog, BuiltPoint point, Scratch scratch, Progress progress)
      throws IOException {
    this.catalog = catalog;
    this.point = point;
    this.scratch = scratch;
    this.progress = progress;
    this.generations = new ClusterGenerations(catalog);
    this.own = generations.choose(new Moment.Latest(), Optional.of(point.chain().folder().id()));
  }

  public BuiltPoint point() {
    return point;
  }

  public Disk disk() {
    return scratch.disk();
  }

  /// {@return the newest backup of the point's cluster, or of the cluster that has replaced it}
  public End newest() {
    return generations
        .findSuccessor(own)
        .map(heir -> new End(heir.id(), true))
        .orElse(new End(own.id(), false));
  }

  /// {@return whether any key may have changed since the point}
  public boolean haveLaterRows() {
    return newest().isHeir() || own.lastRevision() > point.revision();
  }

  /// {@return the ends of the [ClusterGenerations#deadEnds] that go beyond the point}
  public List<End> deadEnds() throws IOException {
    return generations.deadEnds(own).stream()
        .filter(left -> left.lastRevision() > point.revision())
        .map(left -> new End(left.id(), !left.equals(own)))
        .toList();
  }

  public long lastRevision(End end) throws IOException {
    return generationOf(end).lastRevision();
  }

  private ClusterGeneration generationOf(End end) throws IOException {
    return generations.choose(new Moment.Latest(), Optional.of(end.history()));
  }

  /// {@return whether a change of users is known that no base has yet}
  public boolean lackNewestUsers() throws IOException {
    return new StaleUsersCheck(catalog, generationOf(newest())).haveChangedSince(newestChain());
  }

  private BackupChain newestChain() throws IOException {
    return PointBuilder.locate(catalog, request(newest())).chain();
  }

  /// Reads only labels. Each change of users causes a base, so it is enough to compare the bases.
  ///
  /// @param authRevision of the point
  boolean mayHaveOtherUsers(long authRevision) throws IOException {
    BackupChain chain = newestChain();
    boolean neverHadUsers =
        authRevision <= 1
            && catalog
                .findLabel(chain.folder(), chain.base())
                .flatMap(BaseUsers::find)
                .filter(users -> !users.areBeyond(1))
                .isPresent();
    return !neverHadUsers && !chain.base().equals(point.chain().base());
  }

  /// {@return the state at an end, whose file stays until another end is built}
  ///
  /// If damaged backups hide the very end, this is the last state before them.
  public BuiltPoint build(End end) throws IOException {
    if (built.filter(kept -> kept.end().equals(end)).isEmpty()) {
      close();
      Scratch aside = new Scratch(Files.createDirectory(scratch.fresh("newest")));
      try {
        BuiltPoint state =
            new PointBuilder(catalog, request(end), aside, progress).build(List.of());
        built = Optional.of(new Built(end, aside, state));
      } catch (IOException | RuntimeException failure) {
        aside.close();
        throw failure;
      }
    }
    BuiltPoint state = built.orElseThrow().state();
    if (end.equals(newest())) {
      shortfall =
          state.revision() < lastRevision(end)
              ? Optional.of("no backup after revision %d can be read".formatted(state.revision()))
              : state.losses().stream()
                  .filter(_ -> state.hasMetDamage())
                  .map(Advice::text)
                  .findFirst();
    }
    return state;
  }

  /// {@return why the newest state ends before the last backup, if that state was used since the
  /// last call}
  public Optional<String> takeShortfall() {
    Optional<String> taken = shortfall;
    shortfall = Optional.empty();
    return taken;
  }

  private static PointRequest request(End end) {
    return new PointRequest(
        new Moment.Latest(),
        Optional.of(end.history()),
        PointRequest.Shape.COMPACTED,
        PointRequest.Dissent.REFUSED);
  }

  /// {@return the changes from the point to an end} No db is built for them.
  public LaterRows rowsUpTo(End end) {
    return rowsBetween(point.revision(), end);
  }

  public LaterRows rowsBetween(long after, End end) {
    Period period =
        new Period(
            new Period.Start.After(new Moment.AtRevision(after)),
            new Moment.Latest(),
            Optional.of(end.history()));
    return reader -> {
      try (Timeline timeline = Timeline.open(catalog, period, scratch, progress)) {
        TimelineRows rows = new TimelineRows(reader);
        timeline.read(rows);
        return rows.findUnread();
      }
    };
  }

  /// {@return the words for a failure to read later backups, which must not stop a restore}
  ///
  /// @throws InterruptedIOException if the failure comes from an interruption
  public static String whyUnread(Exception failure) throws InterruptedIOException {
    if (failure instanceof InterruptedIOException || Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException(FailureText.of(failure));
    }
    return FailureText.of(failure);
  }

  @Override
  public void close() throws IOException {
    Optional<Built> last = built;
    built = Optional.empty();
    if (last.isPresent()) {
      last.get().aside().close();
    }
  }
}
