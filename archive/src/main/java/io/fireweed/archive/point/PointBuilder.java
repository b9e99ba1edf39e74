package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Alarms;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Route;
import io.fireweed.archive.catalog.Survivors;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.SnapshotSeal;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.host.Progress;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Builds the snapshot of a point, offline, from the objects that hold.
public final class PointBuilder {
  private static final int LEASES_A_LINE = 100;

  /// How often the repository is listed, while ticks give way to segments before they are read.
  private static final int MAX_LISTS = 3;

  private final Catalog catalog;
  private final PointRequest request;
  private final Scratch scratch;
  private final Progress progress;
  private final Lines lines;

  /// A point, with what its replay has learnt.
  ///
  /// @param ledger with the revisions since the cluster's compaction; the caller's to close
  record Replayed(BuiltPoint point, RowLedger ledger, Testimony testimony) {}

  /// What is done with a replay whose rows hold.
  private interface Ending<T> {
    T of(PointBuilder builder, Choice choice, Replay replay, Optional<String> dissent)
        throws IOException;
  }

  /// @param catalog of one cluster
  public PointBuilder(Catalog catalog, PointRequest request, Scratch scratch, Progress progress)
      throws IOException {
    this.catalog = catalog;
    this.request = request.withoutPin(catalog);
    this.scratch = scratch;
    this.progress = progress;
    this.lines = new Lines(catalog);
  }

  /// {@return the point, as a file in the scratch}
  ///
  /// @throws RefusedException if histories contradict each other and none was named
  /// @throws CorruptException if nothing that was asked for holds
  public BuiltPoint build() throws IOException {
    return build(List.of());
  }

  /// {@return the same, from the first of some dbs on this machine that fits, else from the store}
  public BuiltPoint build(List<Shortcut> shortcuts) throws IOException {
    for (Shortcut shortcut : shortcuts) {
      Optional<BuiltPoint> point = find(shortcut);
      if (point.isPresent()) {
        return point.get();
      }
    }
    return build(1, PointBuilder::write);
  }

  Replayed buildAndKeep() throws IOException {
    return build(
        1,
        (builder, choice, replay, dissent) -> {
          RowLedger ledger = replay.ledger().copy();
          try {
            return new Replayed(builder.write(choice, replay, dissent), ledger, replay.testimony());
          } catch (IOException | RuntimeException failure) {
            ledger.close();
            throw failure;
          }
        });
  }

  private Optional<BuiltPoint> find(Shortcut shortcut) throws IOException {
    Choice choice = new Choice(catalog, lines, request.moment(), request.history());
    Way way = choice.way();
    Path file = scratch.fresh("moved.db");
    try {
      Optional<Checkpoint> from = shortcut.fetch(catalog, request, choice.line(), way, file);
      if (from.isEmpty()) {
        return Optional.empty();
      }
      BuiltPoint point = move(choice, way, from.get(), file);
      shortcut.taken(from.get());
      return Optional.of(point);
    } catch (CorruptException | NotFoundException | Unusable | TickRows.Foreign unfit) {
      shortcut.failed(Objects.requireNonNullElse(unfit.getMessage(), "the ticks do not fit it"));
      return Optional.empty();
    } finally {
      scratch.disk().delete(file);
    }
  }

