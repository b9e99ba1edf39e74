package io.fireweed.backup.check.histories;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Replacements;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.tick.TickClaim;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Looks for other clusters that were saved under the same name since this history began.
///
/// The check lists all objects, so it runs only with a witness or after a sign of trouble.
///
/// The signs are an election, a pause of the runs, a run that failed or was killed, and a head that
/// a clone has replaced. The check reports a folder that contradicts this one and that no restore
/// has replaced, and a plan that has fixed the point from which this cluster is replaced.
///
/// A history with a higher revision or auth revision than the cluster is a clone's, or that of the
/// other side of a split. If only one member is left, so is one with other users at the same auth
/// revision. Such histories are also looked for during the alarm of a split, in the run that ends
/// it, and in a run that finds at most one of several members left. The new history then
/// contradicts that one, but its own parent only if the ticks in question are in this machine's
/// folder.
///
/// Ticks are listed before the linearizable read, so no clock is involved. Those with which another
/// machine's folder ends are compared with the head's tips, and after a sign of trouble with a
/// watch.
public final class SameNameCheck {

  /// A cluster that was not saved for more runs than this may have been replaced meanwhile.
  private static final int PAUSE_RUNS = 3;

  /// The head is written after the look, and another repository that is down must not delay it.
  static final Duration PATIENCE = Duration.ofSeconds(2);

  private final RunState run;
  private final Optional<Head> earlier;
  private final Bytes pending;
  private Optional<Catalog> listed = Optional.empty();
  private final Optional<NameConflict> lastConflict;
  private boolean hasFailed;
  private boolean isNewTerm;

  /// Made before the step saves.
  public SameNameCheck(RunState run) throws IOException {
    this.run = run;
    this.earlier = run.writer().findHead();
    this.pending = run.workspace().find(NameConflict.PENDING).orElse(Bytes.EMPTY);
    this.lastConflict = NameConflict.find(run.workspace());
    // A run that is killed may leave objects beyond its head.
    if (pending.isEmpty()) {
      requestCheck(run);
    }
  }

  /// Makes the next step run this check.
  public static void requestCheck(RunState run) throws IOException {
    run.workspace().keep(NameConflict.PENDING, Bytes.ofLong(1));
  }

  private boolean isDue() {
    Head head = run.writer().head();
    return mayHaveBeenDown()
        || run.writer().hasMetOtherHead()
        || earlier
            .filter(last -> last.history().equals(head.history()))
            .filter(last -> last.witnessed().equals(head.witnessed()))
            .filter(last -> last.rivals().equals(head.rivals()))
            .isEmpty();
  }

  /// Directories are swapped while members are down: then a run fails or is missed, or finds that
  /// there was an election.
  private boolean mayHaveBeenDown() {
    Instant now = run.writer().head().reached();
    return !pending.isEmpty()
        || isNewTerm
        || earlier
            .filter(last -> Duration.between(last.reached(), now).abs().compareTo(pause()) <= 0)
            .isEmpty();
  }

  private Duration pause() {
    return run.job().schedule().every().multipliedBy(PAUSE_RUNS);
  }

  private Catalog catalog() throws IOException {
    String history = run.writer().head().history();
    if (listed.stream()
        .flatMap(all -> all.folders().stream())
        .noneMatch(folder -> folder.history().equals(history))) {
      listed = Optional.of(run.readCatalog());
    }
    return listed.orElseThrow();
  }

  /// {@return why a new history must record that other machines have saved another cluster}
  ///
  /// A linearizable read gives every revision that was saved of this cluster before it. Without a
  /// record, readers would take a clone, or the other side of a split, for the newer part of this
  /// one.
  public Optional<String> findUnrecorded(ObservedCluster observed) throws IOException {
    Head head = run.writer().head();
    listed = Optional.empty();
    isNewTerm = observed.isNewTerm();
    if (head.isSplit() || earlier.filter(Head::isSplit).isPresent()) {
      return findBeyond(observed, "the cluster was split, and");
    }
    Optional<Head> last = earlier.filter(one -> one.history().equals(head.history()));
    try {
      return last.isPresent()
              && (isDue() || observed.hasLostMembers() || isClaimedBeyond(last.get()))
          ? findBeyond(observed, "a clone or another side has saved under this name: this cluster")
          : Optional.empty();
    } catch (MemberFailure | Fault | IOException unread) {
      failed(unread);
      return Optional.empty();
    }
  }

  private void failed(Exception unread) {
    hasFailed = true;
    run.noteSkipped("the other histories could not be read", unread);
  }

