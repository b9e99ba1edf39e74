package io.fireweed.restore.salvage;

import io.fireweed.format.bbolt.CheckReport;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.SnapshotSeal;
import io.fireweed.format.bbolt.SnapshotSink;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.hash.KeyHistory;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.format.schema.hash.StatusVisitor;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.Waiting;
import io.fireweed.restore.salvage.BaseCandidate.Lineage;
import io.fireweed.restore.salvage.BaseCandidate.Source;
import io.fireweed.restore.salvage.SalvageReport.Replayed;
import io.fireweed.storage.apply.Applier;
import io.fireweed.storage.apply.ApplyRules;
import io.fireweed.storage.apply.ApplyRules.FailingReads;
import io.fireweed.storage.apply.Footprint;
import io.fireweed.storage.apply.NewerEntries;
import io.fireweed.storage.auth.PasswordHasher;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Carries out a [SalvagePlan]: copies the base, replays the chain on the copy, reads the result
/// back, and publishes it as a db snapshot.
///
/// While it works, everything is in `.<output>.salvage` beside the output. That file takes the name
/// of the output when it is proven; it is removed after a failure, and replaced by the next attempt
/// if this one was killed.
public final class Salvage {
  /// Entries in one transaction of the copy.
  private static final int BATCH = 10_000;

  /// Up to so many entries need no index of all keys. A trial replays them in memory, where they
  /// may add so many bytes.
  private static final long FEW_ENTRIES = 2_000;

  private static final long FEW_ENTRIES_BYTES = 8L << 30;

  /// How far into a log the first cluster version is looked for.
  private static final long VERSION_SEARCH_ENTRIES = 10_000;

  /// How far back from its end a log is looked at for the keys written last.
  private static final long LAST_ENTRIES = 1_000;

  private final Disk disk;
  private final PasswordHasher hasher;
  private final Progress progress;
  private final Optional<EtcdVersion> members;

  public Salvage(Disk disk, PasswordHasher hasher, Progress progress) {
    this(disk, hasher, progress, Optional.empty());
  }

  /// @param members the version that they ran, if that is known; files do not name the patch
  public Salvage(
      Disk disk, PasswordHasher hasher, Progress progress, Optional<EtcdVersion> members) {
    this.members = members;
    this.disk = disk;
    this.hasher = hasher;
    this.progress = progress;
  }

  /// Looks at everything that was given, without changing it. A directory without any file is
  /// passed over if there are others.
  ///
  /// @param places data directories, at least one
  /// @param snapshot an older db snapshot
  public Inquest inquest(List<MemberDir> places, Optional<Path> snapshot) throws IOException {
    List<Survivor> survivors = new ArrayList<>();
    List<Path> empty = new ArrayList<>();
    for (MemberDir place : places) {
      if (isEmpty(place)) {
        empty.add(place.dataDir());
      } else {
        survivors.add(Survivor.look(disk, survivors.size(), place));
        requireItsLog(survivors.getLast());
      }
    }
    if (survivors.isEmpty()) {
      survivors.add(Survivor.look(disk, 0, places.getFirst()));
      empty.removeFirst();
    }
    Optional<DbEvidence.Whole> older = Optional.empty();
    if (snapshot.isPresent()) {
      older = Optional.of(OlderSnapshot.require(disk, snapshot.get()));
    }
    Histories histories = Histories.of(disk, survivors, progress);
    List<Survivor> compared =
        histories.isOne() ? DbComparison.of(disk, survivors).survivors() : survivors;
    return new Inquest(disk, compared, older, histories, empty);
  }

  /// Refuses a log from elsewhere that contradicts the db, if the db's own log lies beside it.
  private void requireItsLog(Survivor survivor) throws IOException {
    MemberDir usual = MemberDir.of(survivor.place().dataDir());
    if (survivor.dbs().getFirst() instanceof DbEvidence.Foreign
        && !usual.equals(survivor.place())) {
      Survivor beside = Survivor.look(disk, 0, usual);
      if (beside.log() instanceof LogEvidence.Present && !beside.wholeDbs().isEmpty()) {
        throw new RefusedException(
            "%s is not the log of %s: it belongs to another cluster, or to another generation of this one"
                .formatted(survivor.place().walDir(), usual.db()),
            "its own lies beside it. If etcd ran on that one, name %s as --wal-dir or member.wal-dir. If the db was restored after the other log was written, that log has the later writes; move %s to another disk, and run the command again"
                .formatted(usual.walDir(), usual.memberDir()));
      }
    }
  }

  /// A newly formatted disk has the directory `lost+found`, and still counts as empty.
  private boolean isEmpty(MemberDir place) throws IOException {
    return disk.kind(place.dataDir()) == FileKind.DIRECTORY
        && place.files(disk).stream().allMatch(file -> file.path().endsWith("lost+found"));
  }

