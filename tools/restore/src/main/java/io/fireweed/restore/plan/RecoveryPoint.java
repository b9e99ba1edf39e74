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

/// The fixed point of a plan. It follows from the reports alone, so every machine finds the same.
///
/// If a majority of the voters have intact logs, `--uncommitted drop` drops nothing, and the damage
/// of other disks is no loss, unless such a disk shows a committed entry beyond those logs.
/// Committed writes that differ from the chosen log or from the backups are a loss however many
/// logs are intact. The uncommitted end of a log that the chosen log lacks is only a warning,
/// unless the chosen member was forced.
///
/// @param source the machine whose offer was taken
/// @param committedRevision up to which it is certain that clients could be told of it
/// @param droppedRevision how far the best log went, if the operator had the rest dropped; else 0
/// @param voters with which the new cluster starts
/// @param release the oldest that a member will run; the rows are made to fit it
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

  /// Chooses as an election would: the log with the highest term and index, among those that have
  /// all that anybody knows to be committed. The best of a quorum's whole logs lacks nothing.
  ///
  /// @param reports by member, at least one of them of a voter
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
    reports.forEach(
        (name, report) ->
            (hasQuorum
                    ? report.doubtsBeyondLogs(candidate.revision(), logged, loggedIndex)
                    : report.doubts())
                .forEach(doubt -> losses.add(StoredSentences.lossOf(name, doubt))));
    Report source = Objects.requireNonNull(reports.get(taken.getKey()));
    reports.forEach(
        (name, report) ->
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

  /// {@return whether most voters have reported whole logs, so that no other disk has more}
  public static boolean hasQuorumOfLogs(Collection<Report> reports, int oldVoterCount) {
    return reports.stream().flatMap(report -> report.witness().stream()).distinct().count()
        > oldVoterCount / 2;
  }

  /// {@return what a disk has, and the log of the source up to a revision lacks}
  private static Optional<String> findLeftOut(
      Report report, String name, Trace source, long revision, boolean drops) {
    Trace own = report.trace();
    // A tail without a log is made of ticks.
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
    // Beside a forced member, what a log has not noted as committed was not replaced by an
    // election.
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

  /// A forced member raises its term by itself. It gives way to a log that has all of it, and more.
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
        .filter(
            rival -> goesOnFrom(Objects.requireNonNull(others.get(rival.getKey())), first, part))
        .orElse(elected);
  }

  private static boolean goesOnFrom(Report later, Report forced, Function<Report, Candidate> part) {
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
    // A db without its log may not know its term. Its changes still tell a replaced leader's tail.
    List<Trace> certain =
        reports.values().stream()
            .filter(report -> report.committed().revision() == committed)
            .map(Report::trace)
            .toList();
    return reports.entrySet().stream()
        .filter(
            report ->
                certain.contains(report.getValue().trace())
                    || certain.stream()
                        .noneMatch(
                            trace -> trace.contradicts(report.getValue().trace(), committed)))
        .map(report -> Map.entry(report.getKey(), part.apply(report.getValue())))
        .filter(candidate -> candidate.getValue().revision() >= committed)
        .max(
            Map.Entry.comparingByValue(
                Comparator.comparing(Candidate::end).thenComparingLong(Candidate::revision)));
  }

  /// {@return this with more that its point is known to lack}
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
        ReleaseFields.read(label));
  }

  Label into(Label label) {
    return candidate
        .into(label, "")
        .with("source", source)
        .with("committed", committedRevision)
        .with("dropped", droppedRevision)
        .with("start", startRevision)
        .withAll("voter", voters)
        .with(ReleaseFields.RELEASE, ReleaseFields.release(release))
        .withAll(ReleaseFields.NEWER, ReleaseFields.newer(release));
  }

  /// {@return what tells it from another verdict}
  public String digest() {
    // Earlier releases of Fireweed must arrive at the same digest, and do not read this field.
    Label shared = into(Plan.blank()).withAll(ReleaseFields.NEWER, List.of());
    return Sha256Trailer.of(shared.encode(Keys.NONE).segment()).slice(0, Long.BYTES).toHex();
  }

  /// {@return the revision of the point, or of the last write that the operator chose to drop}
  public long reachedRevision() {
    return Math.max(candidate.revision(), droppedRevision);
  }
}
