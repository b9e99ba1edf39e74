package io.fireweed.recovery.node;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalSurvey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Errand;
import io.fireweed.host.Progress;
import io.fireweed.recovery.check.OldCopyCheck;
import io.fireweed.recovery.check.StoppedMember;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.recovery.saved.OtherRepository;
import io.fireweed.recovery.saved.TimedRead;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.Roster;
import io.fireweed.restore.point.ScratchFolders;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Runs [OldCopyCheck] for the guard: while no quorum serves, a member must not start below the
/// revision at which a backup has seen it.
///
/// Nobody watches the guard, and its refusal can keep a whole cluster down. So unlike `node start`,
/// it allows the start in these cases:
///
/// - The repository has no backups of the directory's cluster, as when its disk is not mounted.
/// - The repository or the directory cannot be read in time.
/// - The directory was restored by hand, which may give the member its old ids.
/// - The operator has accepted the directory, and this machine has not backed up since.
///
/// @param notes receives each part of the check that could not be done
public record OldCopyGuard(Machine machine, Consumer<Finding> notes, InstantSource clock) {
  private static final Disk DISK = new LocalDisk();
  private static final Duration STORE_LIMIT = Duration.ofSeconds(5);

  /// The guard's unit has 30 seconds, of which the plans may have taken 5.
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /// The work file with the time, in milliseconds, of the last start that the operator accepted.
  private static final String ACCEPTED = ".accepted";

  /// Lets the guard allow the directory, which it is about to be asked about by `member.start`.
  static void accept(WorkFiles files, Instant now) throws IOException {
    files.write(ACCEPTED, Bytes.ofUtf8(now.toEpochMilli() + "\n"));
  }

  /// {@return why etcd must not start on this directory}
  ///
  /// @param answering the repositories that have just answered the guard
  public Optional<RefusedException> findObjection(
      Settings settings, Set<String> answering, ScratchFolders folders) {
    String name = machine.cluster().name();
    try {
      if (!answering.contains(settings.repository()) || findStopped().isEmpty()) {
        return Optional.empty();
      }
      return TimedRead.start(
              settings,
              settings.repository(),
              LIMIT,
              repository -> {
                Catalog catalog =
                    new Errand<>(
                            "backups",
                            STORE_LIMIT,
                            () -> Catalog.readRecent(repository, name + "/"))
                        .await();
                try (OtherRepository other =
                    settings
                        .second()
                        .filter(answering::contains)
                        .map(second ->
                            OtherRepository.at(
                                second,
                                settings,
                                settings.keys(),
                                name,
                                "",
                                _ -> noteSkipped("the second repository cannot be read")))
                        .orElse(OtherRepository.NONE)) {
                  return findObjection(catalog, other, folders);
                }
              })
          .await();
    } catch (IOException | RuntimeException failure) {
      noteSkipped(FailureText.of(failure));
      return Optional.empty();
    }
  }

  /// {@return why etcd must not start on this directory, by backups that were read already}
  public Optional<RefusedException> findObjection(
      Catalog catalog, OtherRepository other, ScratchFolders folders) throws IOException {
    Optional<Long> cluster =
        findStopped().map(WalMetadata::clusterId).filter(catalog::hasBackupsOf);
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    String name = machine.cluster().name();
    try (Scratch scratch = folders.newScratch()) {
      CommandContext context =
          LocalContext.startingChecks(
                  machine,
                  Optional.empty(),
                  NodeOptions.ClusterChoice.OF_THE_BACKUPS,
                  new Backups(catalog, name, scratch, Progress.NONE, other, Optional.empty()),
                  new Plans(catalog.repository(), name),
                  Waiter.collecting(notes),
                  clock)
              .context();
      return findOldCopy(context, StoppedMember.of(context, cluster.get())).map(Finding::refusal);
    }
  }

  private Optional<Finding> findOldCopy(CommandContext context, StoppedMember member)
      throws IOException {
    OldCopyCheck copy = new OldCopyCheck(context, member);
    List<Head> beyond = copy.headsBeyondDb();
    if (beyond.isEmpty() || isAccepted(context.files(), context.backups().catalog())) {
      return Optional.empty();
    }
    WalSurvey log = LenientWal.scan(DISK, machine.place().walDir());
    // A recovery plan has its own token, so no restore by hand gives the ids of its cluster.
    if (context.plans().findMaker(member.cluster()).isEmpty() && isRestoredSince(log, beyond)) {
      return Optional.empty();
    }
    Optional<Finding> found = findBehind(copy, beyond, log);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    try (ClientProbe probe = member.probeAllKnownAddresses()) {
      return found.filter(_ -> probe.findServing(member.cluster()).isEmpty());
    }
  }

  private Optional<WalMetadata> findStopped() throws IOException {
    DiskDirectories directories = new DiskDirectories(DISK, machine.place());
    Optional<WalMetadata> own = directories.findWholeIdentity();
    return own.isPresent() && !directories.isInUse() ? own : Optional.empty();
  }

  /// This machine's next backup records the accepted directory, or begins a history that
  /// contradicts the earlier ones. Only this machine's own clock is compared.
  private boolean isAccepted(WorkFiles files, Catalog catalog) throws IOException {
    Optional<Instant> accepted =
        files
            .find(ACCEPTED)
            .map(bytes -> bytes.toUtf8().strip())
            .filter(text -> text.matches("\\d{1,18}"))
            .map(text -> Instant.ofEpochMilli(Long.parseLong(text)));
    return accepted.isPresent()
        && catalog.folders().stream()
            .filter(folder -> folder.machine().equals(machine.id()))
            .flatMap(folder -> folder.head().stream())
            .noneMatch(head -> head.reached().isAfter(accepted.get()));
  }

  /// A restore writes a log that ends with a raft snapshot in term 1, and the first leader has a
  /// higher term. Once it has run, a restored member differs from an old copy of an earlier
  /// restored member only in that it ran after the backups.
  private boolean isRestoredSince(WalSurvey log, List<Head> heads) throws IOException {
    if (log.snapshots().stream().noneMatch(point -> point.term() == 1)) {
      return false;
    }
    Instant seen = heads.stream().map(Head::reached).max(Comparator.naturalOrder()).orElseThrow();
    for (Path file : DISK.list(log.directory())) {
      if (file.toString().endsWith(".wal")
          && Files.getLastModifiedTime(file).toInstant().isAfter(seen)) {
        return true;
      }
    }
    return log.log().lastTerm().orElse(1) == 1;
  }

  /// A replay copies the db, which may take too long. It is needless if the log has too few entries
  /// beyond the db, since each entry adds at most one revision.
  private static Optional<Finding> findBehind(OldCopyCheck copy, List<Head> heads, WalSurvey log)
      throws IOException {
    Optional<Roster> db = copy.context().directories().findRoster().filter(_ -> log.isWhole());
    if (db.isPresent()) {
      long unapplied = Math.max(0, log.log().lastIndex() - db.get().index());
      Optional<Finding> certain = copy.findBehind(heads, db.get().revision() + unapplied);
      if (certain.isPresent()) {
        return certain;
      }
    }
    Optional<Long> replayed = copy.member().directory().findRevision();
    return replayed.isPresent() ? copy.findBehind(heads, replayed.get()) : Optional.empty();
  }

  private void noteSkipped(String cause) {
    notes.accept(
        new Finding(
            Code.CHECK_SKIPPED, "cannot tell whether the directory is an old copy: " + cause, ""));
  }
}
