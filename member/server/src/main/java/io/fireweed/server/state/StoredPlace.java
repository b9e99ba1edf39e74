package io.fireweed.server.state;

import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.storage.backend.Backend;
import io.fireweed.storage.backend.DirectBackend;
import io.fireweed.storage.membership.MemberStore;
import io.fireweed.storage.membership.RaftConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/// What a db says of its place in the log, and of the cluster; read without a change to it.
///
/// @param index of the last entry that it reflects, 0 if it does not say
/// @param term of that entry, 0 if it does not say
/// @param confState who votes after it
/// @param members the ids in its rows of members
/// @param word whether what it says of members can count
public record StoredPlace(
    long index, long term, ConfState confState, Set<Long> members, Word word) {
  /// Of a db that is not there.
  private static final StoredPlace NONE =
      new StoredPlace(0, 0, ConfState.EMPTY, Set.of(), Word.GOOD);

  /// What a db's word on members is worth.
  public enum Word {
    GOOD,
    /// Nobody who used it has read it, or its rows contradict each other. Etcd up to 3.5 takes its
    /// members from the log, and a restore by 3.4 leaves rows of the cluster that the db came from.
    DOUBTFUL
  }

  public StoredPlace {
    members = Set.copyOf(members);
  }

  /// Reads a db, which may be absent.
  ///
  /// @throws io.fireweed.format.fault.CorruptException if a page or row that is needed is damaged
  /// @throws io.fireweed.format.fault.RefusedException if another program has it open
  public static StoredPlace read(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      return NONE;
    }
    try (Db db = Db.open(disk, path, DbOptions.existing());
        DirectBackend backend = Backend.open(db);
        ReadTx tx = db.read()) {
      MetaRows meta = MetaRows.of(tx);
      MemberStore store = MemberStore.open(backend);
      Set<Long> members = new TreeSet<>();
      for (MemberRow member : store.members()) {
        members.add(member.id().value());
      }
      ConfState voters = RaftConfiguration.open(backend, store.members()).state();
      boolean agrees =
          meta.confState().isPresent()
              && voters.members().equals(members)
              && store.members().stream().noneMatch(member -> store.isRemoved(member.id()));
      return new StoredPlace(
          meta.consistentIndex().orElse(0),
          meta.termOfIndex().orElse(0),
          voters,
          members,
          agrees ? Word.GOOD : Word.DOUBTFUL);
    }
  }
}
