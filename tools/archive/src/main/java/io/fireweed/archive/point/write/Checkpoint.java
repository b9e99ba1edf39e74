package io.fireweed.archive.point.write;

import io.fireweed.archive.catalog.BackupChain;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Describes the db of a compacted point, so that a later point can be made from that db and not
/// from a base.
///
/// @param end the position at the db's revision
/// @param evidence what the rows were compared with, as `PointVerifier#evidence` names it
/// @param hash the db's HashKV
/// @param damagedWitnesses the messages about unreadable witnesses of the db's chain
public record Checkpoint(
    String history,
    BaseRest base,
    Position end,
    Set<String> evidence,
    long provenRevision,
    long agreedRevision,
    int hash,
    List<String> damagedWitnesses) {

  public Checkpoint {
    evidence = Set.copyOf(evidence);
    damagedWitnesses = List.copyOf(damagedWitnesses);
  }

  /// {@return why the db cannot be advanced to the end of a plan}
  public Optional<String> findMisfit(PointWriter writer, ReplayPlan plan) throws IOException {
    if (writer.request().shape() != PointRequest.Shape.COMPACTED) {
      return Optional.of("it keeps no earlier revisions, which a restore without a bump has");
    }
    ClusterGeneration generation = writer.chooser().generation();
    BackupChain chain = plan.chain();
    if (generation.folders().stream().noneMatch(folder -> folder.id().equals(history))) {
      return Optional.of(
          "it belongs to history " + Bytes.ofUtf8(history) + ", not to " + chain.folder().id());
    }
    if (plan.revision() < end.revision()
        || !plan.endsWithObject()
        || writer.request().moment() instanceof Moment.Proven) {
      return Optional.of(
          "it is already at revision %s, and cannot go back to %s"
              .formatted(end.revision(), plan.revision()));
    }
    return evidence.containsAll(writer.verifier().evidence(generation, plan))
        ? Optional.empty()
        : Optional.of(
            "it is stale: it is at revision %s, and lacks the newest full snapshot or hash checks for revision %s"
                .formatted(end.revision(), plan.revision()));
  }
}
