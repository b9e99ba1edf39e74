package io.fireweed.recovery.directory;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.rows.Ancestry;
import io.fireweed.backup.workdir.KeptHead;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.restore.compare.RestoreGraph;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The revision of a state's keys, and the separate revision of its users and roles.
public record Revisions(long revision, long authRevision) {
  /// The revisions of a cluster that has just been founded.
  public static final Revisions EMPTY = new Revisions(1, 1);

  /// Stands for an auth revision that no backup has recorded. It is the highest value, so that no
  /// state counts as ahead of it.
  private static final long UNKNOWN = Long.MAX_VALUE;

  public static Revisions of(ReadTx db) {
    return new Revisions(HashKv.currentRevision(db), Ancestry.authRevisionOf(db));
  }

  /// {@return the highest revisions with which a cluster can have started, according to the
  /// recorded restores}
  public static Revisions atStartOf(long cluster, Catalog catalog) throws IOException {
    return RestoreGraph.of(catalog).into(cluster).stream()
        .map(record -> new Revisions(record.startRevision(), record.reachedAuth()))
        .reduce(EMPTY, Revisions::max);
  }

  /// {@return the highest revisions that the backups of a cluster have recorded}
  public static Revisions savedOf(long cluster, Catalog catalog) throws IOException {
    List<Folder> own =
        catalog.folders().stream()
            .filter(folder -> folder.findClusterId().equals(Optional.of(cluster)))
            .toList();
    long authRevision = Predecessor.findAuthRevision(own).orElse(UNKNOWN);
    return own.stream()
        .map(folder -> new Revisions(folder.lastRevision(), authRevision))
        .reduce(atStartOf(cluster, catalog), Revisions::max);
  }

  public static Revisions savedBy(KeptHead kept) {
    return new Revisions(kept.revision(), kept.head().findKnownAuthRevision().orElse(UNKNOWN));
  }

  Revisions max(Revisions other) {
    return new Revisions(
        Math.max(revision, other.revision), Math.max(authRevision, other.authRevision));
  }

  public boolean isBeyond(Revisions other) {
    return revision > other.revision || authRevision > other.authRevision;
  }
}