  /// {@return how far the directories of one history lead, if they lead anywhere}
  ///
  /// Rebuilds their state beside the output, and removes it.
  public Optional<Extent> extent(Inquest inquest, List<Survivor> group, Path output)
      throws IOException {
    Inquest one = inquest.only(group);
    Path work = workFile(output);
    disk.delete(work);
    try {
      SalvagePlan plan = SalvagePlan.decide(one.evidence(), UncommittedTail.KEEP);
      rebuild(one, plan, work);
      try (DbFile image = DbFile.open(disk, work)) {
        StatusHash status = readBack(image);
        return Optional.of(
            new Extent(status.revision(), status.userKeyCount(), one.last(LAST_ENTRIES)));
      }
    } catch (Fault nothing) {
      return Optional.empty();
    } finally {
      disk.delete(work);
    }
  }

  private static Path workFile(Path output) {
    Path absolute = output.toAbsolutePath();
    return absolute.resolveSibling("." + absolute.getFileName() + ".salvage");
  }

  /// {@return the plan with the losses that show without a replay}
  ///
  /// @throws io.fireweed.format.fault.NewerEtcdException if the replay would meet an unknown entry
  public SalvagePlan foresee(Inquest inquest, SalvagePlan plan) throws IOException {
    Optional<EtcdRelease> newer =
        EtcdRelease.of(version(inquest, plan, plan.base().source().state()))
            .filter(EtcdRelease::isNewerThanKnown);
    for (LogChain.Stretch stretch : plan.replay().map(LogChain::stretches).orElse(List.of())) {
      try (EntryCursor entries =
          inquest.piece(stretch.fragment()).read(disk, stretch.first(), stretch.last())) {
        while (newer.isPresent() && entries.next()) {
          NewerEntries.requireKnown(entries.entry(), newer.get());
        }
      }
    }
    return inquest.foresee(plan);
  }

  /// Writes the result.
  ///
  /// @throws FileAlreadyExistsException if the output exists
  public SalvageReport carryOut(Inquest inquest, SalvagePlan plan, Path output) throws IOException {
    if (disk.exists(output)) {
      throw new FileAlreadyExistsException(output.toString());
    }
    Path absolute = output.toAbsolutePath();
    Path work = workFile(output);
    disk.delete(work);
    try {
      Rebuilt rebuilt = rebuild(inquest, plan, work);
      Proven proven = prove(work);
      SnapshotSeal.close(disk, work, proven.digest());
      AtomicFile.publish(disk, work, absolute);

      return new SalvageReport(
          output,
          judged(inquest, plan, rebuilt, proven.status().revision()),
          inquest.survivors(),
          baseRevision(plan.base()),
          proven.status().revision(),
          rebuilt.replayed(),
          rebuilt.withoutReads(),
          proven.status(),
          proven.digest());
    } finally {
      disk.delete(work);
    }
  }

  /// Writes the state of a plan as a plain db, for a caller that goes on with it, and forces it or
  /// removes it. {@return the losses}
  public List<Loss> writeDb(Inquest inquest, SalvagePlan plan, Path db) throws IOException {
    Rebuilt rebuilt = rebuild(inquest, plan, db);
    try (DbFile image = DbFile.open(disk, db)) {
      return judged(inquest, plan, rebuilt, readBack(image).revision()).losses();
    }
  }

  private static SalvagePlan judged(
      Inquest inquest, SalvagePlan plan, Rebuilt rebuilt, long revision) {
    SalvagePlan judged = inquest.replayedTo(plan, revision);

    if (rebuilt.inDispute() > 0) {
      judged = judged.with(new Loss.InDispute(rebuilt.inDispute()));
    }
    return rebuilt.refused() > 0
        ? judged.with(new Loss.RefusedInDispute(rebuilt.refused()))
        : judged;
  }

  /// @param withoutReads see [Applier#revisionsWithoutReads]
  /// @param inDispute see [Applier#revisionsInDispute]
  /// @param refused see [Applier#refusalsInDispute]; 0 if the patch is known
  private record Rebuilt(
      List<Replayed> replayed, long withoutReads, long inDispute, long refused) {}

  private Rebuilt rebuild(Inquest inquest, SalvagePlan plan, Path work) throws IOException {
    try (Copy copy = new Copy(inquest, plan, work, Optional.empty())) {
      return copy.replay(plan);
    }
  }

  /// {@return a scratch db in which plans can be tried} Closing it deletes the db.
  public Trial trial(Inquest inquest, Path work) {
    return new Trial(inquest, work);
  }

  /// The states of some plans, one after the other, for a caller that checks every row that it
  /// uses. Nothing is read back or published, and a plan that only adds entries to the last costs
  /// only those.
  public final class Trial implements AutoCloseable {
    private final Inquest inquest;
    private final Path work;
    private Optional<Copy> copy = Optional.empty();

