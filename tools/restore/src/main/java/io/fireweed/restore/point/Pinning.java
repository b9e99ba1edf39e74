package io.fireweed.restore.point;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.GenerationDoubts;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.StaleUsersCheck;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Progress;
import io.fireweed.host.Retry;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Makes a [Pin] of a point. The names of the objects show which of them the point needs, so no
/// identity is required.
///
/// If no agent makes a segment of a point that only ticks hold, the ticks are stored as a segment
/// here. With encryption, that requires the identity and the recipients. Without an identity
/// `seen-at` cannot be read, so a time gives the last revision that a name dates.
///
/// @param waits hears when it waits for an agent
public record Pinning(
    OpenRepository repository,
    ScratchFolders folders,
    Consumer<String> waits,
    InstantSource clock) {
  private static final Duration LOOK = Duration.ofSeconds(1);

  /// How much later than planned an agent's next segment may come.
  private static final Duration SLACK = Duration.ofSeconds(15);

  /// A restore was only a rehearsal if the backups of its history went on for so long.
  private static final Duration REHEARSAL = Duration.ofMinutes(1);

  /// What to pin.
  ///
  /// @param time of the pin, from which its lifetime counts
  /// @param also a revision before the point, which is kept with it as far as it is there
  public record Wish(
      Moment moment,
      Optional<String> history,
      String name,
      Pin.Maker maker,
      Instant time,
      Optional<Duration> lifetime,
      Optional<Moment> also) {}

  /// {@return the pin that it has stored}
  ///
  /// @throws RefusedException if the name is taken, or the history is in doubt
  public Pin pin(Wish wish) throws IOException {
    Catalog catalog = sealable();
    String cluster = catalog.clusters().getFirst();
    Pins pins = new Pins(catalog.repository());
    if (pins.of(cluster).stream().anyMatch(pin -> pin.name().equals(wish.name()))) {
      throw taken(wish);
    }
    ReplayPlan way = PointBuilder.locate(catalog, request(wish.moment(), wish.history()));
    if (wish.history().isEmpty() && !(wish.moment() instanceof Moment.Pinned)) {
      requireNotYounger(new ClusterGenerations(catalog), wish.moment());
    }
    if (wish.maker() == Pin.Maker.OPERATOR) {
      requireMeant(catalog, wish, way);
    }
    BackupChain route = way.ticks().isEmpty() ? way.chain() : inSegment(catalog, wish, way);
    SequencedSet<ObjectName> objects = new LinkedHashSet<>(objects(route));
    if (wish.also().isPresent()) {
      try {
        objects.addAll(
            objects(
                PointBuilder.locate(catalog, request(wish.also().get(), wish.history())).chain()));
      } catch (Fault unsaved) {
        // The pin is stored without the additional revision.
      }
    }
    Pin pin =
        new Pin(
            cluster,
            wish.name(),
            wish.maker(),
            route.folder().id(),
            route.revision(),
            wish.time(),
            wish.lifetime().map(wish.time()::plus),
            List.copyOf(objects));
    if (!pins.add(pin)) {
      throw taken(wish);
    }
    return pin;
  }

  /// {@return a pin, not stored yet, of the last revision that can be built of a generation that
  /// has ended}
  ///
  /// That may lie in ticks: no segment will replace those, so they stay.
  public static Pin ofEnd(Catalog catalog, ClusterGeneration generation, String name, Instant time)
      throws IOException {
    ReplayPlan way =
        PointBuilder.locate(catalog, request(new Moment.Latest(), Optional.of(generation.id())));
    return new Pin(
        way.chain().folder().cluster(),
        name,
        Pin.Maker.OPERATOR,
        way.chain().folder().id(),
        way.revision(),
        time,
        Optional.empty(),
        objects(way.chain()).stream().distinct().toList());
  }

  /// A pin stores only a revision. Its later reader would not learn that this may not be the moment
  /// that was meant.
  private static void requireMeant(Catalog catalog, Wish wish, ReplayPlan way) throws IOException {
    List<String> doubts =
        new ArrayList<>(PointBuilder.doubts(catalog, request(wish.moment(), wish.history())));
    Folder folder = way.chain().folder();
    if (wish.history().isEmpty()) {
      ClusterGeneration generation =
          new ClusterGenerations(catalog).choose(new Moment.Latest(), Optional.of(folder.id()));
      new PlanObjections(catalog, generation, folder, way.revision())
          .findUnsavedSuccessor(wish.moment())
          .ifPresent(doubts::add);
    }
    if (!doubts.isEmpty()) {
      throw new RefusedException(
          "nothing was pinned, because revision %s may not be the point that you named: %s"
              .formatted(way.revision(), doubts.getFirst()),
          Advice.of("to keep that revision all the same: ")
              .run(
                  "fireweed pin REPO@rev:"
                      + way.revision()
                      + " --history "
                      + ShellWord.of(folder.id())
                      + " --name "
                      + wish.name()));
    }
  }

  /// A pin names its history, so its later reader would not be warned of a younger history.
  private static void requireNotYounger(ClusterGenerations generations, Moment moment)
      throws IOException {
    Optional<String> younger =
        new GenerationDoubts(generations).findYounger(generations.choose(moment, Optional.empty()));
    if (younger.isPresent()) {
      throw new RefusedException(
          younger.get(), Advice.of("see the histories with: ").run("fireweed points REPO"));
    }
  }

  private Catalog sealable() throws IOException {
    Catalog catalog = repository.recentCatalogOfOne();
    if (catalog.folders().stream().anyMatch(folder -> !folder.path().matches("([^/]+/){3}"))) {
      throw new RefusedException(
          catalog.repository().store().location()
              + " is not the top folder of a repository; nothing was pinned",
          "name the top, where retention looks for pins");
    }
    return catalog.requireSealable();
  }

  private static RefusedException taken(Wish wish) {
    return new RefusedException(
        "the pin " + wish.name() + " already exists",
        Advice.of("choose another, or remove it: ")
            .run("fireweed pin REPO --remove " + wish.name()));
  }

  private static PointRequest request(Moment moment, Optional<String> history) {
    return new PointRequest(
        moment, history, PointRequest.Shape.COMPACTED, PointRequest.Dissent.REFUSED);
  }

  /// {@return base, last segment, and the witnesses on both sides of the revision}
  private static List<ObjectName> objects(BackupChain route) {
    // A pin need not name proofs, because they stay as long as their base.
    List<ObjectName> equal =
        route.witnesses().stream()
            .filter(name -> name.kind() == ObjectKind.WITNESS)
            .filter(name -> name.has(Witness.Verdict.EQUAL))
            .toList();
    return Stream.of(
            Stream.of(route.base(), route.needed().getLast()),
            route.beyond().reversed().stream().limit(1),
            equal.reversed().stream().filter(name -> name.to() <= route.revision()).limit(1),
            equal.stream().filter(name -> name.to() > route.revision()).limit(1))
        .flatMap(names -> names)
        .toList();
  }

  /// A pin must not name a tick, because ticks are deleted. A running agent soon turns the ticks
  /// into a segment. Otherwise this method does.
  private BackupChain inSegment(Catalog first, Wish wish, ReplayPlan way) throws IOException {
    String history = way.chain().folder().id();
    // That run may take a base at the same revision, with users from after the time.
    Optional<Pin> base =
        Optional.of(
                new Pin(
                    first.clusters().getFirst(),
                    wish.name(),
                    wish.maker(),
                    history,
                    way.revision(),
                    wish.time(),
                    Optional.empty(),
                    List.of(way.chain().base())))
            .filter(_ -> wish.moment() instanceof Moment.AtTime);
    PointRequest request =
        new PointRequest(
            new Moment.AtRevision(way.revision()),
            Optional.of(history),
            PointRequest.Shape.COMPACTED,
            PointRequest.Dissent.REFUSED,
            base);
    Duration left =
        way.ticks()
            .orElseThrow()
            .folder()
            .head()
            .filter(head -> head.revision() < way.revision())
            .map(head ->
                Collections.min(
                        List.of(
                            head.every(),
                            Duration.between(clock.instant(), head.written().plus(head.every()))))
                    .plus(SLACK))
            .orElse(Duration.ZERO);
    if (left.isPositive()) {
      waits.accept(
          "waiting for the agent's next incremental backup, which will hold revision "
              + way.revision());
    }
    Catalog catalog = first;
    for (Retry retry = Retry.every(LOOK).within(left); retry.again(); ) {
      catalog = repository.recentCatalogOfOne();
      Optional<BackupChain> chain = findWithoutTicks(catalog, wish, request, way.revision());
      if (chain.isPresent()) {
        return chain.get();
      }
    }
    requireFoldable(catalog, way, wish.name());
    try (Scratch scratch = folders.newScratch()) {
      BuiltPoint point = new PointBuilder(catalog, request, scratch, Progress.NONE).build();
      Optional<ObjectName> _ = point.storeTicks(point.chain().folder().path(), scratch);
    }
    return PointBuilder.locate(repository.recentCatalogOfOne(), request).chain();
  }

  /// A listing can miss both a new segment and the ticks that it has replaced, so a revision that
  /// is not found may still come. If the agent had to go on with a full snapshot of a later
  /// revision, that is now the newest point.
  private static Optional<BackupChain> findWithoutTicks(
      Catalog catalog, Wish wish, PointRequest request, long revision) throws IOException {
    try {
      ReplayPlan plan = PointBuilder.locate(catalog, request);
      return Optional.of(plan.chain()).filter(_ -> plan.ticks().isEmpty());
    } catch (NotFoundException | CorruptException unlisted) {
      return wish.moment() instanceof Moment.Latest
          ? Optional.of(
                  PointBuilder.locate(catalog, request(wish.moment(), request.history())).chain())
              .filter(chain -> chain.revision() > revision)
          : Optional.empty();
    }
  }

  private static void requireFoldable(Catalog catalog, ReplayPlan way, String name)
      throws IOException {
    Keys keys = catalog.repository().keys();
    Folder folder = way.chain().folder();
    // A history that grows after its restore would contradict the new cluster.
    boolean isEnded =
        new ClusterGenerations(catalog).isReplaced(folder)
            || catalog.restores().entrySet().stream()
                .anyMatch(restore ->
                    restore.getValue().saw().contains(folder.id())
                        && restore
                            .getKey()
                            .timeOrEpoch()
                            .plus(REHEARSAL)
                            .isAfter(folder.reached()));
    // A segment would imply that a backup run has read the users.
    Optional<String> unread =
        way.ticks()
            .flatMap(
                new StaleUsersCheck(
                        catalog,
                        new ClusterGenerations(catalog)
                            .choose(new Moment.Latest(), Optional.of(folder.id())))
                    ::findInTicks);
    if (isEnded
        || unread.isPresent()
        || (way.chain().base().isEncrypted() && !(keys.hasIdentity() && keys.hasRecipient()))) {
      throw new RefusedException(
          "cannot pin revision %s, because it is only in temporary increments, %s"
              .formatted(
                  way.revision(),
                  isEnded
                      ? "of a history that was restored"
                      : "and "
                          + unread.orElse(
                              "no agent is running; making an incremental backup of them needs the identity and the recipients")),
          Advice.of("they stay for as long as the incremental backup before them, so pin that: ")
              .run("fireweed pin REPO@rev:" + way.chain().revision() + " --name " + name));
    }
  }
}
