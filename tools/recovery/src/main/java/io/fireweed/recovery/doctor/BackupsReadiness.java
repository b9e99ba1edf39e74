package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.RepositoryProblem;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.QuotaCheck;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.backup.workdir.Spool;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.host.Progress;
import io.fireweed.recovery.check.RepositoryCheck;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.doctor.Readiness.State;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.node.OpenPhase;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.point.BackupLag;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Builds the newest restore point, and checks the keys and the room that a recovery needs for it.
record BackupsReadiness(Machine machine, OtherRepository other, Instant now, Checklist checks) {
  void examine(Catalog catalog, Optional<String> history, Scratch scratch, Progress progress)
      throws IOException {
    Plans plans = new Plans(catalog.repository(), machine.cluster().name());
    plans
        .findOpen(now)
        .ifPresent(open ->
            checks.add(
                Part.BACKUPS,
                State.FAILED,
                new Finding(
                    Code.RECOVERY_IN_PROGRESS,
                    "plan " + open.id() + " is still open, and a recovery would follow it",
                    Advice.of("see it: ")
                        .run("fireweed recover status REPO")
                        .and("; if it is not wanted: ")
                        .run("fireweed recover cancel REPO"))));
    Optional<ReplacedBackups> here = ReplacedBackups.find(catalog, plans.cluster(), now);
    (here.isPresent()
            ? here
            : other.findRunning(
                catalog, plans.all(), head -> ReplacedBackups.isAlarming(head, now)))
        .ifPresent(replaced ->
            checks.add(
                Part.BACKUPS,
                State.FAILED,
                new Finding(replaced.code(), replaced.text(), replaced.hint())));
    Duration every =
        FormerAddresses.heads(catalog)
            .map(Head::every)
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    Overview overview = Overview.of(catalog, now, Optional.of(Alarms.silence(every)));
    for (RepositoryProblem problem : overview.findings()) {
      if (problem.isAboutLaterWrites()) {
        // Such writes make a recovery refuse only if the restore was of the newest point. A restore
        // of an earlier point has left writes out on purpose.
        boolean stopsRecovery =
            plans.findOutdated(catalog, overview.generations().getFirst()).isPresent();
        checks.add(
            Part.BACKUPS,
            stopsRecovery ? State.FAILED : State.WARNING,
            new Finding(problem.code(), problem.text(), BackupHints.ACCEPT));
      } else if (problem.subject() == RepositoryProblem.Subject.KEYS) {
        checks.add(
            Part.KEYS,
            State.FAILED,
            new Finding(problem.code(), problem.text(), BackupHints.SWITCH_KEYS));
      } else if (problem.subject() != RepositoryProblem.Subject.SETTINGS) {
        // Wrong settings are left out here, because MachinesReadiness reports them.
        checks.add(
            Part.BACKUPS,
            State.FAILED,
            new Finding(
                problem.code(), problem.text(), Advice.of("see: ").run("fireweed points REPO")));
      }
    }
    List<ObjectName> bases =
        catalog.folders().stream().flatMap(folder -> folder.all(ObjectKind.BASE).stream()).toList();
    boolean isEncrypted = bases.stream().anyMatch(ObjectName::isEncrypted);
    Keys keys = catalog.repository().keys();
    if (isEncrypted && !keys.hasRecipient()) {
      checks.add(Part.KEYS, State.FAILED, RepositoryCheck.NO_RECIPIENTS);
    }
    long dbBytes = 0;
    if (isEncrypted && !keys.hasIdentity()) {
      checks.add(
          Part.KEYS,
          State.WARNING,
          new Finding(
              Code.KEYS_NEEDED,
              "the backups are encrypted, and were not opened, so Kubernetes' Secrets were not checked either: a recovery needs the recovery kit",
              "to try it, run this command again with --identity"));
    } else {
      Backups backups = new Backups(catalog, machine.cluster().name(), scratch, progress);
      OpenPhase.Draft draft =
          new OpenPhase(backups, plans)
              .draft(new Moment.Latest(), history, Optional.empty(), Optional.empty(), now);
      dbBytes = draft.dbBytes();
      draft
          .losses()
          .forEach(loss ->
              checks.add(
                  Part.BACKUPS,
                  State.FAILED,
                  new Finding(
                      Code.WRITES_MISSING,
                      loss.text(),
                      Advice.of("see: ").run("fireweed verify REPO"))));
      checks.ok(
          Part.KEYS,
          isEncrypted ? "the identity opens the newest point" : "the backups are not encrypted");
      checks.ok(
          Part.BACKUPS,
          "revision "
              + draft.revision()
              + " was built, for "
              + Peer.names(draft.definition().members()));
      checks.attempt(
          Part.KEYS,
          () ->
              checks.addAll(
                  SecretsReadiness.examine(machine, backups, backups.build(draft.definition()))));
    }
    long size = dbBytes;
    QuotaCheck quota = QuotaCheck.of(catalog);
    quota
        .findWarning(size)
        .ifPresent(full ->
            checks.add(Part.ROOM, quota.isExceededBy(size) ? State.FAILED : State.WARNING, full));
    checks.attempt(
        Part.ROOM,
        () -> {
          new DiskDirectories(new LocalDisk(), machine.place())
              .requireRoom(size, 0, scratch.fresh("room"));
          new WorkFiles.OnDisk(new LocalDisk(), machine).requireRoom();
          checks.ok(Part.ROOM, "a second db fits beside the data, and one in the temporary folder");
        });
  }

  /// Checks that the backups have not stopped while the cluster goes on.
  void examineLag(OpenRepository repository, Optional<String> history, InstantSource clock)
      throws IOException {
    try (BackupLag lag = new BackupLag(repository, new Moment.Latest(), history, _ -> {}, clock)) {
      Catalog _ = lag.list();
      lag.findOfSameCluster().ifPresent(found -> checks.add(Part.BACKUPS, State.FAILED, found));
    }
  }

  void examineSpools() {
    try {
      Spool.allAside(machine.workDir(), machine.cluster().name(), machine.id())
          .forEach(aside -> checks.add(Part.BACKUPS, State.WARNING, aside));
    } catch (IOException unread) {
      checks.add(
          Part.BACKUPS,
          State.WARNING,
          new Finding(
              Code.CHECK_SKIPPED,
              "the spools were not checked: " + FailureText.of(unread),
              "run this as root, as a recovery does"));
    }
  }
}
