package io.fireweed.recovery.node;

import io.fireweed.archive.capture.KeptHead;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.hash.HashKv;
import java.io.IOException;
import java.util.Optional;

/// How far a state has come. Users and roles change without a revision, and have their own count.
record Extent(long revision, long authRevision) {
  /// That of a cluster which has just been founded.
  static final Extent EMPTY = new Extent(1, 1);

  static Extent of(ReadTx db) {
    return new Extent(HashKv.currentRevision(db), Ancestry.authRevisionOf(db));
  }

  /// {@return the furthest that a cluster can have been when it began}
  static Extent atStartOf(long cluster, Catalog catalog) throws IOException {
    return catalog.restores().values().stream()
        .filter(record -> record.clusterId() == cluster)
        .map(record -> new Extent(record.startRevision(), record.reachedAuth()))
        .reduce(EMPTY, Extent::orFurther);
  }

  /// {@return the furthest that its backups know of}
  static Extent savedOf(long cluster, Catalog catalog) throws IOException {
    return catalog.folders().stream()
        .filter(folder -> folder.findClusterId().equals(Optional.of(cluster)))
        .map(folder -> new Extent(folder.lastRevision(), savedAuthRevision(folder.head())))
        .reduce(atStartOf(cluster, catalog), Extent::orFurther);
  }

  static Extent savedBy(KeptHead kept) {
    return EMPTY.orFurther(
        new Extent(kept.revision(), savedAuthRevision(Optional.of(kept.head()))));
  }

  /// Where no head tells it, nothing counts as beyond it.
  private static long savedAuthRevision(Optional<Head> head) {
    return head.flatMap(Head::findKnownAuthRevision).orElse(Long.MAX_VALUE);
  }

  Extent orFurther(Extent other) {
    return new Extent(
        Math.max(revision, other.revision), Math.max(authRevision, other.authRevision));
  }

  boolean isBeyond(Extent other) {
    return revision > other.revision || authRevision > other.authRevision;
  }
}