  private BuiltPoint move(Choice choice, Way way, Checkpoint from, Path moved) throws IOException {
    Optional<TickRows> ticks = TickRows.find(catalog.repository(), way, scratch);
    try (RowLedger ledger = new RowLedger()) {
      try (DbFile db = DbFile.open(scratch.disk(), moved);
          ReadTx tx = db.read()) {
        ledger.addAll(tx);
      }
      int found = MovingDb.hashOf(ledger, from.end().revision());
      if (found != from.hash()) {
        throw new CorruptException(
            "HashKV expected %d, found %d"
                .formatted(Integer.toUnsignedLong(from.hash()), Integer.toUnsignedLong(found)));
      }
      Strides.Stride stride =
          new Strides(ledger).read(catalog.repository(), way, from.end(), from.base(), scratch);
      SmallBuckets small;
      try (MovingDb db = new MovingDb(scratch.disk(), moved, ledger, from.end())) {
        small = db.move(stride);
      }
      SnapshotSeal.trim(scratch.disk(), moved);
      Path file = fileOf(way);
      scratch.disk().rename(moved, file);
      Examination written = PointDb.seal(scratch.disk(), file);
      Examination.Contents _ = written.requireSound();
      long routed = way.route().revision();
      return finish(
          choice,
          new Made(way, ticks, stride.end(), stride.course(), small, written, ledger),
          new Hearing(
              Math.min(routed, from.provenRevision()),
              Math.min(routed, from.agreedRevision()),
              from.damagedWitnesses(),
              Optional.empty()));
    }
  }

  private Path fileOf(Way way) throws IOException {
    return scratch.fresh("revision-" + way.revision() + ".db");
  }

  /// {@return the way that [#build] tries first, which names alone tell}
  public static Way locate(Catalog catalog, PointRequest request) throws IOException {
    PointRequest plain = request.withoutPin(catalog);
    return new Choice(catalog, new Lines(catalog), plain.moment(), plain.history()).way();
  }

  private <T> T build(int listCount, Ending<T> ending) throws IOException {
    Choice choice = new Choice(catalog, lines, request.moment(), request.history());
    // Each round that fails leaves an object or a folder aside.
    while (true) {
      Way way = choice.way();
      Line line = choice.line();
      Route route = way.route();
      try (Replay replay = new Replay(catalog.repository(), way, scratch, progress)) {

        replay.run(request.shape(), progress);
        Optional<String> dissent = judge(replay);
        if (dissent.isEmpty() && request.history().isEmpty()) {
          requireDescent(line, replay);
        }
        Optional<Folder> stranger =
            dissent.isPresent() ? Optional.empty() : findStranger(line, replay);
        if (stranger.isPresent()) {
          choice.part(route.folder(), stranger.get());
        } else if (request.moment() instanceof Moment.Proven
            && replay.testimony().provenUpTo(route.revision()) < route.revision()) {
          long proven = replay.testimony().provenUpTo(route.revision());
          List<ObjectName> heard = route.witnesses();
          choice.leaveAside(
              route.folder(),
              name -> name.to() > proven && heard.contains(name),
              replay.damagedWitnesses());
        } else {
          return ending.of(this, choice, replay, dissent);
        }
      } catch (TickRows.Foreign foreign) {
        choice.leaveForeignTicks(way);
      } catch (Unusable unusable) {
        if (listCount < MAX_LISTS && hasGivenWay(way, unusable)) {
          Catalog fresh =
              Catalog.read(catalog.repository(), "")
                  .ofCluster(catalog.clusters().stream().findFirst());
          return new PointBuilder(fresh, request, scratch, progress).build(listCount + 1, ending);
        }
        choice.leaveAside(way, unusable);
      }
    }
  }

  /// {@return whether it is a tick that was deleted after the list was made}
  private boolean hasGivenWay(Way way, Unusable unusable) throws IOException {
    Optional<String> path =
        way.ticks()
            .flatMap(
                run ->
                    run.ticks().stream()
                        .filter(unusable::isAbout)
                        .findFirst()
                        .map(name -> run.folder().path() + name));
    return path.isPresent() && !catalog.repository().store().exists(path.get());
  }

