package io.fireweed.recovery.evidence;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.rows.Users;
import io.fireweed.archive.standby.StandbyPoint;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.saved.BackupView;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.compare.Comparison;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.compare.Policy;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.compare.Source;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Step;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.point.PointCheck;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Compares the restore point of a recovery with this machine's work directory and standby.
///
/// The work directory and the standby are ahead of the repository if the storage was unreachable,
/// or if the repository is an old copy or is not mounted.
public record LocalBackups(CommandContext context, Plan plan) {

  /// Returns the checks that look for writes beyond a revision in the work directory and the
  /// standby. They find nothing for a plan with `--at`, which leaves later writes out on purpose.
  public Map<Source, Policy.Check> checksAt(long revision) {
    boolean isNewest = plan.definition().at().isEmpty();
    return Map.of(
        Source.WORK_DIRECTORY, () -> isNewest ? findInWorkDirectory(revision) : Optional.empty(),
        Source.STANDBY, () -> isNewest ? findInStandby(revision) : Optional.empty());
  }

  /// Finds writes that this machine has backed up and the repository lacks, so that the machine's
  /// disk report can mention them.
  ///
  /// The recovery is refused instead if the machine has no data directory that may hold those
  /// writes, unless the operator has passed `--directory`.
  public Optional<Lack> findForReport(BackupView.Saved saved) throws IOException {
    if (StoredSentences.mayConcernRevisions(saved.losses().stream().map(Advice::text).toList())
        || context.options().access() != NodeOptions.Access.SHARED) {
      return Optional.empty();
    }
    Policy policy =
        context.options().directory() == NodeOptions.Directory.ASK
                && context.directories().findWholeIdentity().isEmpty()
            ? Policy.REPORT_WITHOUT_DISK
            : Policy.REPORT_WITH_DISK;
    return policy
        .enforce(checksAt(saved.revision()), lack -> hintFor(lack, saved.revision()))
        .values()
        .stream()
        .findFirst();
  }

  private Advice hintFor(Lack lack, long revision) throws IOException {
    OtherRepository other = context.backups().other();
    return (other.revision() > revision
            ? Advice.of("the other repository has more: ")
                .run("fireweed recover cancel REPO")
                .and("; then this command on every machine " + other.switching())
            : Advice.of("correct repository: if it names an old copy, or mount its disk"))
        .and(". To go on without those writes, run the command again with --directory use")
        .and(lack.advice().isEmpty() ? Advice.NONE : Advice.of(". Or, ").and(lack.advice()));
  }

  /// Finds writes in the standby db beyond a restore point's revision. Nothing is found if the work
  /// directory already shows missing writes, or if the standby is a whole revision bump ahead.
  private Optional<Lack> findInStandby(long revision) throws IOException {
    Optional<StandbyPoint> standby =
        context
            .backups()
            .findStandby()
            .filter(one -> !RestoreGraph.isBumpBetween(revision, one.revision()));
    if (standby.isEmpty() || findInWorkDirectory(revision).isPresent()) {
      return Optional.empty();
    }
    return PointCheck.findInStandby(
        standby.get(),
        new Comparison(context.backups().catalog(), context.generationOf(plan), revision));
  }

  /// Describes changes of users or roles that this machine has backed up and the restore point
  /// lacks. This check runs after the point is chosen, because a member's disk may supply the
  /// changes.
  public Optional<String> findUsers(RecoveryPoint recoveryPoint) throws IOException {
    if (plan.definition().at().isPresent()) {
      return Optional.empty();
    }
    Optional<Head> kept = findLastOwnBackup().map(KeptHead::head);
    long known = kept.flatMap(Head::findKnownAuthRevision).orElse(0L);
    if (known <= 1) {
      return Optional.empty();
    }
    Head last = kept.orElseThrow();
    Optional<Head> stored =
        context.generationOf(plan).folders().stream()
            .flatMap(folder -> folder.head().stream())
            .max(Comparator.comparingLong(Head::appliedIndex))
            .filter(head -> head.clusterId() == last.clusterId() && last.hasLaterUsersThan(head));
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    // `auth enable` is the only change of authentication that does not raise the auth revision.
    boolean wasEnabled =
        stored.get().findKnownAuthRevision().equals(Optional.of(known))
            && last.accountsSeen().equals(last.accounts());
    Users point = context.dbOperations().users(plan, recoveryPoint);
    boolean lacksEnabling = point.revision() == known && wasEnabled && !point.isEnabled();
    if (point.revision() < known || lacksEnabling) {
      return Optional.of(
          "this machine has backed up changes of users or roles that the point lacks; the storage was unreachable then, or the repository is an old copy");
    }
    return Optional.empty();
  }

