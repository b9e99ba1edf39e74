package io.fireweed.archive.point.write;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.GenerationDoubts;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.point.choose.PointChooser;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.point.choose.SplitLosses;
import io.fireweed.archive.point.replay.CatchUpReader;
import io.fireweed.archive.point.replay.PointVerifier;
import io.fireweed.archive.point.replay.Replay;
import io.fireweed.archive.point.replay.ReplayedMetadata;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.replay.TickRows;
import io.fireweed.archive.point.replay.WitnessResults;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.ExcerptRows;
import io.fireweed.archive.rows.RowLedger;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.host.Progress;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Writes the db of a chosen point, reads it back, and adds the point's losses and warnings.
public record PointWriter(
    Catalog catalog,
    ClusterGenerations generations,
    PointRequest request,
    PointChooser chooser,
    Scratch scratch,
    Progress progress) {
  private static final int LEASES_A_LINE = 100;

  public PointVerifier verifier() {
    return new PointVerifier(catalog, generations, request, scratch);
  }

  /// {@return the point of a plan, made by advancing the db of an earlier point} That db is
  /// consumed.
  ///
  /// @param ledger has the rows of that db, and stays the caller's to close
  /// @throws CorruptException if that db is not what its checkpoint says
  public BuiltPoint move(ReplayPlan plan, Checkpoint from, Path moved, RowLedger ledger)
      throws IOException {
    Optional<TickRows> ticks = TickRows.find(catalog.repository(), plan, scratch);
    int found = MovingDb.hashOf(ledger, from.end().revision());
    if (found != from.hash()) {
      throw new CorruptException(
          "HashKV expected %d, found %d"
              .formatted(Integer.toUnsignedLong(from.hash()), Integer.toUnsignedLong(found)));
    }
    CatchUpReader.Increment increment =
        new CatchUpReader(ledger)
            .read(catalog.repository(), plan, from.end(), from.base(), scratch);
    SmallBuckets small;
    try (MovingDb db = new MovingDb(scratch.disk(), moved, ledger, from.end())) {
      small = db.move(increment);
    }
    SizeRule size = compactAndMeasure(ledger, small, increment.metadata(), plan.revision());
    CheckedDb written = PointDb.finishInPlace(scratch, moved, plan.revision(), size);
    Examination.Contents _ = written.examination().requireSound();
    long chainRevision = plan.chain().revision();
    return finish(
        new Made(
            plan,
            ticks,
            increment.end(),
            increment.metadata(),
            small,
            written,
            ledger,
            OptionalInt.empty(),
            Optional.empty()),
        new Confirmation(
            Math.min(chainRevision, from.provenRevision()),
            Math.min(chainRevision, from.agreedRevision()),
            from.damagedWitnesses(),
            Optional.empty()));
  }

  /// {@return the point of a replay}
  ///
  /// @param dissent the message of a failed hash check that the request accepts
  public BuiltPoint write(Replay replay, Optional<String> dissent) throws IOException {
    return write(replay, dissent, OptionalInt.empty());
  }

  /// {@return the point of a replay that began with a member's db}
  public BuiltPoint writeFromMember(Replay replay) throws IOException {
    return write(
        replay, Optional.empty(), OptionalInt.of(replay.ledger().checksum(replay.revision())));
  }

  private BuiltPoint write(Replay replay, Optional<String> dissent, OptionalInt source)
      throws IOException {
    ReplayPlan plan = replay.plan();
    SmallBuckets small =
        new SmallBuckets(replay.metadata(), replay.ledger(), plan.revision(), request.shape());
    SizeRule size = compactAndMeasure(replay.ledger(), small, replay.metadata(), plan.revision());
    PointDb db = new PointDb(replay, replay.ledger(), plan.revision(), small, size, scratch);
    // A member's db is only read, and a base that may be damaged gets new pages.
    CheckedDb written =
        source.isPresent() || request.dissent() == PointRequest.Dissent.ACCEPTED
            ? db.writeAnew()
            : db.fromBase();
    return finish(
        new Made(
            plan,
            replay.ticks(),
            replay.end(),
            replay.metadata(),
            small,
            written,
            replay.ledger(),
            source,
            Optional.empty()),
        Confirmation.of(plan, replay.witnessResults(), replay.damagedWitnesses(), dissent));
  }

  /// What a replay has found of one point: of its end, or of a point that it has passed through.
  public record Reached(ReplayPlan plan, ReplayedMetadata metadata, WitnessResults witnesses) {
    public static Reached by(Replay replay) {
      return new Reached(replay.plan(), replay.metadata(), replay.witnessResults());
    }
  }

  /// {@return a point whose db has only the rows of an excerpt; nothing if anything looks odd, or
  /// if there is no room for that db beside the base} The replay is not used up.
  public Optional<BuiltPoint> writeExcerpt(
      Replay replay, ExcerptRows rows, Reached point, Optional<String> dissent) throws IOException {
    ReplayPlan plan = point.plan();
    long revision = plan.revision();
    if (rows.isSuspiciousUpTo(revision)) {
      return Optional.empty();
    }
    try (RowLedger kept = rows.upTo(revision)) {
      SmallBuckets small =
          SmallBuckets.ofExcerpt(point.metadata(), replay.ledger(), kept, revision);
      SizeRule size = measure(kept, small, point.metadata(), revision);
      if (!scratch.hasRoomToGrow(replay.first().tx().file(), PointDb.mostBytes(size))) {
        return Optional.empty();
      }
      CheckedDb written = new PointDb(replay, kept, revision, small, size, scratch).writeAnew();
      if (!written.examination().isSound()) {
        scratch.disk().delete(written.file());
        return Optional.empty();
      }
      BuiltPoint.Part part = new BuiltPoint.Part(rows.keys(), replay.ledger().keyCount(revision));
      return Optional.of(
          finish(
              new Made(
                  plan,
                  Optional.empty(),
                  replay.end(),
                  point.metadata(),
                  small,
                  written,
                  kept,
                  OptionalInt.empty(),
                  Optional.of(part)),
              Confirmation.of(plan, point.witnesses(), replay.damagedWitnesses(), dissent)));
    }
  }

  /// Compacts a ledger to the rows of a point. Returns the rule for the size of the point's db.
  private SizeRule compactAndMeasure(
      RowLedger ledger, SmallBuckets small, ReplayedMetadata metadata, long revision) {
    ledger.compact(small.compactRevision());
    return measure(ledger, small, metadata, revision);
  }

  private SizeRule measure(
      RowLedger ledger, SmallBuckets small, ReplayedMetadata metadata, long revision) {
    return new SizeRule(
        scratch,
        QuotaCheck.wasFull(metadata.metadata()),
        PointDb.defragmentedBytes(ledger, small, revision));
  }

  /// A db that has been written and read back.
  private record Made(
      ReplayPlan plan,
      Optional<TickRows> ticks,
      Position end,
      ReplayedMetadata metadata,
      SmallBuckets small,
      CheckedDb written,
      RowLedger ledger,
      OptionalInt source,
      Optional<BuiltPoint.Part> part) {}

  /// How far the witnesses confirm a point.
  ///
  /// @param dissent the message of a failed hash check that the request accepts
  private record Confirmation(
      long proven, long agreed, List<String> damaged, Optional<String> dissent) {
    static Confirmation of(
        ReplayPlan plan, WitnessResults witnesses, List<String> damaged, Optional<String> dissent) {
      long revision = plan.chain().revision();
      return new Confirmation(
          witnesses.provenUpTo(revision), witnesses.agreedUpTo(revision), damaged, dissent);
    }
  }

  private BuiltPoint finish(Made made, Confirmation confirmation) throws IOException {
    ReplayPlan plan = made.plan();
    BaseRest base = made.metadata().base();
    HashKv hash = requireAsReplayed(made);
    List<String> losses =
        new ArrayList<>(
            chooser.losses().of(plan, base.accounts(), made.metadata().lacksAccounts()));
    confirmation.dissent().ifPresent(losses::add);
    List<String> warnings = warnings(made, confirmation);
    warnings.removeAll(losses);
    Checkpoint checkpoint =
        new Checkpoint(
            plan.chain().folder().id(),
            base,
            made.end(),
            verifier().evidence(chooser.generation(), plan),
            confirmation.proven(),
            confirmation.agreed(),
            hash.hash(),
            confirmation.damaged());
    boolean canMove =
        request.shape() == PointRequest.Shape.COMPACTED
            && plan.endsWithObject()
            && confirmation.dissent().isEmpty()
            && made.written().examination().isSound();
    BuiltPoint point =
        new BuiltPoint(
            made.written().file(),
            chooser.generation(),
            plan,
            made.ticks(),
            made.written(),
            made.metadata().metadata(),
            made.small().guessedLeases().keySet(),
            base.version(),
            confirmation.proven(),
            confirmation.agreed(),
            chooser.losses().splits(plan.revision()),
            losses.stream().map(Advice::of).toList(),
            !losses.isEmpty() && (confirmation.dissent().isPresent() || chooser.hasMetDamage()),
            warnings,
            canMove ? Optional.of(checkpoint) : Optional.empty(),
            made.source(),
            made.part());
    new KeptLedger(scratch).keep(point, made.ledger());
    return point;
  }

  private HashKv requireAsReplayed(Made made) {
    Examination written = made.written().examination();
    long revision = made.plan().revision();
    if (!written.isSound()
        && (request.dissent() == PointRequest.Dissent.REFUSED || written.contents().isEmpty())) {
      throw new CorruptException(
          Code.BACKUP_DAMAGED,
          "revision "
              + revision
              + " of "
              + catalog.repository().where(made.plan().chain().folder().path())
              + ": "
              + written.told(),
          Advice.of("take an earlier point, such as ").point("REPO@proven"));
    }
    HashKv hash = written.contents().orElseThrow().hashKv();
    // The witnesses were compared with the ledger, so the file must match the ledger. If no key is
    // live, a different hash proves nothing.
    if (hash.hashRevision() != revision
        || made.ledger().compareHash(witnessOf(hash)) == Agreement.DIFFERENT) {
      throw new CorruptException(
          "%s: revision %s reads back differently than it was written (%s); the backups are unchanged"
              .formatted(written.file(), revision, hash),
          Advice.of("that disk may be failing; ")
              .and(
                  scratch.isAtDestination(written.file())
                      ? Advice.of("replace it, and run the command again")
                      : Scratch.ROOM_HINT));
    }
    return hash;
  }

  public static Witness witnessOf(HashKv hash) {
    return new Witness(0, hash.hashRevision(), Math.max(0, hash.compactRevision()), hash.hash());
  }

  private List<String> warnings(Made made, Confirmation confirmation) throws IOException {
    ClusterGeneration generation = chooser.generation();
    BackupChain chain = made.plan().chain();
    List<String> warnings = new ArrayList<>(catalog.damageMessages());
    if (request.history().isEmpty()) {
      warnings.addAll(new GenerationDoubts(generations).warnings(generation));
    }
    chooser.losses().findWarning(made.plan().revision()).ifPresent(warnings::add);
    warnings.addAll(chooser.findings());
    Alarms.splits(generation).forEach(split -> warnings.add(SplitLosses.told(split)));
    warnings.addAll(confirmation.damaged());
    generation
        .folders()
        .forEach(
            folder -> folder.gone().forEach(name -> warnings.add(catalog.toldGone(folder, name))));
    if (chain.base().to() > chain.revision()) {
      warnings.add(
          "users, roles and members are those of revision "
              + chain.base().to()
              + ": no earlier full snapshot leads here");
    }
    made.small().guessedLeases().entrySet().stream()
        // A db with its history is only read, so its TTLs do not matter.
        .filter(_ -> request.shape() != PointRequest.Shape.WITH_HISTORY)
        .gather(Gatherers.windowFixed(LEASES_A_LINE))
        .forEach(some ->
            warnings.add(
                "the backups lack the TTL of some new or short-lived leases; their keys are restored, and these leases get "
                    + some.getFirst().getValue()
                    + " s: "
                    + some.stream()
                        .map(lease -> Long.toHexString(lease.getKey()))
                        .collect(Collectors.joining(" "))));
    return warnings;
  }
}