  /// {@return a dissent that the request accepts}
  ///
  /// @throws Unusable for the first object after the last agreement, if it does not
  private Optional<String> judge(Replay replay) {
    Route route = replay.route();
    Optional<Map.Entry<Long, String>> dissent = replay.testimony().findDissent(route.revision());
    if (dissent.isEmpty() || request.dissent() == PointRequest.Dissent.ACCEPTED) {
      return dissent.map(Map.Entry::getValue);
    }
    long agreed = replay.testimony().agreedUpTo(dissent.get().getKey() - 1);
    throw Unusable.disputed(
        route.needed().stream().filter(name -> name.to() > agreed).findFirst().orElse(route.base()),
        dissent.get().getValue());
  }

  /// Under an old token any cluster has the id of the restored one. Only that has its rows.
  private void requireDescent(Line line, Replay replay) throws IOException {
    Optional<HistoryRecord> record = line.findContinuation();
    for (Folder parent : catalog.folders()) {
      if (record.flatMap(HistoryRecord::continues).equals(Optional.of(parent.id()))
          && sawOtherKeys(
              parent,
              Math.min(
                  replay.route().revision(),
                  record.flatMap(HistoryRecord::restore).orElseThrow().from()),
              replay.ledger())) {
        throw lines.contradiction(List.of(lines.lineOf(List.of(parent)), line));
      }
    }
  }

