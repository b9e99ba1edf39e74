package io.fireweed.restore.plan;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.UncommittedTail;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// The state that a plan restores. It is computed from the reports alone, so every machine arrives
/// at the same point.
///
/// If a majority of the voters have intact logs, those logs hold every committed write.
/// `--uncommitted drop` then drops nothing, and a damaged disk is no loss unless it shows a
/// committed entry beyond those logs.
///
/// Committed writes that differ from the chosen log or from the backups are always a loss.
/// Uncommitted entries that the chosen log lacks cause only a warning, unless the chosen member was
/// started with `--force-new-cluster`.
///
/// @param source the machine whose candidate was chosen
/// @param committedRevision the highest revision that is certainly committed
/// @param droppedRevision the last revision of the best log if `--uncommitted drop` has taken
///   effect; otherwise 0
/// @param voters the members with which the new cluster starts
/// @param release the oldest etcd release that a new member will run, for which the db is built
public record RecoveryPoint(
    Candidate candidate,
    String source,
    long committedRevision,
    long droppedRevision,
    long startRevision,
    List<String> voters,
    EtcdRelease release) {
  public RecoveryPoint {
    voters = List.copyOf(voters);
  }

  /// Chooses a candidate as a raft election would: the log with the highest term and index wins,
  /// among the logs that have every write which any disk knows to be committed. If a majority of
  /// the logs are intact, the winner lacks no committed write.
  ///
  /// @param reports the reports by name in the plan; at least one is from a voter
  public static RecoveryPoint of(
      SortedMap<String, Report> reports,
      int oldVoterCount,
      List<String> voters,
      UncommittedTail wish) {
    Collection<Report> all = reports.values();
    long committed =
        all.stream().mapToLong(report -> report.committed().revision()).max().orElseThrow();
    boolean hasQuorum = hasQuorumOfLogs(all, oldVoterCount);
    boolean drops = wish == UncommittedTail.DROP && !hasQuorum;
    Map.Entry<String, Candidate> whole = best(reports, Report::whole, committed);
    Map.Entry<String, Candidate> taken =
        drops ? best(reports, Report::committed, committed) : whole;
    Candidate candidate = taken.getValue();
    List<String> losses = new ArrayList<>();
    List<Candidate> logs =
        all.stream().filter(report -> report.witness().isPresent()).map(Report::whole).toList();
    long logged = logs.stream().mapToLong(Candidate::revision).max().orElse(0);
    long loggedIndex = logs.stream().mapToLong(log -> log.end().index()).max().orElse(0);
    reports.forEach((name, report) ->
        (hasQuorum
                ? report.doubtsBeyondLogs(candidate.revision(), logged, loggedIndex)
                : report.doubts())
            .forEach(doubt -> losses.add(StoredSentences.lossOf(name, doubt))));
    Report source = Objects.requireNonNull(reports.get(taken.getKey()));
    reports.forEach((name, report) ->
        findLeftOut(report, taken.getKey(), source.trace(), candidate.revision(), drops)
            .ifPresent(loss -> losses.add(StoredSentences.lossOf(name, loss))));
    return new RecoveryPoint(
            candidate,
            taken.getKey(),
            committed,
            drops ? whole.getValue().revision() : 0,
            all.stream().mapToLong(Report::startRevision).max().orElseThrow(),
            voters,
            all.stream().map(Report::release).min(Comparator.naturalOrder()).orElseThrow())
        .lacking(losses);
  }

  /// {@return whether a majority of the old voters have reported intact logs, so that no other disk
  /// can have more committed writes}
  static boolean hasQuorumOfLogs(Collection<Report> reports, int oldVoterCount) {
    return reports.stream().flatMap(report -> report.witness().stream()).distinct().count()
        > oldVoterCount / 2;
  }

  /// {@return a sentence about the writes in a report that the chosen log lacks up to `revision`}
  private static Optional<String> findLeftOut(
      Report report, String name, Trace source, long revision, boolean drops) {
    Trace own = report.trace();
    // A candidate with a tail but no log position has its tail from the ticks, not from a disk.
    if (report.whole().tail().isPresent()
        && !report.whole().end().equals(LogPosition.START)
        && source.cluster() != 0
        && own.cluster() != 0
        && own.cluster() != source.cluster()) {
      return Optional.of(StoredSentences.writesOfOtherCluster(report.whole().revision()));
    }
    Optional<Long> parting =
        own.findParting(source, Math.min(report.committed().revision(), revision));
    if (parting.isPresent()) {
      return Optional.of(
          StoredSentences.divergedWrites(name, parting.get(), report.committed().revision()));
    }
    // Uncommitted entries may normally be dropped, as after an election. But a member that was
    // started with `--force-new-cluster` has won no election, so the uncommitted entries that it
    // lacks may have been acknowledged.
    boolean countsLog = source.traits().isForced() && !own.traits().isForced() && !drops;
    if (countsLog
        && (report.whole().revision() > revision
            || own.findParting(source, revision).isPresent())) {
      return Optional.of(StoredSentences.unconfirmedWrites(name));
    }
    long auth = countsLog ? own.traits().loggedAuthRevision() : own.traits().authRevision();
    long there = source.traits().loggedAuthRevision();
    return Optional.of(StoredSentences.changedUsers(name))
        .filter(_ -> own.cluster() == source.cluster() && there > 0 && auth > there);
  }

  /// Chooses the best candidate. A member that was started with `--force-new-cluster` has raised
  /// its term without an election, so it loses to a log that has all its writes and more.
  private static Map.Entry<String, Candidate> best(
      SortedMap<String, Report> reports, Function<Report, Candidate> part, long committed) {
    Map.Entry<String, Candidate> elected = elect(reports, part, committed).orElseThrow();
    Report first = Objects.requireNonNull(reports.get(elected.getKey()));
    if (!first.trace().traits().isForced()) {
      return elected;
    }
    SortedMap<String, Report> others = new TreeMap<>(reports);
    others.values().removeIf(report -> report.trace().traits().isForced());
    return elect(others, part, committed)
        .filter(rival ->
            hasAllWritesAndMore(Objects.requireNonNull(others.get(rival.getKey())), first, part))
        .orElse(elected);
  }

  private static boolean hasAllWritesAndMore(
      Report later, Report forced, Function<Report, Candidate> part) {
    long end = part.apply(forced).revision();
    long moreRevisions = part.apply(later).revision() - end;
    long moreAuth =
        later.trace().traits().loggedAuthRevision() - forced.trace().traits().loggedAuthRevision();
    return later.trace().cluster() == forced.trace().cluster()
        && moreRevisions >= 0
        && moreAuth >= 0
        && moreRevisions + moreAuth > 0
        && later.trace().findParting(forced.trace(), end).isEmpty();
  }

  private static Optional<Map.Entry<String, Candidate>> elect(
      SortedMap<String, Report> reports, Function<Report, Candidate> part, long committed) {
    // A db whose log is lost may not know its term. So candidates are also compared by the changes
    // of the last committed revision, which rules out the uncommitted entries of a replaced leader.
    List<Trace> certain =
        reports.values().stream()
            .filter(report -> report.committed().revision() == committed)
            .map(Report::trace)
            .toList();
    return reports.entrySet().stream()
        .filter(report ->
            certain.contains(report.getValue().trace())
                || certain.stream()
                    .noneMatch(trace -> trace.contradicts(report.getValue().trace(), committed)))
        .map(report -> Map.entry(report.getKey(), part.apply(report.getValue())))
        .filter(candidate -> candidate.getValue().revision() >= committed)
        .max(
            Map.Entry.comparingByValue(
                Comparator.comparing(Candidate::end).thenComparingLong(Candidate::revision)));
  }

  /// {@return a copy of this point with additional losses}
  public RecoveryPoint lacking(List<String> more) {
    return new RecoveryPoint(
        new Candidate(
            candidate.revision(),
            candidate.base(),
            candidate.last(),
            candidate.tail(),
            candidate.end(),
            Stream.concat(candidate.losses().stream(), more.stream()).toList()),
        source,
        committedRevision,
        droppedRevision,
        startRevision,
        voters,
        release);
  }

  static RecoveryPoint of(Label label) {
    return new RecoveryPoint(
        Candidate.of(label, ""),
        label.text("source"),
        label.number("committed"),
        label.number("dropped"),
        label.number("start"),
        label.all("voter"),
        Report.releaseIn(label));
  }

  Label into(Label label) {
    return candidate
        .into(label, "")
        .with("source", source)
        .with("committed", committedRevision)
        .with("dropped", droppedRevision)
        .with("start", startRevision)
        .withAll("voter", voters)
        .with("release", release.label());
  }

  /// {@return a digest by which machines check that they have the same recovery point}
  public String digest() {
    // Stored plans have this digest in a file name, and it counts every later etcd as 3.7.
    EtcdRelease counted = release.isAtLeast(EtcdRelease.V3_7) ? EtcdRelease.V3_7 : release;
    Label shared = into(Plan.blank()).with("release", counted.label());
    return Sha256Trailer.of(shared.encode(Keys.NONE).segment()).slice(0, Long.BYTES).toHex();
  }

  /// {@return the revision of the point, or of the last write that the operator chose to drop}
  public long reachedRevision() {
    return Math.max(candidate.revision(), droppedRevision);
  }
}
