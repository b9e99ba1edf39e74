package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.archive.point.AutoBump;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.point.write.QuotaCheck;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.InUse;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.peers.NewCluster;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.host.Progress;
import io.fireweed.host.Room;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.cluster.Proof;
import io.fireweed.restore.cluster.Restore;
import io.fireweed.restore.cluster.RestorePlan;
import io.fireweed.restore.cluster.RestorePreview;
import io.fireweed.restore.cluster.RestoreReport;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.directory.RevisionCeiling;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The restore of a point, with its bump and token decided and no member written yet.
///
/// Both factory methods take a plan that names the members, their directories and the required
/// checks. They replace the plan's source and bump. Without a given bump, one is computed.
public final class PointRestore implements AutoCloseable {
  private final PointOpener opener;
  private final RestorePlan plan;
  private final Optional<RepositoryPoint> saved;
  private final BackDecisions decisions;
  private final boolean isBehindEvidence;

  private PointRestore(
      PointOpener opener,
      RestorePlan plan,
      Optional<RepositoryPoint> saved,
      BackDecisions decisions,
      boolean isBehindEvidence) {
    this.opener = opener;
    this.plan = plan;
    this.saved = saved;
    this.decisions = decisions;
    this.isBehindEvidence = isBehindEvidence;
  }

  /// {@return the restore of a file or a data directory}
  ///
  /// @param known what the bump is to go beyond
  /// @throws RefusedException if a bump is to be computed from nothing but a snapshot, or if it
  ///   must grow and the members have a given token
  public static PointRestore of(
      PointOpener opener,
      RestoreSource source,
      RestorePlan members,
      Optional<Bump> given,
      KnownRevision known)
      throws IOException {
    Bump bump;
    Optional<Path> later = Optional.empty();
    if (given.isPresent()) {
      bump = given.get();
    } else {
      RevisionCeiling ceiling = ceilingOf(source);
      opener.listener().hear(new PointRemark.BumpBeyondEvidence(ceiling));
      bump = new Bump.To(ceiling.target());
      later = ceiling.later().filter(_ -> source.hasEvidence());
      later.ifPresent(path -> opener.listener().hear(new PointRemark.LaterEvidence(path)));
    }
    return new PointRestore(
        opener,
        beyond(known, members.withSource(source.file()).withBump(bump), opener),
        Optional.empty(),
        BackDecisions.NONE,
        later.isPresent());
  }

  private static RestorePlan beyond(KnownRevision known, RestorePlan usual, PointOpener opener)
      throws IOException {
    if (known.revision() == 0) {
      return usual;
    }
    long restored;
    try {
      restored = revisionOf(opener.disk(), usual.source());
    } catch (Fault damaged) {
      // The restore itself says what is wrong with the file.
      restored = 0;
    }
    Optional<Bump.By> larger = known.findLarger(usual.bump(), restored);
    if (larger.isEmpty()) {
      return usual;
    }
    if (known.waiting().isPresent()) {
      // The machines that came first may have restored this very file, and started their members.
      KnownRevision.Waiting waiting = known.waiting().get();
      RestorePlan same = usual.withBump(waiting.bumpFrom(restored));
      RestorePreview preview = new Restore(opener.disk(), Progress.NONE).preview(same);
      if (waiting.awaitsOwnMemberOf(preview.plan().cluster())) {
        return same;
      }
    }
    if (usual.naming() == RestorePlan.Naming.GIVEN && usual.cluster().members().size() > 1) {
      // A machine that knows less would build members with the same ids at another revision.
      throw new RefusedException(
          "cannot restore yet: %s, so the usual bump may let revisions run backwards; nothing was written"
              .formatted(known.told()),
          "run the command with --bump %d, on every machine that restores with this token"
              .formatted(larger.get().by()));
    }
    opener.listener().hear(new PointRemark.BumpBeyondKnown(larger.get(), known));
    return usual.withBump(larger.get());
  }