  /// Two clusters can have one row in common. The hashes that other machines took cover all keys.
  private Optional<Folder> findStranger(Line line, Replay replay) throws IOException {
    Route route = replay.route();
    for (Folder other : line.folders()) {
      if (!other.path().equals(route.folder().path())
          && sawOtherKeys(other, replay.revision(), replay.ledger())) {
        return Optional.of(other);
      }
    }
    // A machine without the identity could not look into these when it began.
    for (Folder other : lines.unlinkedBefore(line, route.folder())) {
      if (!new Survivors(catalog, scratch.disk(), scratch.fresh("earlier.db"))
          .areOf(other, replay.ledger())
          .orElse(true)) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  private boolean sawOtherKeys(Folder folder, long upTo, RowLedger ledger) throws IOException {
    List<ObjectName> witnesses = folder.all(ObjectKind.WITNESS);
    if (witnesses.stream().anyMatch(name -> name.has(Witness.Verdict.DIFFERS))) {
      return false;
    }
    Optional<ObjectName> last =
        witnesses.reversed().stream()
            .filter(name -> name.to() <= upTo && !name.has(Witness.Verdict.OPEN))
            .findFirst();
    boolean agrees =
        last.isEmpty()
            || catalog
                .findLabel(folder, last.get())
                .map(Witness::of)
                .flatMap(ledger::agreesWith)
                .orElse(true);
    return !agrees
        || folder
            .head()
            .filter(head -> head.revision() <= upTo && hasOtherKeys(catalog, head, ledger))
            .isPresent();
  }

  static boolean hasOtherKeys(Catalog catalog, Head head, RowLedger ledger) {
    return head.findFingerprint()
        .filter(
            print ->
                ledger.hash(head.revision(), print.compactRevision()).stream()
                    .anyMatch(
                        hash ->
                            print.contradicts(
                                Head.Fingerprint.of(
                                    catalog.repository().keys(), print.compactRevision(), hash))))
        .isPresent();
  }

  private BuiltPoint write(Choice choice, Replay replay, Optional<String> dissent)
      throws IOException {
    Way way = replay.way();
    SmallBuckets small =
        new SmallBuckets(replay.course(), replay.ledger(), way.revision(), request.shape());
    Examination written = new PointDb(replay, small).write(scratch, fileOf(way));
    long routed = way.route().revision();
    return finish(
        choice,
        new Made(
            way, replay.ticks(), replay.end(), replay.course(), small, written, replay.ledger()),
        new Hearing(
            replay.testimony().provenUpTo(routed),
            replay.testimony().agreedUpTo(routed),
            replay.damagedWitnesses(),
            dissent));
  }

  /// A db that has been written and read back.
  private record Made(
      Way way,
      Optional<TickRows> ticks,
      Position end,
      Course course,
      SmallBuckets small,
      Examination written,
      RowLedger ledger) {}

  /// What the witnesses have said of it.
  ///
  /// @param dissent one that the request accepts
  private record Hearing(
      long proven, long agreed, List<String> damaged, Optional<String> dissent) {}

  private BuiltPoint finish(Choice choice, Made made, Hearing hearing) throws IOException {
    Way way = made.way();
    BaseRest base = made.course().base();
    HashKv hash = requireAsReplayed(made);
    List<String> losses =
        new ArrayList<>(choice.losses(way, base.accounts(), made.course().lacksAccounts()));
    hearing.dissent().ifPresent(losses::add);
    List<String> warnings = warnings(choice, made, hearing);
    warnings.removeAll(losses);
    Checkpoint checkpoint =
        new Checkpoint(
            way.route().folder().id(),
            base,
            made.end(),
            Checkpoint.evidence(choice.line(), way),
            hearing.proven(),
            hearing.agreed(),
            hash.hash(),
            hearing.damaged());
    boolean canMove =
        request.shape() == PointRequest.Shape.COMPACTED
            && way.endsWithObject()
            && hearing.dissent().isEmpty()
            && made.written().isSound();
    return new BuiltPoint(
        made.written().file(),
        choice.line(),
        way,
        made.ticks(),
        made.written(),
        made.course().surroundings(),
        base.version(),
        hearing.proven(),
        hearing.agreed(),
        choice.splits(way.revision()),
        losses,
        warnings,
        Optional.of(checkpoint).filter(_ -> canMove));
  }

  private HashKv requireAsReplayed(Made made) {
    Examination written = made.written();
    long revision = made.way().revision();
    if (!written.isSound()
        && (request.dissent() == PointRequest.Dissent.REFUSED || written.contents().isEmpty())) {
      throw new CorruptException(
          "revision "
              + revision
              + " of "
              + catalog.repository().where(made.way().route().folder().path())
              + ": "
              + written.told(),
          "take an earlier point, such as REPO@proven");
    }
    HashKv hash = written.contents().orElseThrow().hashKv();
    // The witnesses were compared with the ledger: so the file must be what the ledger is.
    if (hash.hashRevision() != revision
        || !made.ledger().agreesWith(witnessOf(hash)).orElse(true)) {
      throw new CorruptException(
          written.file() + ": expected revision " + revision + " as it was replayed, found " + hash,
          "that disk may be failing; " + Scratch.ROOM_HINT);
    }
    return hash;
  }

  static Witness witnessOf(HashKv hash) {
    return new Witness(0, hash.hashRevision(), Math.max(0, hash.compactRevision()), hash.hash());
  }

  private List<String> warnings(Choice choice, Made made, Hearing hearing) throws IOException {
    Line line = choice.line();
    Route route = made.way().route();
    List<String> warnings = new ArrayList<>(catalog.damage());
    if (request.history().isEmpty()) {
      warnings.addAll(lines.doubts(line));
    }
    choice.findVagueness(made.way().revision()).ifPresent(warnings::add);
    warnings.addAll(choice.findings());
    Alarms.splits(line).forEach(split -> warnings.add(Choice.told(split)));
    warnings.addAll(hearing.damaged());
    line.folders()
        .forEach(
            folder -> folder.gone().forEach(name -> warnings.add(catalog.toldGone(folder, name))));
    if (route.base().to() > route.revision()) {
      warnings.add(
          "users, roles and members are those of revision "
              + route.base().to()
              + ": no earlier base leads here");
    }
    made.small().guessedLeases().entrySet().stream()
        .gather(Gatherers.windowFixed(LEASES_A_LINE))
        .forEach(
            some ->
                warnings.add(
                    "leases that were never captured get "
                        + some.getFirst().getValue()
                        + " s: "
                        + some.stream()
                            .map(lease -> Long.toHexString(lease.getKey()))
                            .collect(Collectors.joining(" "))));
    return warnings;
  }
}
