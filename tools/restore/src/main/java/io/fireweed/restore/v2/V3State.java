package io.fireweed.restore.v2;

import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.schema.ConfStateRow;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.v2.StoreMembers;
import io.fireweed.restore.salvage.DbEvidence;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What becomes of the keys, leases and users of the v3 API that lie beside a v2 store.
public enum V3State {
  KEEP,
  DROP;

  private static final String UNLOGGED =
      "keys that Go's etcdctl migrate copied into the db, if it ever ran, are in no log and are missing";

  /// {@return what to know if the log alone gives that state}
  Optional<String> note(RecoveredTree tree) {
    return this == KEEP && mayExist(tree) && dbs(tree).allMatch(V3State::isNothing)
        ? Optional.of("v3 keys: there is no db; " + UNLOGGED)
        : Optional.empty();
  }

  /// Writes a db for a new cluster, with that state or empty.
  ///
  /// @return why it may lack something, besides the losses of the tree
  List<String> write(Disk disk, RecoveredTree tree, List<MemberRow> members, Path db)
      throws IOException {
    List<String> losses =
        this == KEEP && mayExist(tree) ? salvage(tree, tree.logs().orElseThrow(), db) : List.of();
    DbOptions options = disk.exists(db) ? DbOptions.existing() : DbOptions.create();
    try (Db opened = Db.open(disk, db, options);
        WriteTx tx = opened.begin()) {
      for (EtcdBucket old :
          List.of(EtcdBucket.MEMBERS, EtcdBucket.MEMBERS_REMOVED, EtcdBucket.CLUSTER)) {
        tx.deleteBucket(old.bytes());
      }
      for (EtcdBucket bucket : EtcdBucket.values()) {
        tx.createBucketIfAbsent(bucket.bytes());
      }
      members.forEach(
          row -> tx.requireBucket(EtcdBucket.MEMBERS.bytes()).put(row.key(), row.value()));
      place(tx.requireBucket(EtcdBucket.META.bytes()), tree, members);
      tx.commit();
    }
    return losses;
  }

  /// A db of etcd 3.4 stores neither term nor voters, so it gets none here.
  private static void place(WriteBucket meta, RecoveredTree tree, List<MemberRow> members) {
    meta.put(MetaKey.CONSISTENT_INDEX.bytes(), MetaRows.encodeNumber(tree.end().index()));
    if (meta.find(MetaKey.TERM.bytes()).isPresent()) {
      ConfState state = ConfState.EMPTY;
      for (MemberRow row : members) {
        boolean votes = row.role() == MemberRow.Role.VOTER;
        state =
            state.after(
                votes ? ConfChangeType.ADD_NODE : ConfChangeType.ADD_LEARNER_NODE,
                row.id().value());
      }
      meta.put(MetaKey.TERM.bytes(), MetaRows.encodeNumber(tree.end().term()));
      meta.put(MetaKey.CONF_STATE.bytes(), new ConfStateRow(state).value());
    }
  }

  static boolean mayExist(RecoveredTree tree) {
    return tree.logs().isPresent()
        && new StoreMembers(tree.store()).version().filter(known -> known.major() < 3).isEmpty();
  }

  private static List<String> salvage(RecoveredTree tree, RecoveredTree.Logs logs, Path db)
      throws IOException {
    Inquest inquest = logs.inquest();
    UncommittedTail tail = logs.tail() == UncommittedTail.ASK ? UncommittedTail.KEEP : logs.tail();
    try {
      SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), tail);
      List<Loss> losses = TreeRecovery.salvage(inquest.disk()).writeDb(inquest, plan, db);
      return Stream.concat(losses.stream().map(Loss::message), passedOver(tree).stream())
          .filter(loss -> !tree.losses().contains(loss))
          .map(loss -> "v3 keys: " + loss)
          .toList();
    } catch (CorruptException | UnsupportedException lost) {
      inquest.disk().delete(db);
      return List.of("v3 keys, if there were any, are missing: " + lost.getMessage());
    }
  }

  /// Go's `etcdctl migrate` writes rows that no server would, so its db looks damaged, and the log
  /// only seems to replace it.
  private static Optional<String> passedOver(RecoveredTree tree) {
    if (dbs(tree)
        .anyMatch(db -> db instanceof DbEvidence.Whole whole && whole.damage().isEmpty())) {
      return Optional.empty();
    }
    return dbs(tree)
        .filter(db -> !isNothing(db))
        .findFirst()
        .map(db -> db.path() + " was passed over; " + UNLOGGED);
  }

  private static boolean isNothing(DbEvidence db) {
    return db instanceof DbEvidence.Absent || db instanceof DbEvidence.Blank;
  }

  private static Stream<DbEvidence> dbs(RecoveredTree tree) {
    return tree.survivors().stream().flatMap(survivor -> survivor.dbs().stream());
  }
}
