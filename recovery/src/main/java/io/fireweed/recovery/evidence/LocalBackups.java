package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.rows.Users;
import io.fireweed.archive.standby.StandbyPoint;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.Node;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.Comparison;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.compare.Source;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.plan.Verdict;
import io.fireweed.restore.point.PointCheck;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Compares the point of a recovery with this machine's work directory and standby.
///
/// They have more if the storage was unreachable, or if the repository is an old copy or is not
/// mounted.
public record LocalBackups(Node node, Plan plan) {

  /// {@return the checks of a point at this revision} A plan that goes back in time lacks nothing.
  public Map<Source, Policy.Check> checksAt(long revision) {
    boolean isNewest = plan.opening().at().isEmpty();
    return Map.of(
        Source.WORK_DIRECTORY, () -> isNewest ? findKept(revision) : Optional.empty(),
        Source.STANDBY, () -> isNewest ? findInStandby(revision) : Optional.empty());
  }

  /// {@return what this machine must add to its report, because the repository lacks it}
  ///
  /// Without a disk that may have those writes, this refuses instead.
  public Optional<Lack> findForReport(BackupView.Saved saved) throws IOException {
    if (StoredSentences.mayConcernRevisions(saved.losses())
        || node.options().access() != NodeOptions.Access.SHARED) {
      return Optional.empty();
    }
    Policy policy =
        node.options().directory() == NodeOptions.Directory.ASK
                && node.directories().findWholeIdentity().isEmpty()
            ? Policy.REPORT_WITHOUT_DISK
            : Policy.REPORT_WITH_DISK;
    return policy
        .enforce(checksAt(saved.revision()), lack -> hintFor(lack, saved.revision()))
        .values()
        .stream()
        .findFirst();
  }

  private String hintFor(Lack lack, long revision) throws IOException {
    OtherRepository other = node.backups().other();
    return (other.revision() > revision
            ? "the other repository has more: fireweed recover cancel REPO; then this command on every machine "
                + other.switching()
            : "correct repository: if it names an old copy, or mount its disk")
        + ". To go on without those writes, run the command again with --directory use"
        + (lack.advice().isEmpty() ? "" : ". Or, " + lack.advice());
  }

  /// The standby is only mentioned if the work directory does not show the loss already.
  private Optional<Lack> findInStandby(long revision) throws IOException {
    Optional<StandbyPoint> standby =
        node.backups()
            .findStandby()
            .filter(one -> !RestoreGraph.isBumpBetween(revision, one.revision()));
    return standby.isEmpty() || findKept(revision).isPresent()
        ? Optional.empty()
        : PointCheck.findInStandby(
            standby.get(),
            new Comparison(node.backups().catalog(), node.generationOf(plan), revision));
  }

  /// {@return the changes of users and roles that the point lacks} This waits until the point is
  /// chosen, because a disk may supply them.
  public Optional<String> findUsers(Verdict verdict) throws IOException {
    Optional<Head> kept =
        plan.opening().at().isPresent() ? Optional.empty() : findLast().map(KeptHead::head);
    long known = kept.flatMap(Head::findKnownAuthRevision).orElse(0L);
    if (known <= 1) {
      return Optional.empty();
    }
    Head last = kept.orElseThrow();
    Optional<Head> stored =
        node.generationOf(plan).folders().stream()
            .flatMap(folder -> folder.head().stream())
            .max(Comparator.comparingLong(Head::appliedIndex))
            .filter(head -> head.clusterId() == last.clusterId() && last.hasLaterUsersThan(head));
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    // `auth enable` is the only change that does not raise the revision.
    boolean wasEnabled =
        stored.get().findKnownAuthRevision().equals(Optional.of(known))
            && last.accountsSeen().equals(last.accounts());
    Users point = node.dbOperations().users(plan, verdict);
    return Optional.of(
            "this machine has backed up changes of users or roles that the point lacks; the storage was unreachable then, or the repository is an old copy")
        .filter(
            _ ->
                point.revision() < known
                    || (point.revision() == known && wasEnabled && !point.isEnabled()));
  }

  /// {@return the writes of an earlier cluster that this machine saved and a restore missed} The
  /// bump of that restore hides them from a comparison of revisions.
  public Optional<String> findBeforeBump(Verdict verdict) throws IOException {
    if (plan.opening().at().isPresent()
        || node.options().directory() == NodeOptions.Directory.IGNORE) {
      return Optional.empty();
    }
    Optional<KeptHead> last = node.files().findLastHead();
    for (KeptHead kept : node.files().keptHeads()) {
      boolean counts = kept.spooled().isPresent() || last.equals(Optional.of(kept));
      Optional<RestoreRecord> heir =
          counts && kept.head().rivals().isEmpty()
              ? findRestoreOf(kept, verdict)
              : Optional.empty();
      if (heir.filter(restore -> lacks(restore, kept)).isPresent()) {
        return Optional.of(
            "this machine has saved revision %d of history %s, with keys or users that the cluster lacks since it was restored from revision %d; they are in that history, or in the spool in %s"
                .formatted(
                    kept.revision(),
                    Bytes.ofUtf8(kept.head().history()),
                    heir.get().revision(),
                    node.machine().workDir().resolve(kept.job())));
      }
    }
    return Optional.empty();
  }

  /// {@return the last restore that leads from a head's cluster to the point} Nothing if this
  /// machine took part in it, because the loss was reported then.
  private Optional<RestoreRecord> findRestoreOf(KeptHead kept, Verdict verdict) throws IOException {
    Optional<RestoreRecord> heir =
        node.restores().from(kept.head().clusterId()).reversed().stream()
            .filter(one -> plan.opening().oldClusters().contains(one.clusterId()))
            .filter(one -> !RestoreGraph.isBumpBetween(kept.revision(), one.revision()))
            .filter(
                one ->
                    kept.revision() < one.startRevision()
                        && one.startRevision() <= verdict.offer().revision())
            .findFirst();
    return heir.isPresent()
            && node.plans()
                .findMaker(heir.get().clusterId())
                .filter(maker -> maker.has(Step.IN, node.machine().name()))
                .isPresent()
        ? Optional.empty()
        : heir;
  }

  /// A restore of an earlier point leaves later writes behind on purpose.
  private static boolean lacks(RestoreRecord restore, KeptHead kept) {
    return restore.lacks(kept.revision())
        || (restore.isOfNewestPoint()
            && kept.head().findKnownAuthRevision().orElse(0L) > restore.reachedAuth());
  }

  private Optional<Lack> findKept(long revision) throws IOException {
    return findLast()
        .filter(kept -> kept.revision() > revision)
        .map(
            kept ->
                new Lack(
                    kept.revision(),
                    "this machine has backed up revision %d, and the repository ends at %d"
                        .formatted(kept.revision(), revision),
                    ""));
  }

  private Optional<KeptHead> findLast() throws IOException {
    List<String> line = node.generationOf(plan).folders().stream().map(Folder::history).toList();
    List<String> known = node.backups().catalog().folders().stream().map(Folder::history).toList();
    Optional<Long> made = plan.findClusterId();
    return node.files().keptHeads().stream()
        .filter(kept -> !made.equals(Optional.of(kept.head().clusterId())))
        .max(KeptHead.ORDER)
        .filter(kept -> kept.head().rivals().isEmpty())
        .filter(
            kept -> line.contains(kept.head().history()) || !known.contains(kept.head().history()));
  }
}
