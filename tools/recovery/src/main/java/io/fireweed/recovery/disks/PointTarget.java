package io.fireweed.recovery.disks;

import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.evidence.EarlierReports;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Traits;
import io.fireweed.restore.salvage.LogPosition;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The restore point of a recovery plan, with which directories are compared.
///
/// @param isLate whether the point was chosen without this machine's disk report
record PointTarget(
    CommandContext context, Plan plan, RecoveryPoint point, String memberName, boolean isLate) {

  /// Compares the directory that was the data directory. Its keys are compared only if the disk
  /// reports do not already show whether the point has them.
  Optional<DiskLoss> findLossInReported(SeenDirectory own) throws IOException {
    Optional<DiskLoss> loss = findLossByRevision(own);
    return loss.isEmpty() && needsComparison(own) ? findOtherWrites(own) : loss;
  }

  /// Compares another directory of the member. An old one is judged only by its revision.
  Optional<DiskLoss> findLossInNeighbour(SeenDirectory other) throws IOException {
    Optional<DiskLoss> loss = findLossByRevision(other);
    return loss.isEmpty() && other.isRecent() ? findOtherWrites(other) : loss;
  }

  /// Finds writes in an old directory that the operator could not know of when choosing `--at`. A
  /// member whose machine took no part in the plan may have accepted them since.
  Optional<DiskLoss> findUnknownToPlan(SeenDirectory directory) throws IOException {
    Optional<Long> made = plan.findClusterId();
    long known =
        context.restores().all().stream()
            .filter(record -> made.equals(Optional.of(record.clusterId())))
            .mapToLong(RestoreRecord::reached)
            .min()
            .orElse(point.candidate().revision());
    Gap since =
        Gap.above(
            known,
            "the backups reached %d when the plan went back; its cluster may have run since"
                .formatted(known));
    Optional<DiskLoss> loss = directory.findLossIn(since.without(directory.start().revision()));
    List<Peer> voters = directory.voters();
    if (loss.isEmpty()
        && !voters.isEmpty()
        && WriteComparison.mayBeForced(plan.definition().oldVoters(), voters)) {
      return Optional.of(DiskLoss.Kind.OTHER_MEMBERS);
    }
    return loss;
  }

  private Optional<DiskLoss> findLossByRevision(SeenDirectory directory) throws IOException {
    Plan first = firstReplacingPlan(directory);
    if (!first.id().equals(plan.id())) {
      return directory.findLossIn(gapsAfterPointOf(first, directory));
    }
    // A majority of intact logs has every committed write, whatever an unreadable directory holds.
    if (isLate && !plan.hasQuorumOfLogs() && directory.findRevision().isEmpty()) {
      return Optional.of(DiskLoss.Kind.UNREADABLE);
    }
    List<Gap> gaps = new ArrayList<>(isLate ? gapsAfterPointOf(first, directory) : List.of());
    findGapOfRestore(directory).ifPresent(gaps::add);
    findGapOfBump(directory).ifPresent(gaps::add);
    return directory.findLossIn(gaps);
  }

  /// Returns the first recovery plan that has replaced a directory's cluster, or the current plan
  /// if no plan has.
  private Plan firstReplacingPlan(SeenDirectory directory) throws IOException {
    Optional<Long> cluster = directory.findCluster();
    for (Plan earlier : context.plans().all()) {
      if (earlier.hasReplaced()
          && cluster.filter(earlier.definition().oldClusters()::contains).isPresent()) {
        return earlier;
      }
    }
    return plan;
  }

  /// Returns the revisions beyond the restore point from which a directory's cluster was recovered.
  ///
  /// @param first the first recovery plan that has replaced the directory's cluster
  private List<Gap> gapsAfterPointOf(Plan first, SeenDirectory directory) throws IOException {
    Optional<RecoveryPoint> then = first.findRecoveryPoint();
    if (then.isEmpty() || first.definition().at().isPresent()) {
      return List.of();
    }
    // A restore point above the first recovery's revision bump belongs to a later cluster, so its
    // revision cannot be compared with the old directory's revision.
    long reached =
        Stream.of(then.get(), point)
            .mapToLong(RecoveryPoint::reachedRevision)
            .filter(revision -> revision < then.get().startRevision())
            .max()
            .orElseThrow();
    return Gap.above(reached, "came too late for the point " + reached)
        .without(directory.start().revision());
  }

  /// Finds the revisions that an earlier restore of the newest backup has missed.
  private Optional<Gap> findGapOfRestore(SeenDirectory directory) throws IOException {
    return bumpsFrom(directory.findCluster().orElse(0L)).stream()
        .filter(RestoreRecord::isOfNewestPoint)
        .max(Comparator.comparingLong(RestoreRecord::revision))
        .map(restore -> Gap.after(restore).below(restore.startRevision()));
  }

  private List<RestoreRecord> bumpsFrom(long cluster) throws IOException {
    return context.restores().bumpsFrom(cluster, point.candidate().revision());
  }

  /// Finds the revisions beyond the backups, if the restore point comes from a disk that was
  /// restored with a revision bump under the same cluster id. The bump has compacted the revisions
  /// by which the two disks could be compared.
  private Optional<Gap> findGapOfBump(SeenDirectory directory) throws IOException {
    Report source = plan.reports().get(point.source());
    if (source == null || !directory.isOf(source.trace().cluster())) {
      return Optional.empty();
    }
    long bump = source.trace().traits().bumpRevision();
    String reason =
        "may have writes that the point lacks: that is from %s, which was restored with a bump to %d"
            .formatted(point.source(), bump);
    return bump == 0
        ? Optional.empty()
        : Optional.of(new Gap(point.candidate().last().to(), bump, reason));
  }

  /// Returns whether a directory must be compared with the restore point itself, because the disk
  /// reports cannot prove that the point has its writes. Reports have digests only of recent
  /// revisions that are not compacted.
  private boolean needsComparison(SeenDirectory directory) throws IOException {
    Report own = plan.reports().get(memberName);
    Report source = plan.reports().get(point.source());
    if (isLate || own == null || source == null || !isReportOf(directory, own)) {
      return true;
    }
    if (StoredSentences.hasLossOf(point, memberName)) {
      return false;
    }
    // A db without its WAL, or a different WAL, may have appeared since this machine's disk report,
    // which then says nothing about the directory.
    if (own.trace().cluster() == 0 || directory.logEnd() != own.logEnd()) {
      return true;
    }
    if (isBehindWithUsers(own)
        || mayHaveOtherUsers(own.trace().traits(), source.trace().traits())) {
      return true;
    }
    if (!memberName.equals(point.source()) && mayHaveDiverged(own, source)) {
      return true;
    }
    return mayBeForced(directory) || mayPredateRestore(directory, own.trace().cluster());
  }

  private static boolean isReportOf(SeenDirectory directory, Report own) throws IOException {
    return !StoredSentences.isOfKeptDirectory(own)
        && own.trace().cluster() == directory.findCluster().orElse(0L);
  }

  /// Returns whether a disk is behind the backups, and its report lists etcd users or roles. Such a
  /// report proposes the backups as the restore point, so even if it is chosen, the point may lack
  /// the disk's users.
  private static boolean isBehindWithUsers(Report own) {
    boolean isBehind = own.whole().end().equals(LogPosition.START);
    return isBehind && !own.trace().traits().users().isEmpty();
  }

  private static boolean mayHaveOtherUsers(Traits own, Traits source) {
    return own.authRevision() > source.loggedAuthRevision() || own.mayHaveOtherUsersThan(source);
  }

  private boolean mayHaveDiverged(Report own, Report source) throws IOException {
    if (!own.doubts().isEmpty() || own.trace().traits().isForced()) {
      return true;
    }
    boolean isAheadOfBackups = own.committed().revision() > own.committed().last().to();
    return isAheadOfBackups && !isComparable(own, source);
  }

  /// Returns whether two disk reports can be compared at every revision since the backups. The last
  /// revision alone proves too little, because members that have diverged may accept the same
  /// write.
  private boolean isComparable(Report own, Report source) throws IOException {
    long saved = EarlierReports.findCompared(plan, memberName).orElse(own.committed().last().to());
    long last = own.committed().revision();
    return own.trace().isComparable(source.trace(), Math.min(saved + 1, last), last);
  }

  /// Returns whether a directory may date from before an earlier restore. A disk report does not
  /// compare the writes that lie before a restore's revision bump.
  private boolean mayPredateRestore(SeenDirectory directory, long cluster) throws IOException {
    return !firstReplacingPlan(directory).id().equals(plan.id())
        || context.backups().catalog().hasSeveralClusters(cluster)
        || !bumpsFrom(cluster).isEmpty();
  }

  /// Returns whether the restore point may come from a member that left the directory's cluster
  /// through `--force-new-cluster`.
  private boolean mayBeForced(SeenDirectory directory) throws IOException {
    Report source = plan.reports().get(point.source());
    List<Peer> reported = source == null ? List.of() : source.trace().voters();
    return directory.mayBeForcedInto(reported.isEmpty() ? plan.definition().oldVoters() : reported);
  }

  private Optional<DiskLoss> findOtherWrites(SeenDirectory directory) throws IOException {
    try {
      return compareWithPoint(directory);
    } catch (CorruptException | NotFoundException | RefusedException expired) {
      context
          .waiter()
          .warnSkipped(
              directory.path()
                  + " could not be compared with the point: "
                  + FailureText.of(expired));
      return Optional.of(DiskLoss.Kind.TARGET_UNREADABLE);
    }
  }

  private Optional<DiskLoss> compareWithPoint(SeenDirectory directory) throws IOException {
    try {
      return compare(directory, Optional.empty());
    } catch (RefusedException refusal) {
      if (refusal.code().equals(Optional.of(Code.KEYS_NEEDED)) && plan.hasReplaced()) {
        return compareWithCluster(directory, refusal);
      }
      throw refusal;
    }
  }

  /// Compares a directory with the recovered cluster when the restore point cannot be decrypted.
  /// Most machines have no decryption key, so that failure is no sign of a loss. The cluster still
  /// has every key and user of the point that nobody has changed since.
  private Optional<DiskLoss> compareWithCluster(SeenDirectory directory, RefusedException encrypted)
      throws IOException {
    Optional<Long> made = plan.findClusterId();
    try (ClientProbe probe = context.probeClients(List.of(), ClientProbe.Wait.FOR_ALL)) {
      Optional<ClientProbe.Responder> serving =
          probe.findServing(id -> made.equals(Optional.of(id)));
      if (serving.isEmpty()) {
        // Waiting for the recovered cluster does not help if a later restore has replaced it.
        if (probe.findServing(id -> !made.equals(Optional.of(id))).isPresent()) {
          throw encrypted;
        }
        throw new UnavailableException(
            Code.NO_QUORUM,
            "cannot look for missing writes in %s: the restore point is encrypted, and the recovered cluster does not answer; that directory is unchanged"
                .formatted(directory.path()),
            "run the command again once the cluster has a quorum, or name the recovery kit with --identity");
      }
      Optional<DiskLoss> loss = compare(directory, serving);
      context
          .waiter()
          .warnSkipped(
              "%s was compared with the running cluster, because the restore point cannot be read without the recovery kit; keys and users that have changed since the recovery were not fully checked"
                  .formatted(directory.path()));
      return loss;
    }
  }

  private Optional<DiskLoss> compare(
      SeenDirectory directory, Optional<ClientProbe.Responder> standIn) throws IOException {
    UncommittedTail tail = plan.has(Step.DROP, "") ? UncommittedTail.DROP : UncommittedTail.KEEP;
    try (DbOperations.Later later = context.dbOperations().later(plan, point, standIn)) {
      return directory.findLossIn(later, mayBeForced(directory), tail);
    }
  }
}