    private Trial(Inquest inquest, Path work) {
      this.inquest = inquest;
      this.work = work;
    }

    /// Brings the state to that of a plan. {@return its losses}
    ///
    /// @param plan if there was one before, that has dropped the uncommitted entries
    public List<Loss> replay(SalvagePlan plan) throws IOException {
      if (copy.isEmpty() || !copy.get().leadsTo(plan)) {
        close();
        copy = Optional.of(new Copy(inquest, plan, work, findPrivateCopy(plan)));
      }
      Rebuilt rebuilt = copy.orElseThrow().replay(plan);
      try (ReadTx tx = read()) {
        return judged(inquest, plan, rebuilt, KeyHistory.last(tx).main()).losses();
      }
    }

    /// A member's db lacks the entries of a tenth of a second, which change few of its pages.
    private Optional<DiskFile> findPrivateCopy(SalvagePlan plan) throws IOException {
      Optional<DbEvidence.Whole> base = plan.base().source().state();
      if (base.isEmpty() || !isShort(inquest, plan)) {
        return Optional.empty();
      }
      try (DbFile source = DbFile.open(disk, base.get().path());
          ReadTx tx = source.readAt(base.get().meta())) {
        return Optional.of(tx.copyPrivately(2 * tx.sizeBytes() + FEW_ENTRIES_BYTES));
      } catch (FileSystemException noAddresses) {
        return Optional.empty();
      }
    }

    /// {@return the state of the last plan} It must be closed before the next.
    public ReadTx read() throws IOException {
      return copy.orElseThrow().db.read();
    }

    @Override
    public void close() throws IOException {
      Optional<Copy> last = copy;
      copy = Optional.empty();
      try (Closeable _ = () -> disk.delete(work)) {
        if (last.isPresent()) {
          last.get().close();
        }
      }
    }
  }

  /// A copy of a plan's base, open for its entries.
  private final class Copy implements AutoCloseable {
    private final Inquest inquest;
    private final EtcdVersion version;
    private final Db db;
    private final Applier applier;
    private SalvagePlan last;

    /// @param inMemory takes the place of the file `work`
    Copy(Inquest inquest, SalvagePlan plan, Path work, Optional<DiskFile> inMemory)
        throws IOException {
      Optional<DbEvidence.Whole> base = plan.base().source().state();
      if (base.isPresent() && inMemory.isEmpty()) {
        copy(base.get(), work);
      }
      this.inquest = inquest;
      this.last = plan;
      this.version = version(inquest, plan, base);
      DbOptions options =
          (base.isPresent() ? DbOptions.existing() : DbOptions.create())
              .with(DbOptions.Durability.BY_CALLER);
      this.db =
          inMemory.isPresent()
              ? Db.over(inMemory.get(), DbOptions.copy())
              : Db.open(disk, work, options);
      try {
        if (plan.base().source() instanceof Source.Snapshot(_, Lineage lineage)
            && lineage == Lineage.RESTORED) {
          RestoredState.settle(db, inquest.founding(), plan.base().index());
        }
        this.applier =
            Applier.open(
                db,
                rules(version),
                hasher,
                isShort(inquest, plan)
                    ? inquest.footprintAfter(plan.base().index())
                    : Footprint.everything());
      } catch (IOException | RuntimeException failure) {
        db.close();
        throw failure;
      }
    }

    /// A plan that drops the uncommitted entries replays a prefix of what any other plan replays.
    boolean leadsTo(SalvagePlan next) throws IOException {
      return next.base().equals(last.base())
          && next.limit() >= last.limit()
          && version(inquest, next, next.base().source().state()).equals(version);
    }

    Rebuilt replay(SalvagePlan plan) throws IOException {
      last = plan;
      List<Replayed> replayed = new ArrayList<>();
      for (LogChain.Stretch stretch : plan.replay().map(LogChain::stretches).orElse(List.of())) {
        replayed.add(Salvage.this.replay(inquest, stretch, plan.limit(), applier));
      }
      applier.commit();
      return new Rebuilt(
          replayed,
          applier.revisionsWithoutReads(),
          applier.revisionsInDispute(),
          findPatch(version).isPresent() ? 0 : applier.refusalsInDispute());
    }

    @Override
    public void close() throws IOException {
      try (db) {
        applier.close();
      }
    }
  }

  /// {@return whether the logs have only a few entries beyond the base}
  private static boolean isShort(Inquest inquest, SalvagePlan plan) {
    return inquest.logs().stream()
        .allMatch(log -> log.survey().log().lastIndex() - plan.base().index() <= FEW_ENTRIES);
  }

  private ApplyRules rules(EtcdVersion version) {
    return ApplyRules.of(findPatch(version).orElse(version)).with(FailingReads.TAKE_OUT);
  }

