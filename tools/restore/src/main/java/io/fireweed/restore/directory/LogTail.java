package io.fireweed.restore.directory;

import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.Draft;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wal.LogPiece;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.inspect.EntryWords;
import io.fireweed.storage.apply.Applier;
import io.fireweed.storage.apply.ApplyResult;
import io.fireweed.storage.apply.ApplyRules;
import io.fireweed.storage.auth.BcryptHasher;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Finds out whether the log entries that a db lacks change anything that a restore keeps.
///
/// etcd 3.4 stores its consistent index only when keys or users change. So the log of a member that
/// was killed is often ahead by leases and compactions, by transactions that found nothing to do,
/// and by what concerns the old cluster only. If the kind of an entry does not decide the question,
/// the entry is applied to a draft.
record LogTail(Disk disk, DbFile db, LogPiece log, long dbIndex) {
  private static final int NEWEST_PATCH = 99;

  /// What never changes keys, users or roles.
  private static final Set<String> HARMLESS =
      Set.of(
          "noop",
          "conf_change",
          "conf_change_v2",
          "v2",
          "range",
          "compaction",
          "lease_grant",
          "lease_checkpoint",
          "alarm",
          "authenticate",
          "auth_status",
          "auth_user_get",
          "auth_user_list",
          "auth_role_get",
          "auth_role_list",
          "cluster_version_set",
          "cluster_member_attr_set",
          "downgrade_info_set",
          "downgrade_version_test");

  /// {@return the first entry that changes something}
  OptionalLong firstWrite() throws IOException {
    OptionalLong suspect = firstSuspect();
    if (suspect.isEmpty() || isCompacting()) {
      return suspect;
    }
    try {
      return firstApplied();
    } catch (Fault unreadable) {
      return suspect;
    }
  }

  private OptionalLong firstSuspect() throws IOException {
    try (EntryCursor entries = entries()) {
      while (entries.next()) {
        if (!HARMLESS.contains(EntryWords.of(entries.entry()).kind())) {
          return OptionalLong.of(entries.entry().index());
        }
      }
    }
    return OptionalLong.empty();
  }

  /// Opening such a db for writing would finish the compaction first, in memory.
  private boolean isCompacting() {
    try (ReadTx tx = db.read()) {
      MetaRows rows = MetaRows.of(tx);
      Optional<Revision> scheduled = rows.scheduledCompact();
      return scheduled.isPresent() && !scheduled.equals(rows.finishedCompact());
    }
  }

  /// A db names only its minor release, whose patches differ in what they refuse. So this returns
  /// the first entry that the oldest or the newest patch would apply.
  private OptionalLong firstApplied() throws IOException {
    EtcdVersion oldest;
    try (ReadTx tx = db.read()) {
      oldest = MetaRows.of(tx).schemaVersion().orElse(EtcdRelease.V3_4.version());
    }
    OptionalLong first = firstApplied(oldest);
    OptionalLong newer =
        firstApplied(new EtcdVersion(oldest.major(), oldest.minor(), NEWEST_PATCH));
    if (first.isEmpty() || newer.isEmpty()) {
      return first.isEmpty() ? newer : first;
    }
    return OptionalLong.of(Math.min(first.getAsLong(), newer.getAsLong()));
  }

  private OptionalLong firstApplied(EtcdVersion version) throws IOException {
    Draft draft = new Draft(db.path(), db.image());
    BcryptHasher hasher = new BcryptHasher(new SecureRandom(), BcryptHasher.DEFAULT_COST);
    try (Db opened = Db.over(draft, DbOptions.existing().with(DbOptions.Durability.BY_CALLER));
        Applier applier = Applier.open(opened, ApplyRules.of(version), hasher);
        EntryCursor entries = entries()) {
      while (entries.next()) {
        if (isChange(applier.apply(withoutCompaction(entries.entry())))) {
          return OptionalLong.of(entries.entry().index());
        }
      }
    }
    return OptionalLong.empty();
  }

  private EntryCursor entries() {
    return log.read(disk, dbIndex + 1, log.lastIndex());
  }

  /// A compaction removes only old rows, and may change many pages. So it is replaced by an empty
  /// entry.
  private static Entry withoutCompaction(Entry entry) {
    return EntryWords.of(entry).kind().equals("compaction")
        ? new Entry(entry.term(), entry.index(), EntryType.NORMAL, Bytes.EMPTY)
        : entry;
  }

  private static boolean isChange(ApplyResult result) {
    return switch (result) {
      case ApplyResult.KeysChanged keys -> keys.changes() > 0;
      case ApplyResult.TxnApplied txn -> txn.changes() > 0;
      case ApplyResult.LeaseRevoked lease -> lease.changes() > 0;
      case ApplyResult.AuthChanged _ -> true;
      case ApplyResult.Skipped _,
          ApplyResult.Unchanged _,
          ApplyResult.Compacted _,
          ApplyResult.LeaseGranted _,
          ApplyResult.LeasesCheckpointed _,
          ApplyResult.AlarmRaised _,
          ApplyResult.AlarmCleared _,
          ApplyResult.Authenticated _,
          ApplyResult.MembershipChanged _,
          ApplyResult.AttributesSet _,
          ApplyResult.ClusterVersionSet _,
          ApplyResult.DowngradeSet _,
          ApplyResult.Rejected _ ->
          false;
    };
  }
}
