package io.fireweed.agent.status;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.catalog.UnlinkedHistories;
import io.fireweed.archive.health.Gap;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.health.RepositoryProblem;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.pin.Pins;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.backup.MachineBackup;
import io.fireweed.recovery.settings.LeftOutMembers;
import io.fireweed.restore.plan.ReplacedBackups;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Works out a cluster's [Coverage] from the names of its objects and the heads of its machines.
public final class RepositoryFacts {
  /// How long a new hole raises an alarm. A hole cannot be filled, so its alarm must end by itself.
  private static final Duration HOLE_ALARM_TIME = Duration.ofHours(1);

  private static final Advice POINTS = Advice.of("see: ").run("fireweed points REPO --max-age 2m");

  private final Catalog catalog;
  private final Instant now;
  private final Overview overview;
  private final List<Overview.Entry> current;

  private RepositoryFacts(Catalog catalog, Overview overview, Instant now) {
    this.catalog = catalog;
    this.now = now;
    this.overview = overview;
    Set<String> paths =
        overview.generations().stream()
            .flatMap(generation -> generation.folders().stream())
            .map(Folder::path)
            .collect(Collectors.toSet());
    this.current =
        overview.entries().stream().filter(entry -> paths.contains(entry.folder().path())).toList();
  }

  /// {@return the coverage of a cluster that has no backups, or of which nothing is known yet}
  public static Coverage nothing(String cluster, String repository) {
    return new Coverage(
        cluster,
        repository,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        0,
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of());
  }

  /// {@return the coverage as the repository shows it, without asking an agent}
  ///
  /// @param cluster the name of the cluster's folder
  public static Coverage read(Repository repository, String cluster, Instant now)
      throws IOException {
    return of(Catalog.readRecent(repository, cluster + "/"), cluster, now);
  }

  /// @param catalog a catalog that holds only `cluster`
  public static Coverage of(Catalog catalog, String cluster, Instant now) throws IOException {
    return catalog.folders().isEmpty()
        ? nothing(cluster, catalog.repository().store().location())
            .with(List.of(BehindAlarm.withoutBackups()))
        : of(catalog, Overview.ofAnyAge(catalog, now), cluster, now);
  }

  /// @param overview the overview of `catalog`, made without a limit on the age of backups
  public static Coverage of(Catalog catalog, Overview overview, String cluster, Instant now)
      throws IOException {
    return new RepositoryFacts(catalog, overview, now).coverage(cluster);
  }

  private Coverage coverage(String cluster) throws IOException {
    Repository repository = catalog.repository();
    Optional<Coverage.Mark> complete =
        overview.newest().map(point -> new Coverage.Mark(point.revision(), point.time()));
    Optional<DrillRecord> drill =
        cluster.isEmpty()
            ? Optional.empty()
            : new Drills(repository, cluster)
                .findLast(now)
                .map(last -> last.namedBy(catalog.folders()));
    List<Gap> holes = holes(complete.map(Coverage.Mark::revision).orElse(0L));
    List<AgentAlarm> alarms = new ArrayList<>();
    complete.flatMap(this::findBehind).ifPresent(alarms::add);
    overview.lastingProblems(now).forEach(problem -> alarms.add(alarm(problem)));
    ReplacedBackups.find(catalog, cluster, now)
        .ifPresent(found ->
            alarms.add(
                new AgentAlarm(
                    AgentAlarm.Kind.CONTRADICTION, found.code(), found.text(), found.hint())));
    for (Gap hole : holes) {
      if (isRecent(hole)) {
        alarms.add(alarm(hole));
      }
    }
    drill.flatMap(record -> record.findAlarm(now)).ifPresent(alarms::add);
    List<Head> heads = folders().flatMap(folder -> folder.head().stream()).toList();
    return new Coverage(
        cluster,
        repository.store().location(),
        findStored(complete),
        complete,
        findProven(complete),
        Reach.find(catalog, overview),
        folders()
            .flatMap(folder -> folder.all(ObjectKind.BASE).stream())
            .map(ObjectName::timeOrEpoch)
            .max(Comparator.naturalOrder()),
        Optional.empty(),
        holes.size(),
        Math.max(0, overview.generations().size() - 1),
        new Pins(repository).of(cluster).size(),
        drill,
        Optional.empty(),
        Optional.empty(),
        DbUsage.findLatest(heads),
        overview.keyChange(),
        EtcdWarning.latestIn(heads),
        alarms);
  }

  private AgentAlarm alarm(Gap hole) throws IOException {
    String text = "revisions " + hole.span() + " cannot be restored: " + Bytes.ofUtf8(hole.cause());
    return isUncompared(hole)
        ? new AgentAlarm(
            AgentAlarm.Kind.HOLE,
            text
                + "; without the recovery kit, nothing was compared with the backups that end in this gap",
            Advice.of(
                    "this alarm ends after an hour. Check that the cluster was not set back to old copies: ")
                .run("fireweed doctor -c FILE --identity KIT"))
        : new AgentAlarm(
            AgentAlarm.Kind.HOLE,
            text,
            "the revisions before and after them can; this alarm ends after an hour");
  }

