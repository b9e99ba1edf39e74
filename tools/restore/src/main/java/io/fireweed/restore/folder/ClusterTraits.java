package io.fireweed.restore.folder;

import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.hash.HashKv;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What tells the snapshots of one cluster from those of another. A snapshot has no cluster id.
///
/// Members alone cannot tell: a reset replaces all of them, and two clusters with the same URLs and
/// token have the same ids. So the oldest keys come first.
///
/// | oldest keys | a member in common | no member in common |
/// |---|---|---|
/// | agree | one cluster | one cluster |
/// | tell nothing | one cluster | unknown |
/// | disagree | unknown: wiped, or set up alike | different clusters |
///
/// @param memberIds in hex, with those of removed members
public record ClusterTraits(
    long revision, Set<String> memberIds, Set<String> memberNames, OldestKeys keys) {
  public ClusterTraits {
    memberIds = Set.copyOf(memberIds);
    memberNames = Set.copyOf(memberNames);
  }

  /// Whether two snapshots are of one cluster.
  enum Relation {
    SAME,
    DIFFERENT,
    UNKNOWN
  }

  /// @throws io.fireweed.format.fault.CorruptException if the db is damaged
  static ClusterTraits of(Path file) throws IOException {
    try (DbFile db = DbFile.open(new LocalDisk(), file);
        ReadTx tx = db.read()) {
      Set<String> ids = new HashSet<>();
      Set<String> names = new HashSet<>();
      for (EtcdBucket name : List.of(EtcdBucket.MEMBERS, EtcdBucket.MEMBERS_REMOVED)) {
        Optional<Bucket> bucket = tx.findBucket(name.bytes());
        if (bucket.isEmpty()) {
          continue;
        }
        for (Cursor row = bucket.get().cursor(); row.next(); ) {
          ids.add(Bytes.of(row.key()).toUtf8());
          if (name == EtcdBucket.MEMBERS) {
            names.add(MemberRow.decode(row.value(), new Origin(file.toString(), 0)).name());
          }
        }
      }
      names.remove("");
      return new ClusterTraits(HashKv.currentRevision(tx), ids, names, OldestKeys.of(tx));
    }
  }

  boolean sharesMemberWith(ClusterTraits other) {
    return memberIds.stream().anyMatch(other.memberIds::contains);
  }

  Relation relationTo(ClusterTraits other) {
    boolean sharesMember = sharesMemberWith(other);
    return switch (compareKeys(other)) {
      case SAME -> Relation.SAME;
      case UNKNOWN -> sharesMember ? Relation.SAME : Relation.UNKNOWN;
      case DIFFERENT -> sharesMember ? Relation.UNKNOWN : Relation.DIFFERENT;
    };
  }

  /// {@return what the keys alone say}
  Relation compareKeys(ClusterTraits other) {
    return revision <= other.revision
        ? keys.compareWithLater(other.keys, revision)
        : other.keys.compareWithLater(keys, other.revision);
  }
}