  /// {@return whether the cluster is idle below what an agent says to have stored} One that writes
  /// gives readers rows to compare.
  private boolean isClaimedBeyond(Head last) throws IOException {
    Head head = run.writer().head();
    return head.seenRevision() == last.seenRevision()
        && TickClaim.read(run.job().repository(), run.job().cluster().name(), head.clusterId())
            > head.seenRevision();
  }

  private Optional<String> findBeyond(ObservedCluster observed, String cause) throws IOException {
    Catalog catalog = catalog();
    long revision = observed.now().member().revision();
    LostUsers lost = new LostUsers(observed, run.keys());
    Set<String> recorded = recorded(catalog, revision);
    List<Folder> others =
        catalog.folders().stream()
            .filter(folder -> folder.head().isPresent() || folder.findNewest().isPresent())
            .filter(folder -> !recorded.contains(folder.id()))
            .toList();
    List<Folder> ahead =
        others.stream()
            .filter(folder -> folder.lastRevision() > revision || lost.areIn(folder))
            .toList();
    List<Folder> ticked = new ArrayList<>();
    for (Folder folder : others) {
      if (hasOtherTicks(folder, observed.now())) {
        ticked.add(folder);
      }
    }
    if (ahead.isEmpty() && ticked.isEmpty() && !run.keys().hasRecipient()) {
      return Optional.empty();
    }
    Predicate<Folder> isCurrent = Predicate.not(new ClusterGenerations(catalog)::isReplaced);
    Optional<Folder> found = ahead.stream().filter(isCurrent).findFirst();
    if (found.isPresent()) {
      return found.map(
          folder ->
              folder.lastRevision() > revision
                  ? "%s stood at revision %d after history %s had saved %d"
                      .formatted(cause, revision, folder.id(), folder.lastRevision())
                  : "%s lacked changes of users or roles that history %s had saved"
                      .formatted(cause, folder.id()));
    }
    return new InactiveMachines(run)
        .findContradicted(others.stream().filter(isCurrent).toList(), pause())
        .or(() -> ticked.stream().filter(isCurrent).findFirst())
        .map(
            folder ->
                "%s lacked the last writes that history %s had saved"
                    .formatted(cause, folder.id()));
  }

  /// Only one machine stores ticks, so the others' own backups may fit copies that lack those.
  private boolean hasOtherTicks(Folder folder, LinearizableRead now) throws IOException {
    Head head = run.writer().head();
    Optional<LastTick> tick =
        LastTick.find(folder)
            .filter(_ -> folder.findClusterId().equals(Optional.of(head.clusterId())));
    if (tick.isEmpty()) {
      return false;
    }
    ObjectName name = tick.get().name();
    return head.tips().find(name.to()).filter(name::contradicts).isPresent()
        || (mayHaveBeenDown()
            && earlier.filter(last -> last.revision() < name.to()).isPresent()
            && tick.get().isContradictedBy(now, run.keys()));
  }

  /// {@return the histories of which no further record need tell}
  private Set<String> recorded(Catalog catalog, long revision) {
    Head head = run.writer().head();
    Set<String> recorded = new HashSet<>(head.rivals());
    for (Folder folder : catalog.folders()) {
      Set<String> denied =
          folder.record().map(record -> record.contradicts().keySet()).orElse(Set.of());
      if (folder.id().equals(head.history())) {
        // A clone with this machine's id leaves its ticks here, and a killed run its segment.
        if (folder.lastRevision() <= revision) {
          recorded.add(folder.id());
        }
        recorded.addAll(denied);
      } else if (denied.contains(head.history())) {
        recorded.add(folder.id());
      }
    }
    return recorded;
  }

  /// Reports a second cluster, unless [ConflictingHistories] does. Every run then checks until it
  /// is gone.
  public void check() throws IOException {
    Optional<NameConflict> conflict = Optional.empty();
    try {
      if (!hasFailed && isDue() && run.writer().head().rivals().isEmpty()) {
        Optional<NameConflict> beside = findBeside();
        conflict =
            beside.isPresent()
                ? beside
                : findPlan(catalog()).map(finding -> new NameConflict(finding, List.of()));
      }
    } catch (Fault | IOException unread) {
      failed(unread);
    }
    if (hasFailed && run.writer().head().rivals().isEmpty()) {
      conflict = lastConflict;
    }
    if (conflict.isPresent()) {
      run.problem(conflict.get().finding());
      conflict.get().keep(run.workspace());
    } else {
      run.workspace().keep(NameConflict.PENDING, hasFailed ? Bytes.ofLong(1) : Bytes.EMPTY);
    }
  }

