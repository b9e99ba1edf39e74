package io.fireweed.restore.plan;

import io.fireweed.archive.object.Label;
import io.fireweed.format.schema.EtcdRelease;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a machine tells when it has stopped its member.
///
/// @param stopped the old voter that this machine had, by name
/// @param disk in a few words, what it held
/// @param logEnd of its directory then, which must not move on before it is put aside
/// @param committed the state that is certainly committed
/// @param whole the state with every entry of its log
/// @param witness the old voter whose whole log that is
/// @param doubts what its disk may have held beyond that
/// @param release of the etcd that it will start
/// @param startRevision beyond all that it knows of
public record Report(
    Optional<String> stopped,
    String disk,
    long logEnd,
    Candidate committed,
    Candidate whole,
    Optional<String> witness,
    List<String> doubts,
    EtcdRelease release,
    long startRevision,
    Trace trace) {

  public Report {
    doubts = List.copyOf(doubts);
  }

  static Report of(Label label) {
    return new Report(
        label.find("stopped"),
        label.text("disk"),
        label.number("log-end"),
        Candidate.of(label, "committed-"),
        Candidate.of(label, ""),
        label.find("witness"),
        label.all("doubt"),
        ReleaseFields.read(label),
        label.number("start"),
        Trace.of(label));
  }

  /// {@return this in other words, and with more doubts}
  public Report told(String words, List<String> more) {
    return new Report(
        stopped,
        words,
        logEnd,
        committed,
        whole,
        witness,
        Stream.concat(doubts.stream(), more.stream()).toList(),
        release,
        startRevision,
        trace);
  }

  /// {@return this with what an earlier report has offered} No log vouches for that any more.
  public Report withCandidatesOf(Report earlier, String words) {
    return new Report(
        stopped,
        words,
        logEnd,
        earlier.committed,
        earlier.whole,
        Optional.empty(),
        doubts,
        release,
        Math.max(startRevision, earlier.startRevision),
        earlier.trace);
  }

  /// {@return this with the doubt that its machine has backed up more than the repository holds}
  public Report withUnsaved(long revision, String doubt) {
    return new Report(
            stopped,
            disk,
            logEnd,
            committed,
            whole,
            witness,
            doubts,
            release,
            startRevision,
            new Trace(
                trace.cluster(),
                trace.voters(),
                trace.digests(),
                trace.traits().withBackedUp(revision)))
        .told(disk, List.of(doubt));
  }

  /// {@return whether its log ends with writes, not noted as committed, that another log lacks}
  public boolean hasEndBeyond(Report other) {
    return whole.revision() > committed.revision()
        && (whole.revision() > other.whole.revision()
            || trace.findParting(other.trace, whole.revision()).isPresent());
  }

  /// {@return the doubts that remain when a quorum's whole logs have given that revision}
  ///
  /// @param logged the highest revision in those logs. A disk that has committed more, or was
  ///     forced, shows that they have not seen all
  /// @param loggedIndex the same for their entries
  List<String> doubtsBeyondLogs(long revision, long logged, long loggedIndex) {
    return doubts.stream()
        .filter(
            doubt ->
                StoredSentences.isBeyondQuorum(doubt)
                    || trace.traits().isForced()
                    || committed.revision() > logged
                    || trace.traits().certainIndex() > loggedIndex
                    || trace.traits().backedUpRevision() > revision)
        .toList();
  }

  public Label label() {
    return whole
        .into(committed.into(trace.into(Plan.blank()), "committed-"), "")
        .withAll("stopped", stopped.stream().toList())
        .with("disk", disk)
        .with("log-end", logEnd)
        .withAll("witness", witness.stream().toList())
        .withAll("doubt", doubts)
        .with(ReleaseFields.RELEASE, ReleaseFields.release(release))
        .withAll(ReleaseFields.NEWER, ReleaseFields.newer(release))
        .with("start", startRevision);
  }

  /// {@return the voters that its disk knows}
  public Roster roster() {
    return new Roster(
        trace.cluster(), committed.revision(), committed.end().index(), trace.voters());
  }
}