  /// {@return the restore of a moment of a repository, which is built by then}
  ///
  /// @param standby the folder of one, which is used if it fits
  /// @param search for later writes; what it finds, or the evidence has beyond the point, is then
  ///   among its losses
  /// @throws RefusedException if a place is taken, if the members do not fit on their disks, if the
  ///   users have yet to be chosen, or if an earlier restore has given other data the same cluster
  ///   id
  public static PointRestore of(
      PointOpener opener,
      PointName.InRepository name,
      RestoreSource.Evidence evidence,
      RestorePlan wanted,
      Optional<Bump> given,
      Optional<Path> standby,
      Optional<LaterWrites.Search> search,
      BackOptions options)
      throws IOException {
    // Report mistakes before gigabytes are fetched.
    new Restore(opener.disk(), Progress.NONE).requireFree(wanted);
    boolean isBumped = !given.equals(Optional.of(new Bump.None()));
    RepositoryPoint point =
        opener
            .goingBack(name, options)
            .build(
                name,
                isBumped ? PointRequest.Shape.COMPACTED : PointRequest.Shape.AS_IT_WAS,
                wanted.proof() == Proof.PAGES
                    ? PointRequest.Dissent.ACCEPTED
                    : PointRequest.Dissent.REFUSED,
                standby,
                search);
    try {
      RestoreSource source =
          new RestoreSource(opener.disk(), point.built().file(), evidence, opener.listener());
      Restore.requireRoom(wanted, point.built().contents().status().sizeBytes());
      QuotaCheck.of(point.catalog())
          .findWarning(point.built())
          .ifPresent(full -> opener.listener().hear(new PointRemark.NearQuota(full)));
      List<Advice> keyless = point.trySecrets(opener, _ -> true);
      RepositoryRestore restore = restoreOf(point);
      long surviving = given.isEmpty() && source.hasEvidence() ? source.ceiling().proven() : 0;
      Instant now = opener.clock().instant();
      Optional<EarlierRestore> earlier =
          EarlierRestore.find(
              point,
              wanted,
              options,
              same ->
                  given.isPresent()
                      ? given.get()
                      : new Bump.To(restore.bump(same, surviving, now).revision()));
      BackCheck check = new BackCheck(options, Optional.empty(), opener.listener(), now);
      BackDecisions decisions = check.of(point, name.moment(), earlier);
      RestorePlan members = wanted.amended(decisions.amendment());
      Bump bump =
          given.isPresent()
              ? given.get()
              : beyondBackups(restore.bump(members, surviving, now), members, opener.listener());
      List<Advice> later =
          search.filter(one -> one.concerns(point.built().generation())).isPresent()
              ? source.beyond(point, opener.listener())
              : List.of();
      later.forEach(text -> opener.listener().hear(new PointRemark.Missing(text)));
      RestorePlan plan = restore.plan(members, bump);
      earlier
          .flatMap(one -> one.compareWith(plan))
          .ifPresent(text -> opener.listener().hear(new PointRemark.Repeated(text)));
      List<String> twin =
          search.isPresent() ? restore.findTwin(plan, now).stream().toList() : List.of();
      twin.forEach(text -> opener.listener().hear(new PointRemark.BackupInDoubt(text)));
      return new PointRestore(
          opener,
          plan,
          Optional.of(
              point
                  .lacking(decisions.losses())
                  .lacking(keyless)
                  .lacking(later)
                  .lacking(twin.stream().map(Advice::of).toList())),
          decisions,
          false);
    } catch (IOException | RuntimeException failure) {
      point.close();
      throw failure;
    }
  }

  /// {@return an opener that builds its points on the disk of some members} That saves a copy of
  /// the db, but writes to that disk, so it is not for a preview.
  public static PointOpener buildingBeside(PointOpener opener, RestorePlan members)
      throws IOException {
    return findDestination(members).map(opener::buildingAt).orElse(opener);
  }