  private Optional<NameConflict> findBeside() throws IOException {
    Head head = run.writer().head();
    List<Folder> others = new ClusterGenerations(catalog()).contradicting(head);
    // A history that an earlier run has told of, or that is dated after now, is older than this
    // read.
    List<String> beside =
        others.stream()
            .flatMap(folder -> folder.record().stream())
            .filter(record -> record.replaces().containsKey(head.history()))
            .filter(
                record ->
                    record.time().isAfter(run.clock().instant())
                        || lastConflict
                            .filter(last -> last.histories().contains(record.id()))
                            .isPresent())
            .map(HistoryRecord::id)
            .toList();
    run.writer().change(last -> last.withBeside(beside));
    flagBeside(others);
    if (others.isEmpty()) {
      return Optional.empty();
    }
    boolean isReplaced =
        others.stream()
            .flatMap(folder -> folder.record().stream())
            .anyMatch(record -> record.replaces().containsKey(head.history()));
    Finding finding =
        new Finding(
            Code.SEVERAL_HISTORIES,
            "two clusters are backed up under this name: this one in history %s, and in history %s another%s; both are kept"
                .formatted(
                    head.history(),
                    others.stream()
                        .map(Folder::id)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", ")),
                    isReplaced ? " that was restored to take its place" : ""),
            "no restore chooses between them. Stop the cluster that you do not want; see both with: fireweed points REPO\nhint: "
                + BackupHints.ACCEPT);
    return Optional.of(new NameConflict(finding, others.stream().map(Folder::history).toList()));
  }

  /// A head alone would not do: a clone with this machine's id replaces it, as a later history
  /// does.
  private void flagBeside(List<Folder> others) throws IOException {
    Head head = run.writer().head();
    for (HistoryRecord record : others.stream().flatMap(one -> one.record().stream()).toList()) {
      if (record.replaces().containsKey(head.history()) && Replacements.runsBeside(head, record)) {
        String flag = run.job().machinePath() + head.history() + "/" + Catalog.BESIDE + record.id();
        run.job().repository().store().put(flag, Bytes.EMPTY);
      }
    }
  }

  /// Until the new cluster is backed up, only the plan tells of it.
  private Optional<Finding> findPlan(Catalog catalog) throws IOException {
    long cluster = run.writer().head().clusterId();
    try {
      if (run.job().recoveryRecords().isRecovered(cluster, PATIENCE, run.clock().instant())) {
        boolean hasOldToken = hasOldIdFromExtract(catalog, cluster);
        return Optional.of(
            new Finding(
                hasOldToken ? Code.CLUSTER_TOKEN_REUSED : Code.REPLACED_CLUSTER_RUNNING,
                "a recovery plan replaces this cluster, but it is still running; the new cluster will lack the writes that it accepts now",
                hasOldToken
                    ? BackupHints.NEW_TOKEN
                    : "if the plan was a rehearsal or a mistake, cancel it; else stop this cluster. See how with: fireweed recover status REPO"));
      }
    } catch (CorruptException
        | NotFoundException
        | RefusedException
        | UnsupportedException unread) {
      // Reading them again would not help, so the next run is not asked to.
      run.noteSkipped("the recovery plans could not be read", unread);
      return Optional.empty();
    }
    boolean wasRestored =
        catalog.folders().stream()
            .flatMap(folder -> folder.record().stream())
            .anyMatch(record -> record.clusterId() == cluster && record.restore().isPresent());
    return wasRestored && ConflictingHistories.abandoned(run).contains(cluster)
        ? Optional.of(
            new Finding(
                Code.REPLACED_CLUSTER_RUNNING,
                "this cluster was given up with its recovery plan, but is still running; the old members may run beside it",
                "stop its members. See which plan that is with: fireweed recover status REPO"))
        : Optional.empty();
  }

  /// {@return whether this history began with another cluster's extract, under an id used before}
  private boolean hasOldIdFromExtract(Catalog catalog, long cluster) throws IOException {
    Optional<RestoreRecord> restore =
        ConflictingHistories.findRecord(run, catalog)
            .flatMap(HistoryRecord::restore)
            .map(catalog.restores()::get);
    List<String> sameId =
        catalog.folders().stream()
            .filter(folder -> folder.findClusterId().equals(Optional.of(cluster)))
            .map(Folder::history)
            .toList();
    return catalog.extracts().stream()
        .filter(extract -> restore.filter(extract::isSameCall).isPresent())
        .anyMatch(
            extract ->
                !sameId.contains(extract.history())
                    && extract.saw().stream().anyMatch(sameId::contains));
  }
}
