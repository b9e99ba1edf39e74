package io.fireweed.undo.extract;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.Amendment;
import io.fireweed.restore.cluster.Bump;
import io.fireweed.restore.files.ServerToken;
import io.fireweed.restore.files.TokenSearch;
import io.fireweed.restore.history.History;
import io.fireweed.restore.history.Moment;
import io.fireweed.restore.point.BackDecisions;
import io.fireweed.restore.point.BackOptions;
import io.fireweed.restore.point.KnownRevision;
import io.fireweed.restore.point.LaterWrites;
import io.fireweed.restore.point.PointFile;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.PointOpener;
import io.fireweed.restore.point.PointRemark;
import io.fireweed.restore.snapshot.Cut;
import io.fireweed.restore.snapshot.KeySelection;
import io.fireweed.restore.snapshot.SnapshotWriter;
import io.fireweed.restore.snapshot.WrittenSnapshot;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.undo.putback.Tenants;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Makes a plain snapshot of a point.
///
/// @param bump nothing for the one that a restore would compute
/// @param known what the bump is to go beyond
public record Extraction(
    PointName point,
    KeySelection keys,
    Optional<Bump> bump,
    KnownRevision known,
    BackOptions options,
    Path output) {
  /// Writes the snapshot in a hidden directory beside the output, proves it, and gives it its name.
  ///
  /// @param search for later writes, as a restore does
  /// @throws FileAlreadyExistsException if the output exists
  /// @throws io.fireweed.format.fault.CorruptException if the point is damaged
  /// @throws io.fireweed.format.fault.NotFoundException if keys are selected, and there is none
  /// @throws RefusedException if the log of a directory holds more than its db, if a bump cannot be
  ///   computed, if the users have yet to be chosen, or if there is no room
  public ExtractReport run(PointOpener opener, Optional<LaterWrites.Search> search)
      throws IOException {
    Disk disk = opener.disk();
    if (disk.exists(output)) {
      throw new FileAlreadyExistsException(output.toString());
    }
    PointFile.requireWhole(opener, point);
    boolean isAsItWas = keys.isAll() && bump.equals(Optional.of(new Bump.None()));
    try (Scratch beside = new Scratch(output.toAbsolutePath().resolveSibling(""));
        PointFile source =
            PointFile.open(
                opener.goingBack(point, options),
                point,
                isAsItWas ? PointRequest.Shape.AS_IT_WAS : PointRequest.Shape.COMPACTED,
                search)) {
      KeySelection selected = inOneTenant(disk, source);
      Bump chosen = chooseBump(opener, source);
      BackDecisions decisions =
          source.goBack(options, keys.isAll() ? Optional.empty() : Optional.of(selected::matches));
      List<Advice> keyless = source.trySecrets(selected::matches);
      Cut cut = cut(selected, source.revision(), chosen, decisions.amendment());
      Path file = beside.fresh("snapshot");
      WrittenSnapshot snapshot;
      try {
        snapshot =
            SnapshotWriter.write(disk, source.file(), cut, file, opener.listener().progress());
      } finally {
        opener.listener().stepsEnded();
      }
      Optional<ServerToken> token = findToken(disk, source, snapshot);
      AtomicFile.publish(disk, file, output);
      source.checkQuota(snapshot.contents().status().sizeBytes());
      // A cluster with some of the keys does not go on from the one that was saved.
      boolean isRecorded =
          cut.isBumped()
              && keys.isAll()
              && source.recordSnapshot(output, cut.startRevision(), decisions);
      return new ExtractReport(
          output,
          cut,
          snapshot,
          source.contents().hashKv().hashRevision(),
          source.built().map(built -> built.lacking(decisions.losses()).lacking(keyless)),
          source.taken(),
          isRecorded,
          token);
    }
  }

  private Bump chooseBump(PointOpener opener, PointFile source) throws IOException {
    Bump usual = bump.isPresent() ? bump.get() : source.autoBump();
    Optional<Bump.By> larger = known.findLarger(usual, source.revision());
    larger.ifPresent(by -> opener.listener().hear(new PointRemark.BumpBeyondKnown(by, known)));
    return larger.isPresent() ? larger.get() : usual;
  }

  private static Optional<ServerToken> findToken(
      Disk disk, PointFile source, WrittenSnapshot snapshot) throws IOException {
    Optional<Catalog> catalog = source.findCatalog();
    if (catalog.isEmpty()) {
      return Optional.empty();
    }
    try (History written = History.open(disk, snapshot.examination(), History.Trust.NONE)) {
      return TokenSearch.find(written, catalog.get(), source.built().orElseThrow());
    }
  }

  private KeySelection inOneTenant(Disk disk, PointFile source) throws IOException {
    if (keys.objects().isAll()) {
      return keys;
    }
    try (History history = History.open(disk, source.file(), History.Trust.NONE);
        Moment moment = history.at(source.revision(), KeyRange.all())) {
      return new KeySelection(
          keys.prefixes(), Tenants.requireOne(moment, keys.objects(), keys::matches));
    }
  }

  private static Cut cut(KeySelection keys, long revision, Bump chosen, Amendment amendment) {
    long by = chosen.above(revision);
    if (by > Long.MAX_VALUE - revision) {
      throw new RefusedException(
          "a bump of %s is too large: at most %s can be added to revision %s"
              .formatted(by, Long.MAX_VALUE - revision, revision),
          "a bump of the writes that may be lost is enough; larger ones cannot be taken back");
    }
    return new Cut(revision, keys, revision + by, amendment);
  }
}