  /// {@return the folder around the first member} A data directory that is a mount point has no
  /// such folder on its disk, and must itself stay empty.
  private static Optional<Scratch.Destination> findDestination(RestorePlan plan)
      throws IOException {
    Path dataDir = plan.placements().getFirst().places().dataDir().toAbsolutePath().normalize();
    Path folder = Room.nearestExisting(dataDir.resolveSibling(""));
    int count = plan.placements().size();
    return Room.device(folder) == Room.device(dataDir)
        ? Optional.of(
            new Scratch.Destination(folder, count, (long) count * WalWriter.SEGMENT_BYTES))
        : Optional.empty();
  }

  /// {@return this restore, with the later writes of a stopped member among its losses} The result
  /// closes in place of this one. A running member is always ahead, which is no loss.
  public PointRestore comparedWith(Settings.Member member, LaterWrites.Search search) {
    List<Advice> later = findLater(member, search);
    later.forEach(text -> opener.listener().hear(new PointRemark.Missing(text)));
    return new PointRestore(
        opener, plan, saved.map(point -> point.lacking(later)), decisions, false);
  }

  private List<Advice> findLater(Settings.Member member, LaterWrites.Search search) {
    RepositoryPoint point = saved.orElseThrow();
    MemberDir place =
        member
            .walDir()
            .map(wal -> MemberDir.of(member.dataDir(), wal))
            .orElse(MemberDir.of(member.dataDir()));
    PointListener listener = opener.listener();
    try {
      if (!search.concerns(point.built().generation()) || !Files.isReadable(place.db())) {
        return List.of();
      }
      if (place.inUse(opener.disk()) instanceof InUse.Held) {
        compareWithRunning(place, point.built().revision());
      } else if (!isOfUnchosenHistory(place, point.built().revision())) {
        RestoreSource.Evidence own =
            new RestoreSource.Evidence(
                Optional.of(List.of(place.dataDir())),
                member.walDir().stream().map(Path::toString).toList());
        return new RestoreSource(opener.disk(), point.built().file(), own, listener)
            .beyond(point, listener);
      }
    } catch (Fault | IOException unread) {
      listener.hear(
          new PointRemark.UncomparedEvidence(place.dataDir(), String.valueOf(unread.getMessage())));
    }
    return List.of();
  }

  /// Whoever names a history has chosen to leave out the cluster that was restored from it.
  private boolean isOfUnchosenHistory(MemberDir place, long restored) throws IOException {
    return opener.history().isPresent()
        && RestoreGraph.isBumpBetween(restored, revisionOf(opener.disk(), place.db()));
  }

  private static long revisionOf(Disk disk, Path file) throws IOException {
    try (DbFile db = DbFile.open(disk, file);
        ReadTx tx = db.read()) {
      return HashKv.currentRevision(tx);
    }
  }

  /// The running member may have lost its quorum, and then no backup has read its last writes.
  private void compareWithRunning(MemberDir place, long restored) throws IOException {
    long revision = revisionOf(opener.disk(), place.db());
    if (revision > restored) {
      opener
          .listener()
          .hear(
              new PointRemark.LaterOnDisk(
                  Advice.of(
                          "the member on %s runs at revision %d, and this point is %d. If its quorum is lost, this keeps those writes, on each machine: "
                              .formatted(place.dataDir(), revision, restored))
                      .runAnywhere("fireweed node recover")));
    }
  }

  /// {@return whether it is of a file, and the evidence has later writes}
  public boolean isBehindEvidence() {
    return isBehindEvidence;
  }

  public RestorePlan plan() {
    return plan;
  }

  /// {@return how far the point is proven and what it lacks, if it is of a repository}
  public Optional<BuiltPoint> built() {
    return saved.map(RepositoryPoint::built);
  }