  /// Describes writes of an earlier cluster that this machine backed up and an earlier restore
  /// missed. The revision bump of that restore hides the loss from a comparison of revisions.
  public Optional<String> findBeforeBump(RecoveryPoint recoveryPoint) throws IOException {
    if (plan.definition().at().isPresent()
        || context.options().directory() == NodeOptions.Directory.IGNORE) {
      return Optional.empty();
    }
    Optional<KeptHead> last = context.files().findLastHead();
    for (KeptHead kept : context.files().keptHeads()) {
      boolean counts = kept.spooled().isPresent() || last.equals(Optional.of(kept));
      if (!counts || !kept.head().rivals().isEmpty()) {
        continue;
      }
      Optional<RestoreRecord> heir = findRestoreOf(kept, recoveryPoint);
      if (heir.isPresent() && lacks(heir.get(), kept)) {
        return Optional.of(
            "this machine has saved revision %d of history %s, with keys or users that the cluster lacks since it was restored from revision %d; they are in that history, or in the spool in %s"
                .formatted(
                    kept.revision(),
                    Bytes.ofUtf8(kept.head().history()),
                    heir.get().revision(),
                    context.machine().workDir().resolve(kept.job())));
      }
    }
    return Optional.empty();
  }

  /// Finds the last restore that leads from a cluster which this machine has backed up to the
  /// current restore point. A recovery in which this machine took part is ignored, because any loss
  /// was reported at that time.
  private Optional<RestoreRecord> findRestoreOf(KeptHead kept, RecoveryPoint recoveryPoint)
      throws IOException {
    for (RestoreRecord restore : context.restores().from(kept.head().clusterId()).reversed()) {
      if (leadsToPoint(restore, kept, recoveryPoint)) {
        return hasTakenPartIn(restore) ? Optional.empty() : Optional.of(restore);
      }
    }
    return Optional.empty();
  }

  private boolean leadsToPoint(RestoreRecord restore, KeptHead kept, RecoveryPoint recoveryPoint) {
    if (!plan.definition().oldClusters().contains(restore.clusterId())) {
      return false;
    }
    if (RestoreGraph.isBumpBetween(kept.revision(), restore.revision())) {
      return false;
    }
    return kept.revision() < restore.startRevision()
        && restore.startRevision() <= recoveryPoint.candidate().revision();
  }

  private boolean hasTakenPartIn(RestoreRecord restore) throws IOException {
    Optional<Plan> maker = context.plans().findMaker(restore.clusterId());
    return maker.isPresent() && maker.get().has(Step.IN, context.machine().name());
  }

  private static boolean lacks(RestoreRecord restore, KeptHead kept) {
    if (restore.lacks(kept.revision())) {
      return true;
    }
    // A restore of an earlier point leaves later changes of users out on purpose.
    return restore.isOfNewestPoint()
        && kept.head().findKnownAuthRevision().orElse(0L) > restore.reachedAuth();
  }

  private Optional<Lack> findInWorkDirectory(long revision) throws IOException {
    Optional<KeptHead> last = findLastOwnBackup();
    if (last.isEmpty() || last.get().revision() <= revision) {
      return Optional.empty();
    }
    KeptHead kept = last.get();
    return Optional.of(
        new Lack(
            kept.revision(),
            "this machine has backed up revision %d, and the repository ends at %d"
                .formatted(kept.revision(), revision),
            Advice.NONE));
  }

  private Optional<KeptHead> findLastOwnBackup() throws IOException {
    List<String> ofGeneration =
        context.generationOf(plan).folders().stream().map(Folder::history).toList();
    List<String> known =
        context.backups().catalog().folders().stream().map(Folder::history).toList();
    Optional<Long> made = plan.findClusterId();
    Optional<KeptHead> last =
        context.files().keptHeads().stream()
            .filter(kept -> !made.equals(Optional.of(kept.head().clusterId())))
            .max(KeptHead.ORDER);
    if (last.isEmpty() || !last.get().head().rivals().isEmpty()) {
      return Optional.empty();
    }
    String history = last.get().head().history();
    boolean isOfOtherGeneration = known.contains(history) && !ofGeneration.contains(history);
    return isOfOtherGeneration ? Optional.empty() : last;
  }
}