  /// {@return the members' version, if it is of the release that the files name}
  private Optional<EtcdVersion> findPatch(EtcdVersion ofFiles) {
    return members.filter(
        known -> known.major() == ofFiles.major() && known.minor() == ofFiles.minor());
  }

  private Replayed replay(Inquest inquest, LogChain.Stretch stretch, long limit, Applier applier)
      throws IOException {
    long before = applier.revision();
    long inBatch = 0;
    try (EntryCursor cursor =
        inquest.piece(stretch.fragment()).read(disk, stretch.first(), stretch.last())) {
      while (cursor.next()) {
        applier.apply(cursor.entry());
        if (++inBatch == BATCH) {
          applier.commit();
          inBatch = 0;
          progress.update(
              "replaying entries", applier.consistentIndex(), limit, Progress.Unit.ITEMS);
        }
      }
    }
    return new Replayed(
        stretch.fragment().member(), stretch.first(), stretch.last(), before, applier.revision());
  }

  private EtcdVersion version(Inquest inquest, SalvagePlan plan, Optional<DbEvidence.Whole> base)
      throws IOException {
    Optional<EtcdVersion> version = Optional.empty();
    if (base.isPresent()) {
      try (DbFile file = DbFile.open(disk, base.get().path());
          ReadTx tx = file.readAt(base.get().meta())) {
        version = LogVersion.ofDb(tx);
      }
    }
    if (version.isEmpty() && plan.replay().isPresent()) {
      version = versionInLog(inquest, plan.replay().get());
    }
    return version.orElse(LogVersion.ASSUMED);
  }

  private Optional<EtcdVersion> versionInLog(Inquest inquest, LogChain chain) throws IOException {
    long until = chain.first() + VERSION_SEARCH_ENTRIES;
    for (LogChain.Stretch stretch : chain.stretches()) {
      long last = Math.min(stretch.last(), until);
      try (EntryCursor cursor =
          inquest.piece(stretch.fragment()).read(disk, stretch.first(), last)) {
        while (cursor.next()) {
          Optional<EtcdVersion> version = LogVersion.ofEntry(cursor.entry());
          if (version.isPresent()) {
            return version;
          }
        }
      }
    }
    return Optional.empty();
  }

  private void copy(DbEvidence.Whole base, Path work) throws IOException {
    try (DbFile source = DbFile.open(disk, base.path());
        ReadTx tx = source.readAt(base.meta());
        DiskFile target = disk.create(work)) {
      tx.copyTo(new Appender(target, tx.sizeBytes(), "copying the base"));
    }
  }

  /// What the finished image was found to be.
  private record Proven(StatusHash status, Bytes digest) {}

  /// Reads the finished image back, every page and row, not what was meant to be written. Meanwhile
  /// one thread computes its digest, and one waits for the device to take it.
  private Proven prove(Path work) throws IOException {
    SnapshotSeal.trim(disk, work);
    try (DbFile image = DbFile.open(disk, work);
        ExecutorService others = Executors.newFixedThreadPool(2)) {
      Future<Bytes> digest = others.submit(() -> Sha256Trailer.of(image.image()));
      Future<Path> forced = others.submit(() -> force(work));
      StatusHash status = readBack(image);
      Waiting.on(forced);
      return new Proven(status, Waiting.on(digest));
    }
  }

  private Path force(Path work) throws IOException {
    try (DiskFile file = disk.openWrite(work)) {
      file.force();
      return work;
    }
  }

  private static StatusHash readBack(DbFile image) {
    try (ReadTx tx = image.read();
        StatusVisitor visitor = new StatusVisitor(tx)) {
      CheckReport report = Checker.check(tx, visitor);
      if (!report.isClean()) {
        throw new CorruptException(
            image.path() + ": read back after writing: " + report.findings().getFirst().message(),
            "the disk may be failing: write to another one");
      }
      return visitor.finish(tx.sizeBytes());
    }
  }

  static long baseRevision(BaseCandidate base) {
    return base.source().state().map(DbEvidence.Whole::revision).orElse(0L);
  }

  /// Writes the pieces of a snapshot to a file, one after the other.
  private final class Appender implements SnapshotSink {
    private final DiskFile file;
    private final long total;
    private final String step;
    private long position;

    Appender(DiskFile file, long total, String step) {
      this.file = file;
      this.total = total;
      this.step = step;
    }

    @Override
    public void write(MemorySegment bytes) throws IOException {
      long size = bytes.byteSize();
      long piece = 64 << 20;
      for (long at = 0; at < size; at += piece) {
        long length = Math.min(piece, size - at);
        file.write(bytes.asSlice(at, length).asByteBuffer(), position);
        position += length;
        progress.update(step, position, total, Progress.Unit.BYTES);
      }
    }
  }
}
