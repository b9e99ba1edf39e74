package io.fireweed.recovery.build;

import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.point.write.QuotaCheck;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.Users;
import io.fireweed.backup.workdir.Spool;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.checksum.Crc32c;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.peers.NewMember;
import io.fireweed.format.schema.AuthKey;
import io.fireweed.format.schema.AuthRows;
import io.fireweed.format.schema.BumpRecord;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.schema.hash.RowChecksum;
import io.fireweed.format.wal.RestoreRelease;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.context.ClientNotes;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.Placement;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.cluster.RestoreReport;
import io.fireweed.restore.later.UsersDecision;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.PlanDefinition;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.plan.Report;
import io.fireweed.restore.plan.Rewind;
import io.fireweed.restore.point.RepositoryRestore;
import io.fireweed.restore.salvage.DbEvidence;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.Salvage;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.Survivor;
import io.fireweed.restore.salvage.UncommittedTail;
import io.fireweed.restore.secrets.PointSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Performs a recovery's work on dbs and logs, using the real files of this machine.
public record LocalDbOperations(
    CommandContext context, Backups backups, Disk disk, DiskDirectories directories, PlanDb planDb)
    implements DbOperations {

  @Override
  public void requireRoom(long dbBytes) throws IOException {
    directories.requireRoom(dbBytes, backups.bytesAtDestination(), backups.scratch().fresh("room"));
  }

  @Override
  public void uploadSpool(Plan plan) throws IOException {
    Machine machine = context.machine();
    int count =
        Spool.copyAll(
            machine.workDir(),
            machine.cluster().name(),
            machine.id(),
            backups.repository(),
            context.generationOf(plan).folders());
    if (count > 0) {
      context.waiter().say("stored " + count + " objects that waited in this machine's spool");
    }
  }

  @Override
  public void requireCurrentRewind(Plan plan) throws IOException {
    Optional<Rewind> rewind = plan.definition().rewind();
    if (rewind.isPresent()) {
      new OutdatedRewind(context, backups, plan, rewind.get()).requireNone();
    }
  }

  @Override
  public Report report(Plan plan, Optional<MemberDir> place, Optional<String> stopped)
      throws IOException {
    BuiltPoint point = backups.build(plan.definition());
    return new DiskSalvage(context, backups, plan, point)
        .report(place, directories.logEnd(), stopped, release(point), context.now());
  }

  /// Returns the etcd release for which the new member is built: the configured release, or else
  /// the release that the backups recorded. If etcd was taken back by one release since, that is
  /// chosen. Both releases start on its data, so no harm is done if the wrong program was asked.
  private EtcdRelease release(BuiltPoint point) throws IOException {
    Optional<EtcdRelease> configured = context.machine().member().release();
    if (configured.isPresent()) {
      return configured.get();
    }
    ClusterMetadata around = point.metadata();
    String seen =
        around.members().stream()
            .filter(row -> row.name().equals(context.machine().name()))
            .findFirst()
            .map(row -> around.versions().get(row.id().value()))
            .orElse(point.version());
    EtcdRelease saved = EtcdRelease.find(seen).orElse(EtcdRelease.V3_7);
    return context
        .process()
        .findInstalledRelease()
        .filter(installed -> installed.minor() == saved.minor() - 1)
        .orElse(saved);
  }

  @Override
  public Optional<Revisions> findExtent(MemberDir place, UncommittedTail tail) throws IOException {
    return findIn(place, tail, Revisions::of);
  }

  @Override
  public Users users(Plan plan, RecoveryPoint recoveryPoint) throws IOException {
    return planDb.read(plan, recoveryPoint, (_, rows) -> Users.of(rows));
  }

  @Override
  public boolean hasAuthentication(PlanDefinition definition) throws IOException {
    try (SnapshotImage image = SnapshotImage.open(disk, backups.build(definition).file());
        ReadTx tx = image.db().read()) {
      return AuthKey.isEnabled(tx);
    }
  }

  @Override
  public boolean hasAuthentication(MemberDir place) throws IOException {
    return findIn(place, UncommittedTail.KEEP, AuthKey::isEnabled).orElse(false);
  }

  @Override
  public boolean isWhole(MemberDir place) throws IOException {
    try {
      Survivor found =
          DiskSalvage.salvage(backups)
              .inquest(List.of(place), Optional.empty())
              .survivors()
              .getFirst();
      return found.isWitness() && found.dbs().stream().anyMatch(DbEvidence.Whole.class::isInstance);
    } catch (Fault unreadable) {
      warnUnlessEmptyOrInUse(place, unreadable);
      return false;
    }
  }

  @Override
  public List<Long> findVoting(MemberDir place) throws IOException {
    try {
      Inquest inquest = DiskSalvage.salvage(backups).inquest(List.of(place), Optional.empty());
      return inquest.survivors().getFirst().isWitness()
          ? inquest.evidence().electorate().voters()
          : List.of();
    } catch (Fault unreadable) {
      warnUnlessEmptyOrInUse(place, unreadable);
      return List.of();
    }
  }

  @Override
  public Optional<Misfit> findMisfit(MemberDir place) throws IOException {
    try {
      Survivor found = Survivor.look(disk, 0, place);
      return found.dbs().getFirst() instanceof DbEvidence.Foreign foreign
          ? Optional.of(new Misfit.OtherDb(foreign.reason()))
          : found.findLogDamage().map(Misfit.DamagedLog::new);
    } catch (Fault unreadable) {
      warnUnlessEmptyOrInUse(place, unreadable);
      return Optional.empty();
    }
  }

  private void warnUnlessEmptyOrInUse(MemberDir place, Fault cause) throws IOException {
    if (!(cause instanceof NotFoundException) && !directories.isInUse(place)) {
      warnUnreadable(place, cause);
    }
  }

  private void warnUnreadable(MemberDir place, Fault cause) {
    context
        .waiter()
        .warnSkipped("what " + place.dataDir() + " holds is not known: " + FailureText.of(cause));
  }

  interface Reading<T> {
    T of(ReadTx tx) throws IOException;
  }

  /// Reads a value from a directory's db after replaying its log. If the directory cannot be read,
  /// a warning is given and the result is empty.
  <T> Optional<T> findIn(MemberDir place, UncommittedTail tail, Reading<T> reading)
      throws IOException {
    return findWithLog(place, tail, (tx, _) -> reading.of(tx));
  }

  /// Reads a value from a db and its log. The log is absent while the member runs.
  interface LogReading<T> {
    T of(ReadTx tx, Optional<Inquest> log) throws IOException;
  }

  <T> Optional<T> findWithLog(MemberDir place, UncommittedTail tail, LogReading<T> reading)
      throws IOException {
    return findWithLog(place, tail, backups.scratch().fresh("old.db"), reading);
  }

  /// @param file the temporary db file in which the directory's log is replayed
  private <T> Optional<T> findWithLog(
      MemberDir place, UncommittedTail tail, Path file, LogReading<T> reading) throws IOException {
    try {
      if (directories.isInUse(place)) {
        try (DbFile db = DbFile.open(disk, place.db());
            ReadTx tx = db.read()) {
          return Optional.of(reading.of(tx, Optional.empty()));
        }
      }
      Salvage salvage = DiskSalvage.salvage(backups);
      Inquest inquest = new LogBase(context, backups).of(place);
      try (Salvage.Trial trial = salvage.trial(inquest, file)) {
        List<Loss> _ = trial.replay(SalvagePlan.decide(inquest.evidence(), tail));
        try (ReadTx tx = trial.read()) {
          return Optional.of(reading.of(tx, Optional.of(inquest)));
        }
      }
    } catch (UnavailableException ofStore) {
      throw ofStore;
    } catch (Fault unreadable) {
      warnUnreadable(place, unreadable);
      return Optional.empty();
    }
  }

  @Override
  public Later later(
      Plan plan, RecoveryPoint recoveryPoint, Optional<ClientProbe.Responder> standIn) {
    return new DiskComparison.WithPoint(
        this, plan, recoveryPoint, standIn.map(serving -> new ClusterSnapshot(backups, serving)));
  }

  @Override
  public Later later(
      ClientProbe.Responder serving, Optional<ClusterGeneration> saved, boolean isSuspect) {
    return new DiskComparison.WithCluster(this, serving, saved, isSuspect);
  }

  @Override
  public Ancestry compare(MemberDir earlier, MemberDir later) throws IOException {
    return findWithLog(
            later,
            UncommittedTail.KEEP,
            backups.scratch().fresh("later.db"),
            (after, _) -> compareWithDb(earlier, after))
        .orElse(Ancestry.UNSHOWN);
  }

  private Ancestry compareWithDb(MemberDir earlier, ReadTx after) throws IOException {
    return findWithLog(
            earlier,
            UncommittedTail.DROP,
            (before, log) ->
                judge(before, after, Agreement.UNKNOWN, DiskComparison.passwordsOf(before, log)))
        .orElse(Ancestry.UNSHOWN);
  }

  /// {@return whether the later db has all writes of the earlier one}
  ///
  /// A key that is gone from the later db is normally no sign of a loss, since clients may have
  /// deleted it. Such keys count only if the earlier db's revision lies in a gap of the backups or
  /// beyond their end, where no backup can confirm its writes.
  Ancestry judge(ReadTx earlier, ReadTx later, Agreement saved, Users.Passwords passwords)
      throws IOException {
    long revision = HashKv.currentRevision(earlier);
    List<Folder> folders = new ArrayList<>();
    for (Folder folder : backups.catalog().folders()) {
      folders.add(backups.catalog().listedAt(folder, revision));
    }
    boolean hasEarlierBackup =
        folders.stream()
            .flatMap(folder -> folder.data().stream())
            .anyMatch(name -> name.to() < revision);
    boolean isMissedByBackups =
        hasEarlierBackup && folders.stream().allMatch(folder -> folder.holders(revision).isEmpty());
    Ancestry found = Ancestry.of(earlier, later, saved, passwords);
    return isMissedByBackups ? found.strictly(earlier, later) : found;
  }

  @Override
  public boolean hasLaterUsers(MemberDir built, Plan plan, RecoveryPoint recoveryPoint)
      throws IOException {
    if (findIn(built, UncommittedTail.KEEP, Ancestry::authRevisionOf).orElse(0L) <= 1) {
      return false;
    }
    Optional<UsersDecision> chosen = plan.definition().findUsers();
    try (Later point = later(plan, recoveryPoint, Optional.empty())) {
      Optional<AuthRows> given =
          chosen.isPresent()
              ? chosen.get().findRows(backups.catalog(), backups.scratch())
              : Optional.empty();
      if (given.isPresent()) {
        return findIn(built, UncommittedTail.KEEP, AuthRows::of)
            .filter(rows -> !rows.equals(given.get()))
            .isPresent();
      }
      return point.of(built, UncommittedTail.KEEP).equals(Optional.of(Ancestry.HAS_OTHER_USERS));
    } catch (CorruptException | NotFoundException | RefusedException unbuilt) {
      context
          .waiter()
          .warnSkipped(
              "the users in %s were not compared with those that plan %s gave it: %s"
                  .formatted(built.dataDir(), plan.id(), FailureText.of(unbuilt)));
      return false;
    }
  }

  @Override
  public void carryOver(Plan earlier, Plan plan, ObjectName tail) throws IOException {
    backups.copy(earlier.tailPrefix(), plan.tailPrefix(), tail);
  }

  @Override
  public long prepare(Plan plan, RecoveryPoint recoveryPoint) throws IOException {
    return backups.build(plan, recoveryPoint.candidate()).contents().status().sizeBytes();
  }

  @Override
  public Staged stage(Plan plan, RecoveryPoint recoveryPoint, NewCluster cluster, NewMember member)
      throws IOException {
    Machine machine = context.machine();
    BuiltPoint point = backups.build(plan, recoveryPoint.candidate());
    point.warnings().forEach(text -> context.waiter().say("warning: " + text));
    context
        .waiter()
        .say(
            "building "
                + machine.name()
                + " at revision "
                + point.revision()
                + (point.provenRevision() > 0
                    ? " (confirmed up to " + point.provenRevision() + ")"
                    : "")
                + ", moved up to "
                + recoveryPoint.startRevision()
                + ", for etcd "
                + recoveryPoint.release().label());
    if (QuotaCheck.wasFull(point)) {
      context.waiter().say("the NOSPACE alarm of the old cluster is not restored");
    }
    QuotaCheck.of(backups.catalog()).findWarning(point).ifPresent(context.waiter()::warn);
    MemberDir stage = directories.clearStage();
    RestorePlan restore =
        new RestorePlan(
                point.file(),
                cluster,
                List.of(new Placement(member, stage)),
                Proof.DIGEST,
                new Bump.To(recoveryPoint.startRevision()),
                recoveryPoint.release(),
                Optional.of(recoveryPoint.release()))
            .amended(backups.amendment(plan.definition(), point));
    RestoreReport _ =
        restoreOf(point).execute(disk, restore, backups.scratch(), backups.progress());
    planDb.noteStaged(plan, point, stage);
    // The Secrets are sampled now, because they are checked only after etcd has started on the
    // point's file.
    PointSecrets _ = planDb.secrets(plan, recoveryPoint);
    new RecoveryMark(plan.id(), machine.name(), machine.id(), plan.expected()).write(disk, stage);
    return new Staged(
        stage,
        point.contents().status().unsignedHash(),
        hashAtStart(point, restore, recoveryPoint.startRevision(), stage),
        usersAndLeasesIn(stage.db()));
  }

  private long usersAndLeasesIn(Path db) throws IOException {
    try (DbFile file = DbFile.open(disk, db);
        ReadTx tx = file.read()) {
      return Integer.toUnsignedLong(RowChecksum.ofUsersAndLeases(tx));
    }
  }

  /// Returns the HashKV that the new member will have at its start. A restore point holds only live
  /// keys, so the revision bump adds just one record to the point's known hash. The db is hashed
  /// again if there is no bump, if the record replaces an earlier bump, or if keys were left out.
  private long hashAtStart(BuiltPoint point, RestorePlan restore, long revision, MemberDir stage)
      throws IOException {
    if (revision > point.revision()
        && !point.contents().status().hasBumpRecord()
        && restore.amendment().leftOut().isEmpty()) {
      return Integer.toUnsignedLong(
          Crc32c.update(
              point.contents().hashKv().hash(),
              new BumpRecord(Revision.of(revision)).rowKey().segment()));
    }
    try (DbFile file = DbFile.open(disk, stage.db());
        ReadTx tx = file.read()) {
      return HashKv.computeCurrent(tx).unsignedHash();
    }
  }

  @Override
  public void requireUnchanged(RecoveryPoint recoveryPoint, long hash, OptionalLong usersAndLeases)
      throws IOException {
    Path db = directories.place().db();
    if (!disk.exists(db) || hasRun(recoveryPoint)) {
      return;
    }
    // A service manager may have started the member while its db was being checked, and a changed
    // db is no damage then.
    if (!isIntact(db, hash, usersAndLeases) && !hasRun(recoveryPoint)) {
      throw new CorruptException(
          Code.DATA_DIR_DAMAGED,
          db
              + " has changed while this machine waited for the others, so the member was not started; the backups and the old directory are unchanged",
          Advice.of(
                  "that disk may be failing. Once the other members run, this replaces the member, and loses no write: ")
              .run("fireweed node join --directory ignore"));
    }
  }

  private boolean isIntact(Path db, long hash, OptionalLong usersAndLeases) throws IOException {
    try (DbFile file = DbFile.open(disk, db);
        ReadTx tx = file.readDamaged(file.current())) {
      return Checker.check(tx).isClean()
          && HashKv.computeCurrent(tx).unsignedHash() == hash
          && (usersAndLeases.isEmpty() || usersAndLeases.getAsLong() == usersAndLeasesIn(db));
    } catch (CorruptException unreadable) {
      return false;
    }
  }

  /// Returns whether a newly built member has been started. Until its first start, its log has
  /// exactly one entry for each voter.
  private boolean hasRun(RecoveryPoint recoveryPoint) throws IOException {
    return directories.isInUse() || directories.logEnd() != recoveryPoint.voters().size();
  }

  @Override
  public MemberDir stageEmpty(WalMetadata identity) throws IOException {
    MemberDir stage = directories.clearStage();
    disk.createDirectories(stage.snapDir());
    WalWriter.create(disk, stage.walDir(), identity, RestoreRelease.V3_4.dialect()).close();
    return stage;
  }

  @Override
  public void recordRestore(Plan plan, RecoveryPoint recoveryPoint, ClusterId made)
      throws IOException {
    // A restore point does not know of later backups, so the last revision that a plan with `--at`
    // undoes is looked up in the repository.
    long undoneUpTo =
        plan.definition().at().isEmpty() ? 0 : context.generationOf(plan).lastRevision();
    BuiltPoint _ =
        planDb.read(
            plan,
            recoveryPoint,
            (point, rows) -> {
              restoreOf(point)
                  .recordOnce(
                      rows,
                      made,
                      recoveryPoint.startRevision(),
                      undoneUpTo,
                      plan.definition().findDroppedLocks(),
                      plan.definition().findUsers(),
                      plan.definition().time());
              return point;
            });
  }

  @Override
  public Optional<Finding> checkSecrets(Plan plan, RecoveryPoint recoveryPoint) throws IOException {
    return new SecretsReview(context, backups, planDb).carryOut(plan, recoveryPoint);
  }

  @Override
  public ClientNotes review(Plan plan, RecoveryPoint recoveryPoint, Optional<MemberDir> late)
      throws IOException {
    Optional<KubeadmFolder> folder = context.machine().findKubeadm();
    return folder.isEmpty()
        ? ClientNotes.NONE
        : new KubernetesReview(this, folder.get(), plan, recoveryPoint).carryOut(late);
  }

  private RepositoryRestore restoreOf(BuiltPoint point) {
    return new RepositoryRestore(backups.catalog(), point);
  }
}
