package io.fireweed.archive.capture;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.tick.OwnTicks;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.host.Progress;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.stream.Stream;

/// What the attempts of one step share, and what they have to tell.
final class Run {
  private final BackupJob job;
  private final Workspace workspace;
  private final HistoryWriter writer;
  private final OwnTicks ticks;
  private final Optional<Lasting> lasting;
  private final InstantSource clock;
  private final Progress progress;
  private final List<String> notes = new ArrayList<>();
  private final SequencedSet<Problem> problems = new LinkedHashSet<>();

  /// By member: why what it has is not believed.
  private final SequencedMap<Long, Problem> doubts = new LinkedHashMap<>();

  private Optional<StatusHash> base = Optional.empty();
  private boolean hasTriedBase;
  private boolean hasTakenSnapshot;
  private int presentCount;

  /// @param ticks of the place that it saves to: the job's repository, or the spool
  Run(
      BackupJob job,
      Workspace workspace,
      OwnTicks ticks,
      Optional<Lasting> lasting,
      InstantSource clock,
      Progress progress) {
    this.job = job;
    this.workspace = workspace;
    this.ticks = ticks;
    this.lasting = lasting;
    this.writer =
        new HistoryWriter(
            ticks,
            job.machinePath(),
            workspace,
            clock,
            ticks.repository().equals(job.repository())
                ? HistoryWriter.Place.STORE
                : HistoryWriter.Place.SPOOL);
    this.clock = clock;
    this.progress = progress;
  }

  BackupJob job() {
    return job;
  }

  Keys keys() {
    return job.repository().keys();
  }

  Workspace workspace() {
    return workspace;
  }

  HistoryWriter writer() {
    return writer;
  }

  OwnTicks ticks() {
    return ticks;
  }

  /// {@return what an agent keeps between its steps}
  Optional<Lasting> findLasting() {
    return lasting;
  }

  /// {@return whom to ask first: the member that is watched, else as the cluster says}
  List<AnsweringMember> voters(LiveCluster cluster) {
    return cluster.voters().stream()
        .sorted(Comparator.comparing(one -> lasting.filter(own -> own.isWatching(one)).isEmpty()))
        .toList();
  }

  InstantSource clock() {
    return clock;
  }

  Progress progress() {
    return progress;
  }

  /// {@return the number of a [Present] that was just taken}
  int countPresent() {
    return ++presentCount;
  }

  int presentCount() {
    return presentCount;
  }

  /// {@return what the repository has of this cluster by now}
  Catalog readCatalog() throws IOException {
    return Catalog.read(job.repository(), job.cluster().name() + "/");
  }

  SnapshotTurn turn(long dbBytes) throws IOException {
    return new SnapshotTurn(
        job.repository().store(), job.cluster().name(), workspace.owner(), dbBytes, clock);
  }

  boolean wantsBase() {
    return job.scope() == BackupJob.Scope.WITH_BASE && base.isEmpty();
  }

  /// Notes in the head that a snapshot is asked for, before it can fail or this process be killed.
  void tryBase(Instant time) {
    hasTriedBase = true;
    writer.change(head -> head.withBaseTriedAt(time));
  }

  void tookSnapshot() {
    hasTakenSnapshot = true;
  }

  boolean hasTakenSnapshot() {
    return hasTakenSnapshot;
  }

  boolean hasTriedBase() {
    return hasTriedBase;
  }

  /// Ends the attempt at a member whose data differs, unless most members have been found so.
  void doubt(LiveCluster cluster, AnsweringMember member, String why) {
    doubts.put(member.id(), Problem.ofMember(why, cluster));
    if (doubts.size() <= cluster.voters().size() / 2) {
      throw new MemberFailure(new CorruptException(why));
    }
    doubts.clear();
  }

  void began(HistoryRecord record) {
    record
        .continues()
        .ifPresent(
            history ->
                note("this cluster continues history " + history + ", from which it was restored"));
  }

  void tookBase(StatusHash contents, String why) {
    base = Optional.of(contents);
    note(why);
  }

  void note(String text) {
    notes.add(text);
  }

  void problem(Problem problem) {
    problems.add(problem);
  }

  BackupReport report() {
    return new BackupReport(
        writer.head().history(),
        writer.head().revision(),
        writer.stored(),
        base,
        notes,
        Stream.concat(doubts.values().stream(), problems.stream()).toList());
  }
}
