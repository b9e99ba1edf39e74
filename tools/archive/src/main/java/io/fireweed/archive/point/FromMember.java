package io.fireweed.archive.point;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.Witness;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.point.replay.FirstRows;
import io.fireweed.archive.point.replay.Replay;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.point.write.PointWriter;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.host.Prefetch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A shortcut that takes the keys from a stopped member's db, as far as the chain's last witness
/// confirms them. The other buckets come from the base's label, and later revisions from the
/// segments. A large db has few witnesses, so a checksum of the saved rows can serve instead.
final class FromMember extends Shortcut {
  private final Path db;
  private final Consumer<String> notes;

  FromMember(Path db, Consumer<String> notes) {
    this.db = db;
    this.notes = notes;
  }

  @Override
  protected Optional<BuiltPoint> follow(PointWriter writer) throws IOException {
    ReplayPlan plan = writer.chooser().plan();
    BackupChain chain = plan.chain();
    List<ObjectName> witnesses = chain.witnesses();
    if (!Files.isReadable(db)
        || writer.request().shape() != PointRequest.Shape.COMPACTED
        || writer.request().moment() instanceof Moment.Proven
        || !areOfTheSavedRows(witnesses)) {
      return Optional.empty();
    }
    // A proof is of no use here: it covers rows that the member's compaction has removed.
    Optional<ObjectName> witness =
        witnesses.reversed().stream().filter(name -> name.kind() == ObjectKind.WITNESS).findFirst();
    Optional<ObjectName> hash =
        chain
            .findChecksum()
            .filter(checksum -> witness.stream().allMatch(last -> last.from() < checksum.from()))
            .or(() -> witness)
            .filter(name -> name.to() <= chain.revision());
    return hash.isPresent() ? replay(writer, plan, hash.get()) : Optional.empty();
  }

  /// {@return whether the witnesses are known to match the saved rows}
  ///
  /// A hash that no run has compared may come from this very db, and may differ from the saved
  /// rows. Only a later confirmation by a second member outweighs such a hash.
  private static boolean areOfTheSavedRows(List<ObjectName> witnesses) {
    return witnesses.stream().noneMatch(name -> name.has(Witness.Verdict.DIFFERS))
        && (witnesses.stream().noneMatch(name -> name.has(Witness.Verdict.OPEN))
            || witnesses.getLast().has(Witness.Verdict.EQUAL));
  }

  /// {@return whether the member's rows have the hash of a witness or checksum}
  private static boolean run(Replay replay, ObjectName hash, PointWriter writer)
      throws IOException {
    if (hash.kind() == ObjectKind.CHECKSUM) {
      Optional<Label> label = writer.catalog().findLabel(replay.chain().folder(), hash);
      return label.isPresent() && replay.runIfEqualTo(Witness.of(label.get()), writer.progress());
    }
    replay.run(PointRequest.Shape.COMPACTED, writer.progress());
    return replay.witnessResults().isAgreed(hash);
  }

  private Optional<BuiltPoint> replay(PointWriter writer, ReplayPlan plan, ObjectName witness)
      throws IOException {
    BackupChain chain = plan.chain();
    Repository repository = writer.catalog().repository();
    Label label = repository.label(chain.folder().path(), chain.base());
    chain.folder().requireOwn(label, chain.base().text());
    Optional<BaseRest> rest = BaseRest.find(chain.base(), label);
    if (rest.isEmpty()) {
      return Optional.empty();
    }
    try (DbFile file = DbFile.open(writer.scratch().disk(), db);
        ReadTx tx = file.read()) {
      if (HashKv.currentRevision(tx) < witness.to()
          || MetaRows.of(tx).compactMain() > Math.max(1, witness.from())) {
        return Optional.empty();
      }
      FirstRows first = new FirstRows(label, rest.get(), tx, witness.to(), () -> {});
      try (Prefetch _ = new Prefetch(writer.scratch().disk().openRead(db));
          Replay replay =
              new Replay(repository, plan, writer.scratch(), _ -> first, witness.to())) {
        if (!run(replay, witness, writer)
            || !writer.verifier().accepts(writer.chooser().generation(), replay)) {
          return Optional.empty();
        }
        BuiltPoint point = writer.writeFromMember(replay);
        notes.accept(
            db
                + " equals the backups at revision "
                + witness.to()
                + ", so their full snapshot is not needed");
        return Optional.of(point);
      }
    }
  }
}
