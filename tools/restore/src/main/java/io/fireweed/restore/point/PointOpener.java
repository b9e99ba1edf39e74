package io.fireweed.restore.point;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.Shortcut;
import io.fireweed.archive.point.choose.BaseCheck;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.rows.Excerpt;
import io.fireweed.archive.standby.FromStandby;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.host.verify.Examination;
import io.fireweed.host.verify.Verification;
import io.fireweed.host.verify.VerifyReport;
import io.fireweed.restore.compare.Lack;
import io.fireweed.restore.directory.DirectoryState;
import io.fireweed.restore.folder.ArchivedMember;
import io.fireweed.restore.folder.FetchedFile;
import io.fireweed.restore.folder.FolderAudit;
import io.fireweed.restore.folder.FolderReader;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.restore.history.History;
import io.fireweed.restore.plan.StoredSentences;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.restore.repository.SourceCluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Turns the name of a point into a db that has been examined.
///
/// @param disk an [UnpackingDisk], if snapshots may be packed
/// @param history the id of one, where those of a repository contradict each other
/// @param isExcused the losses of a repository's point that are neither told nor counted
public record PointOpener(
    Disk disk,
    Repositories repositories,
    Optional<String> history,
    ScratchFolders folders,
    PointListener listener,
    InstantSource clock,
    Predicate<Advice> isExcused) {
  public PointOpener(
      Disk disk,
      Repositories repositories,
      Optional<String> history,
      ScratchFolders folders,
      PointListener listener,
      InstantSource clock) {
    this(disk, repositories, history, folders, listener, clock, _ -> false);
  }

  /// Knows the credentials, keys and cluster that go with a location.
  @FunctionalInterface
  public interface Repositories {
    /// @param location nothing for that of the configuration
    OpenRepository open(Optional<String> location) throws IOException;
  }

  /// {@return an opener that builds its points on the disk of new members}
  PointOpener buildingAt(Scratch.Destination destination) {
    return new PointOpener(
        disk, repositories, history, folders.with(destination), listener, clock, isExcused);
  }

  /// {@return an opener for a point that is restored with these options}
  public PointOpener goingBack(PointName name, BackOptions options) {
    return name instanceof PointName.InRepository saved
        ? new PointOpener(
            disk, repositories, history, folders, listener, clock, options.excused(saved.moment()))
        : this;
  }

  /// {@return an opener for a command that writes only keys, and so misses no change of users}
  public PointOpener forKeys() {
    return new PointOpener(
        disk, repositories, history, folders, listener, clock, StoredSentences::isAboutUsers);
  }

  /// {@return an opener that compares the end of the backups with another cluster, or with none}
  public PointOpener comparingWith(Optional<SourceCluster> source) {
    return new PointOpener(
        disk,
        location -> repositories.open(location).withSource(source),
        history,
        folders,
        listener,
        clock,
        isExcused);
  }

  /// Begins to ask whether the backups reach the present, if a moment depends on that.
  public BackupLag lagOf(OpenRepository repository, Moment moment) {
    return new BackupLag(
        repository, moment, history, text -> listener.hear(new PointRemark.OfLag(text)), clock);
  }

  /// Opens a point with all the history that it has.
  ///
  /// @throws io.fireweed.format.fault.CorruptException if it is less than `trust` asks for
  /// @throws io.fireweed.format.fault.RefusedException if the revision of a file is compacted or
  ///   still to come, if etcd runs on it, or if histories contradict each other
  public OpenPoint open(PointName name, History.Trust trust) throws IOException {
    return switch (name) {
      case PointName.OnDisk onDisk -> openFile(onDisk, trust);
      case PointName.InRepository saved -> openSaved(saved, trust);
      case PointName.InFolder kept -> openFetched(fetchToRead(kept), kept, trust);
    };
  }

  /// Opens a point for a question about some keys, with the same checks and remarks. Its db has at
  /// least the rows of the excerpt, and can be read at the point's revision.
  public OpenPoint open(PointName name, History.Trust trust, Excerpt excerpt) throws IOException {
    return open(name, trust, excerpt, PointRequest.ExpiredTime.NOT_FOUND);
  }

  /// Opens the same, or with `EARLIER_POINT` the last point before a time that has expired.
  public OpenPoint open(
      PointName name, History.Trust trust, Excerpt excerpt, PointRequest.ExpiredTime expiredTime)
      throws IOException {
    return name instanceof PointName.InRepository saved
        ? new ExcerptOpener(this, trust, excerpt).open(saved, expiredTime)
        : open(name, trust);
  }

  /// Opens two points for one question. What they have in common is read once.
  public PointPair openPair(PointName first, PointName second, History.Trust trust, Excerpt excerpt)
      throws IOException {
    if (first instanceof PointName.InRepository one
        && second instanceof PointName.InRepository other
        && one.location().equals(other.location())) {
      return new ExcerptOpener(this, trust, excerpt).open(one, other);
    }
    OpenPoint opened = open(first, trust, excerpt);
    return PointPair.of(
        opened,
        () ->
            second instanceof PointName.OnDisk onDisk
                    && onDisk.file().equals(opened.history().file())
                ? openAgain(opened.history(), onDisk)
                : open(second, trust, excerpt));
  }

  private OpenPoint openAgain(History db, PointName.OnDisk name) throws IOException {
    return new OpenPoint(
        db,
        readable(db, name),
        Optional.empty(),
        Optional.empty(),
        Set.of(),
        lookAtLog(name, _ -> {}),
        () -> {});
  }

  /// {@return the results of all checks of a point} Damage is a result, and not an exception.
  public PointVerification verify(PointName name) throws IOException {
    return switch (name) {
      case PointName.OnDisk onDisk ->
          new PointVerification(verifyFile(onDisk), Optional.empty(), Optional.empty());
      case PointName.InFolder kept -> {
        try (FetchedFile fetched = fetchToRead(kept)) {
          yield new PointVerification(
              verifyFile(onDisk(fetched, kept)), Optional.empty(), Optional.of(fetched.taken()));
        }
      }
      case PointName.InRepository saved -> {
        try (RepositoryPoint point = buildForCheck(saved)) {
          // The report is that of the snapshot which the point would be.
          Examination _ = Examination.seal(disk, point.built().file());
          yield new PointVerification(
              Verification.of(disk, point.built().file()),
              Optional.of(point.built()),
              Optional.empty());
        }
      }
    };
  }

  /// {@return the snapshot that a name means in a folder, as a plain file} If the file that a
  /// moment means is damaged, the one before it is taken, and the listener hears of the loss.
  ///
  /// The db of a data directory becomes a snapshot, since it needs no other proof than its pages.
  ///
  /// @throws io.fireweed.format.fault.RefusedException if the log of that directory has more
  public FetchedFile fetch(PointName.InFolder name) throws IOException {
    FetchedFile fetched = fetchToRead(name);
    try {
      fetched.taken().requireWhole();
      if (fetched.taken().member().isPresent()) {
        Examination _ = Examination.seal(disk, fetched.file());
      }
      return fetched;
    } catch (IOException | RuntimeException refused) {
      fetched.close();
      throw refused;
    }
  }

  private FetchedFile fetchToRead(PointName.InFolder name) throws IOException {
    try (OpenRepository access = repositories.open(Optional.of(name.folder().location()))) {
      FolderReader reader = reader(name.folder(), access);
      FetchedFile fetched =
          name.choice().isPresent()
              ? reader.take(name.choice().get())
              : reader.takeAsItIs(name.folder().files().getFirst());
      listener.hear(new PointRemark.Taken(fetched.taken()));
      return fetched;
    }
  }

  /// {@return what a share of the snapshots in a folder is worth}
  public FolderAudit audit(SnapshotFolder folder, double share) throws IOException {
    try (OpenRepository access = repositories.open(Optional.of(folder.location()))) {
      return FolderAudit.of(reader(folder, access), share);
    }
  }

  /// {@return the damage that the newest files of some series show by length} A file that is still
  /// being written is waited for, and is no damage.
  public List<String> findFlaws(SnapshotFolder folder, List<Series> current) throws IOException {
    List<String> flaws = new ArrayList<>();
    for (Series series : current) {
      Optional<String> flaw = series.findFlaw();
      if (flaw.isPresent()) {
        try (OpenRepository access = repositories.open(Optional.of(folder.location()))) {
          OptionalLong grown = reader(folder, access).awaitEnd(series.newest());
          (grown.isPresent() ? series.findFlaw(grown.getAsLong()) : flaw)
              .ifPresent(text -> flaws.add(series.newest().shownName() + " " + text));
        }
      }
    }
    return flaws;
  }

  private FolderReader reader(SnapshotFolder folder, OpenRepository access) {
    return new FolderReader(
        folder,
        access.repository().store(),
        access.repository().keys(),
        folders::newScratch,
        new FolderRemarks(listener),
        FolderReader.USUAL_QUIET,
        clock);
  }

  private static PointName.OnDisk onDisk(FetchedFile fetched, PointName.InFolder name) {
    return new PointName.OnDisk(fetched.file(), fetched.file(), name.revision());
  }

  /// {@return a moment of a repository as it was, after every check that its base allows}
  public RepositoryPoint buildForCheck(PointName.InRepository name) throws IOException {
    return comparingWith(Optional.empty())
        .build(
            name,
            request(name, PointRequest.Shape.AS_IT_WAS, PointRequest.Dissent.REFUSED)
                .with(BaseCheck.FULL),
            Optional.empty(),
            Optional.empty());
  }

  /// {@return a moment of a repository as a db file}
  ///
  /// @param standby the folder of one, which is used if it fits
  /// @param search for later writes, if the point is to be restored
  RepositoryPoint build(
      PointName.InRepository name,
      PointRequest.Shape shape,
      PointRequest.Dissent dissent,
      Optional<Path> standby,
      Optional<LaterWrites.Search> search)
      throws IOException {
    return build(name, request(name, shape, dissent), standby, search);
  }

  private PointRequest request(
      PointName.InRepository name, PointRequest.Shape shape, PointRequest.Dissent dissent) {
    return new PointRequest(name.moment(), history, shape, dissent);
  }

  private RepositoryPoint build(
      PointName.InRepository name,
      PointRequest request,
      Optional<Path> standby,
      Optional<LaterWrites.Search> search)
      throws IOException {
    OpenRepository repository = repositories.open(name.location());
    try (BackupLag lag = lagOf(repository, name.moment())) {
      Catalog all = lag.list().reaching(name.moment());
      Catalog catalog = repository.oneOf(all);
      LaterWrites later = LaterWrites.NONE;
      Moment moment = name.moment();
      if (search.isPresent()) {
        String cluster = catalog.clusters().getFirst();
        Optional<Instant> time = search.get().time();
        if (time.isEmpty()) {
          later = search.get().sources().read(catalog);
          all =
              later.catchUp(
                  all, cluster, history, () -> listener.hear(new PointRemark.AwaitingRun()), clock);
          moment =
              moment instanceof Moment.AtTime
                  ? present(all.ofCluster(Optional.of(cluster)))
                  : moment;
        } else if (search.get().concerns(new ClusterGenerations(catalog).choose(moment, history))) {
          later = search.get().sources().read(catalog).asOf(time.get());
          all = later.equals(LaterWrites.NONE) ? all : Catalog.readRecent(all.repository(), "");
        }
        catalog = all.ofCluster(Optional.of(cluster));
      }
      Scratch scratch = folders.newScratch();
      try {
        BuiltPoint built = build(catalog, request.at(moment), scratch, standby);
        boolean isSearched = search.isPresent() && search.get().concerns(built.generation());
        if (isSearched) {
          // What a clock that is ahead has dated after the time is not missing.
          long revision =
              moment instanceof Moment.Latest
                  ? built.revision()
                  : built.generation().lastRevision();
          PointCheck check =
              new PointCheck(
                  all, built.generation(), revision, inBase(catalog, built.generation()));
          built = built.lacking(check.lacksOf(later).values().stream().map(Lack::text).toList());
        }
        return announce(
            new RepositoryPoint(repository, catalog, scratch, lag.addToRestored(built)),
            moment,
            isSearched ? Optional.of(later) : Optional.empty());
      } catch (IOException | RuntimeException failure) {
        scratch.close();
        throw failure;
      }
    } catch (IOException | RuntimeException failure) {
      repository.close();
      throw failure;
    }
  }

  /// Adds what recovery plans say against a point, and reports all remarks to the listener.
  ///
  /// @param searched the later writes that were found, if the point is to be restored
  RepositoryPoint announce(RepositoryPoint point, Moment moment, Optional<LaterWrites> searched)
      throws IOException {
    BuiltPoint built = point.built();
    PlanObjections objections =
        new PlanObjections(
            point.catalog(), built.generation(), built.chain().folder(), built.revision());
    if (history.isEmpty()) {
      // A restore of the newest point makes a second cluster beside that of the plan.
      Moment meant =
          searched.isPresent() && moment instanceof Moment.Latest
              ? new Moment.AtTime(Instant.MAX)
              : moment;
      built =
          built.lacking(objections.findUnsavedSuccessor(meant).stream().map(Advice::of).toList());
    }
    List<String> doubts = new ArrayList<>(built.warnings());
    if (searched.isPresent()) {
      LaterWrites later = searched.get();
      PlanObjections.Findings found = objections.ofNewest(history, later.other(), clock.instant());
      built = built.lacking(found.losses());
      doubts.addAll(found.doubts());
      if (built.chain().folder().machine().isEmpty() && later.other().isEmpty()) {
        doubts.add(
            "this is the folder of one machine or history; other machines may have saved more");
      }
    }
    boolean isReplaced =
        !built.hasHead()
            && new ClusterGenerations(point.catalog())
                .findSuccessor(built.generation())
                .isPresent();
    listener.hear(new PointRemark.Built(moment, built, isReplaced));
    Keys keys = point.repository().repository().keys();
    if (keys.hasIdentity() && !keys.hasLinkKey()) {
      listener.hear(new PointRemark.NoLinkKey());
    }
    doubts.forEach(text -> listener.hear(new PointRemark.BackupInDoubt(text)));
    BuiltPoint counted = built.excusing(isExcused);
    counted.losses().forEach(text -> listener.hear(new PointRemark.Missing(text)));
    return new RepositoryPoint(point.repository(), point.catalog(), point.scratch(), counted);
  }

  /// Returns a moment that includes every listed backup, also one that was waited for, or was dated
  /// by a clock that is ahead.
  private Moment present(Catalog catalog) {
    return new Moment.AtTime(
        catalog.folders().stream()
            .flatMap(folder ->
                Stream.concat(
                    Stream.of(folder.reached()),
                    folder.objects().keySet().stream().map(ObjectName::timeOrEpoch)))
            .map(time -> time.plusMillis(1))
            .reduce(clock.instant(), BinaryOperator.maxBy(Comparator.naturalOrder())));
  }

  /// The heads of an idle cluster all name one revision, which is built once.
  private SavedRows.InBase inBase(Catalog catalog, ClusterGeneration generation) {
    Map<Long, Optional<Position>> known = new HashMap<>();
    return revision -> {
      if (!known.containsKey(revision)) {
        known.put(revision, findInBase(catalog, generation, revision));
      }
      return known.getOrDefault(revision, Optional.empty());
    };
  }

  /// A failure, such as a full disk, must not cost the point that is already built.
  private Optional<Position> findInBase(
      Catalog catalog, ClusterGeneration generation, long revision) throws IOException {
    PointRequest request =
        new PointRequest(
            new Moment.AtRevision(revision),
            Optional.of(generation.id()),
            PointRequest.Shape.WITH_HISTORY,
            PointRequest.Dissent.ACCEPTED);
    try (Scratch scratch = folders.newScratch()) {
      BuiltPoint point = build(catalog, request, scratch, Optional.empty());
      try (DbFile db = DbFile.open(disk, point.file());
          ReadTx rows = db.read()) {
        return Optional.of(new RepositoryRestore(catalog, point).last(rows));
      }
    } catch (Fault | IOException unbuilt) {
      if (Thread.currentThread().isInterrupted() || unbuilt instanceof InterruptedIOException) {
        throw unbuilt;
      }
      listener.hear(
          new PointRemark.BackupInDoubt(
              "revision %d, which was also saved elsewhere, was not compared: %s"
                  .formatted(revision, unbuilt.getMessage())));
      return Optional.empty();
    }
  }

  private BuiltPoint build(
      Catalog catalog, PointRequest request, Scratch scratch, Optional<Path> standby)
      throws IOException {
    try {
      return new PointBuilder(catalog, request, scratch, listener.progress())
          .build(
              standby
                  .<Shortcut>map(dir ->
                      new FromStandby(dir, text -> listener.hear(new PointRemark.OfStandby(text))))
                  .stream()
                  .toList());
    } finally {
      listener.stepsEnded();
    }
  }

  private OpenPoint openSaved(PointName.InRepository name, History.Trust trust) throws IOException {
    // The file is deleted once it is open. It stays readable, and cannot be left behind.
    try (RepositoryPoint point =
        build(
            name,
            toRead(name, trust, PointRequest.ExpiredTime.NOT_FOUND),
            Optional.empty(),
            Optional.empty())) {
      return lookInto(point, trust);
    }
  }

  /// {@return the request for a point that is only looked into}
  PointRequest toRead(
      PointName.InRepository name, History.Trust trust, PointRequest.ExpiredTime expiredTime) {
    PointRequest.Dissent dissent =
        switch (trust) {
          case PROVEN -> PointRequest.Dissent.REFUSED;
          case NONE -> PointRequest.Dissent.ACCEPTED;
        };
    return request(name, PointRequest.Shape.WITH_HISTORY, dissent).with(expiredTime);
  }

  OpenPoint lookInto(RepositoryPoint point, History.Trust trust) throws IOException {
    History db = History.open(disk, point.built().examination(), trust);
    return new OpenPoint(
        db,
        db.revision(),
        Optional.of(point.built()),
        Optional.empty(),
        point.clusterIds(),
        false,
        db::close);
  }

  private OpenPoint openFile(PointName.OnDisk name, History.Trust trust) throws IOException {
    History db = History.open(disk, name.file(), trust);
    try {
      db.caveats().forEach(text -> listener.hear(new PointRemark.DbInDoubt(text)));
      boolean isBehind = lookAtLog(name, listener);
      return new OpenPoint(
          db,
          readable(db, name),
          Optional.empty(),
          Optional.empty(),
          Set.of(),
          isBehind,
          db::close);
    } catch (IOException | RuntimeException refused) {
      db.close();
      throw refused;
    }
  }

  private OpenPoint openFetched(FetchedFile fetched, PointName.InFolder name, History.Trust trust)
      throws IOException {
    try {
      OpenPoint point = openFile(onDisk(fetched, name), trust);
      return new OpenPoint(
          point.history(),
          point.revision(),
          Optional.empty(),
          Optional.of(fetched.taken()),
          Set.of(),
          name.revision().isEmpty()
              && fetched.taken().member().filter(ArchivedMember::hasLaterWrites).isPresent(),
          () -> {
            try (fetched) {
              point.close();
            }
          });
    } catch (IOException | RuntimeException refused) {
      fetched.close();
      throw refused;
    }
  }

  private static long readable(History db, PointName.OnDisk name) {
    return name.revision().isPresent()
        ? db.requireReadable(name.revision().getAsLong())
        : db.revision();
  }

  private VerifyReport verifyFile(PointName.OnDisk name) throws IOException {
    if (name.isDirectory()) {
      MemberDir.of(name.given()).requireFree(disk);
    }
    boolean _ = lookAtLog(name, listener);
    VerifyReport report = Verification.of(disk, name.file());
    if (name.revision().isEmpty() || report.hashKv().isEmpty()) {
      return report;
    }
    HashKv newest = report.hashKv().get();
    long revision =
        History.requireReadable(
            name.file(),
            name.revision().getAsLong(),
            newest.compactRevision(),
            newest.hashRevision());
    try (DbFile file = DbFile.open(disk, name.file());
        ReadTx tx = file.read()) {
      return report.with(HashKv.compute(tx, revision));
    }
  }

  /// A db is often behind the log of its member: what is only there is not shown.
  ///
  /// @return whether the newest state was asked for, and the directory has later writes
  private boolean lookAtLog(PointName.OnDisk name, PointListener told) throws IOException {
    Optional<MemberDir> place =
        name.isDirectory()
            ? Optional.of(MemberDir.of(name.given()))
            : DirectoryState.around(disk, name.file());
    if (place.isEmpty()) {
      return false;
    }
    try {
      DirectoryState state = DirectoryState.look(disk, place.get());
      if (name.isDirectory() && state.isReceived()) {
        told.hear(new PointRemark.DbReceived(state.receivedTold()));
      }
      Optional<Advice> caveat =
          name.isDirectory() ? state.caveat() : state.caveatBeside(name.file());
      caveat.ifPresent(text -> told.hear(new PointRemark.LogNotShown(text)));
      return name.revision().isEmpty() && state.hasWritesBeyond(name.file());
    } catch (Fault unreadable) {
      told.hear(new PointRemark.LogNotShown(Advice.of(String.valueOf(unreadable.getMessage()))));
      return false;
    }
  }
}
