package io.fireweed.archive.point;

import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Route;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.format.wire.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What a later point needs to know of a compacted one, to be made from its db and not from the
/// store.
///
/// @param end where the chain stands at its revision
/// @param evidence what its rows were held against, as [#evidence(Line, Way)] names it
/// @param hash its HashKV
/// @param damagedWitnesses of its route, as they were told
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

  /// {@return names for the base of a way, and for the newest hashes that its rows must have}
  ///
  /// Only a ledger with history can be compared with a hash. So a compacted db is worth as much as
  /// one from the store only while no further hash has been stored.
  static Set<String> evidence(Line line, Way way) {
    Set<String> evidence = new TreeSet<>();
    evidence.add(way.route().base().text());
    for (Folder folder : line.folders()) {
      findLastWitness(folder, way.revision()).ifPresent(name -> evidence.add(name.text()));
      findFingerprint(folder, way.revision()).ifPresent(evidence::add);
    }
    return evidence;
  }

  static Optional<ObjectName> findLastWitness(Folder folder, long upTo) {
    return folder.all(ObjectKind.WITNESS).reversed().stream()
        .filter(name -> name.to() <= upTo)
        .findFirst();
  }

  static Optional<String> findFingerprint(Folder folder, long upTo) {
    return folder
        .head()
        .filter(head -> head.revision() <= upTo)
        .flatMap(
            head ->
                head.findFingerprint()
                    .map(print -> "head " + folder.id() + " " + head.revision() + " " + print));
  }

  /// {@return why its db cannot be moved on to the end of a way}
  Optional<String> findMisfit(Assembly assembly, Way way) {
    if (assembly.request().shape() != PointRequest.Shape.COMPACTED) {
      return Optional.of("it keeps no earlier revisions, which a restore without a bump has");
    }
    Line line = assembly.choice().line();
    Route route = way.route();
    if (line.folders().stream().noneMatch(folder -> folder.id().equals(history))) {
      return Optional.of(
          "it is foreign: expected history "
              + route.folder().id()
              + ", found "
              + Bytes.ofUtf8(history));
    }
    if (way.revision() < end.revision()
        || !way.endsWithObject()
        || assembly.request().moment() instanceof Moment.Proven) {
      return Optional.of(
          "it has the newest point alone: expected revision "
              + way.revision()
              + ", found "
              + end.revision());
    }
    return evidence.containsAll(evidence(line, way))
        ? Optional.empty()
        : Optional.of(
            "it is stale: expected revision %d with the newest base and witnesses, found %d without them"
                .formatted(way.revision(), end.revision()));
  }
}