  private boolean isUncompared(Gap hole) throws IOException {
    if (catalog.repository().keys().hasIdentity()) {
      return false;
    }
    ClusterGenerations generations = new ClusterGenerations(catalog);
    for (ClusterGeneration generation : overview.generations()) {
      for (Folder folder : new UnlinkedHistories(generations).unopenedByRuns(generation)) {
        if (folder.lastRevision() + 1 >= hole.span().first()
            && folder.savedRevision() <= hole.span().last()) {
          return true;
        }
      }
    }
    return false;
  }

  private static AgentAlarm alarm(RepositoryProblem problem) {
    return new AgentAlarm(
        problem.code() == Code.SEVERAL_HISTORIES
            ? AgentAlarm.Kind.CONTRADICTION
            : AgentAlarm.Kind.REPOSITORY,
        problem.code(),
        problem.text(),
        MachineBackup.findRemedyOfRisk(problem.code()).orElseGet(() -> hint(problem)));
  }

  private static Advice hint(RepositoryProblem problem) {
    if (problem.code() == Code.WRONG_RECIPIENTS) {
      return BackupHints.SWITCH_KEYS;
    }
    if (problem.code() == Code.KEYS_NEEDED) {
      return Advice.of("if the key was changed, give this machine the new recovery kit: ")
          .run("fireweed rekey --identity KIT");
    }
    if (problem.code() == Code.MEMBER_LEFT_OUT) {
      return LeftOutMembers.HINT;
    }
    if (problem.code() == Code.WRONG_SETTING || problem.code() == Code.DATA_DIR_EMPTY) {
      return Advice.of("on that machine, run: ").runAnywhere("fireweed doctor");
    }
    return problem.code() == Code.SEVERAL_HISTORIES || problem.isAboutLaterWrites()
        ? POINTS.and("; ").and(BackupHints.ACCEPT)
        : POINTS;
  }

  private Stream<Folder> folders() {
    return current.stream().map(Overview.Entry::folder);
  }

  private Optional<AgentAlarm> findBehind(Coverage.Mark newest) {
    Duration every =
        folders()
            .flatMap(folder -> folder.head().stream())
            .max(Comparator.comparing(Head::reached))
            .map(Head::every)
            .orElse(Duration.ZERO);
    return BehindAlarm.findInRepository(Duration.between(newest.time(), now), every);
  }

  private Optional<Coverage.Mark> findStored(Optional<Coverage.Mark> complete) {
    Optional<Coverage.Mark> listed =
        overview.generations().stream()
            .flatMap(generation -> Stream.concat(generation.data(), generation.ticks()))
            .max(ObjectName.ORDER)
            .map(name -> new Coverage.Mark(name.to(), name.timeOrEpoch()));
    return listed
        .filter(mark -> complete.filter(whole -> whole.revision() >= mark.revision()).isEmpty())
        .or(() -> complete);
  }

  private Optional<Coverage.Mark> findProven(Optional<Coverage.Mark> complete) {
    long revision =
        current.stream()
            .flatMap(entry -> entry.windows().proven().stream())
            .mapToLong(Span::last)
            .max()
            .orElse(0);
    return complete
        .filter(newest -> newest.revision() == revision)
        .or(() ->
            folders()
                .flatMap(folder -> folder.witnesses().stream())
                .filter(name -> name.to() == revision && name.has(Witness.Verdict.EQUAL))
                .map(ObjectName::timeOrEpoch)
                .max(Comparator.naturalOrder())
                .map(time -> new Coverage.Mark(revision, time)));
  }

  /// {@return the holes below the newest point that no other machine fills}
  private List<Gap> holes(long newest) {
    List<Span> complete =
        Span.joined(
            current.stream().flatMap(entry -> entry.windows().complete().stream()).toList());
    Set<Long> gaps = new HashSet<>();
    return current.stream()
        .flatMap(entry -> entry.windows().holes().stream())
        .filter(hole ->
            (hole.kind() == Gap.Kind.NEVER_SAVED || hole.kind() == Gap.Kind.LOST)
                && hole.span().last() < newest)
        .filter(hole ->
            complete.stream()
                .noneMatch(span ->
                    span.contains(hole.span().first()) && span.contains(hole.span().last())))
        .filter(hole ->
            gaps.add(
                complete.stream()
                    .filter(span -> span.first() > hole.span().first())
                    .mapToLong(Span::first)
                    .findFirst()
                    .orElse(0)))
        .toList();
  }

  private boolean isRecent(Gap hole) {
    return folders()
        .flatMap(folder -> folder.all(ObjectKind.HOLE).stream())
        .anyMatch(name ->
            name.from() < hole.span().last()
                && hole.span().first() <= name.to()
                && Duration.between(name.timeOrEpoch(), now).abs().compareTo(HOLE_ALARM_TIME) < 0);
  }
}