  /// {@return whether the point was chosen over later backups of its cluster, or of a cluster that
  /// was restored from it} A point with losses may have missed those backups only because they are
  /// damaged.
  public boolean passesOverBackups() throws IOException {
    if (saved.isEmpty() || !saved.get().built().losses().isEmpty()) {
      return false;
    }
    BuiltPoint point = saved.get().built();
    Optional<Folder> heir =
        new ClusterGenerations(saved.get().catalog()).findSuccessor(point.generation());
    return Stream.concat(point.generation().folders().stream(), heir.stream())
        .anyMatch(folder -> folder.lastRevision() > point.revision());
  }

  /// {@return what would be done} Nothing is written.
  public RestorePreview preview() throws IOException {
    Restore restore = new Restore(opener.disk(), Progress.NONE);
    return saved.isPresent()
        ? restore.preview(plan, saved.get().built().db())
        : restore.preview(plan);
  }

  /// Builds the members, and records them in the repository that they came from.
  ///
  /// @throws io.fireweed.format.fault.CorruptException if the point lacks the proof of the plan;
  ///   nothing is left behind
  public RestoreReport execute() throws IOException {
    return execute((_, _) -> {});
  }

  /// Records a restore in the other repositories, of which the point's repository may be a copy.
  public interface Originals {
    /// @param source of the point
    void record(Catalog source, RestoreRecord restore) throws IOException;
  }

  /// As [#execute()], and records them in other repositories too.
  public RestoreReport execute(Originals originals) throws IOException {
    if (saved.isEmpty()) {
      return buildMembers();
    }
    try (DbFile db = DbFile.open(opener.disk(), saved.get().built().file());
        ReadTx rows = db.read()) {
      RestoreReport report = buildMembers();
      record(saved.get(), rows, report, originals);
      return report;
    }
  }

  private RestoreReport buildMembers() throws IOException {
    Progress progress = opener.listener().progress();
    try {
      return saved.isPresent()
          ? restoreOf(saved.get()).execute(opener.disk(), plan, saved.get().scratch(), progress)
          : new Restore(opener.disk(), progress).execute(plan).requireRestored(plan.source());
    } finally {
      opener.listener().stepsEnded();
    }
  }

  /// The members are already built, so a read-only store is no failure.
  private void record(
      RepositoryPoint point, ReadTx rows, RestoreReport report, Originals originals) {
    try {
      NewCluster made = report.plan().cluster();
      RestoreRecord record =
          restoreOf(point)
              .describe(
                  rows,
                  made.id(),
                  made.members(),
                  report.revision(),
                  0,
                  decisions.locks(),
                  decisions.users(),
                  opener.clock().instant());
      try {
        restoreOf(point).record(record);
      } finally {
        originals.record(point.catalog(), record);
      }
    } catch (Fault | IOException failure) {
      opener.listener().hear(new PointRemark.NotRecorded(failure));
    }
  }

  private static RepositoryRestore restoreOf(RepositoryPoint point) {
    return new RepositoryRestore(point.catalog(), point.built());
  }

  private static RevisionCeiling ceilingOf(RestoreSource source) throws IOException {
    if (!source.hasEvidence() && !source.isDirectory()) {
      throw new RefusedException(
          "--bump auto requires evidence of the lost cluster other than the snapshot itself",
          "name what is left of its data directories with --evidence; if nothing is left:"
              + " --bump "
              + RevisionCeiling.MARGIN);
    }
    return source.ceiling();
  }

  private static Bump beyondBackups(AutoBump bump, RestorePlan members, PointListener listener) {
    listener.hear(new PointRemark.BumpBeyondBackups(bump));
    if (members.naming() == RestorePlan.Naming.GIVEN && members.placements().size() > 1) {
      listener.hear(new PointRemark.TokenIgnoresBump());
    }
    return new Bump.To(bump.revision());
  }

  @Override
  public void close() throws IOException {
    if (saved.isPresent()) {
      saved.get().close();
    }
  }
}
