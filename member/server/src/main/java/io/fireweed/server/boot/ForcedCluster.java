package io.fireweed.server.boot;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.EntryCursor;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import io.fireweed.raft.log.Storage;
import io.fireweed.raft.message.StorageMessage.StorageAppend;
import io.fireweed.server.log.DurableLog;
import io.fireweed.server.log.StandingLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `--force-new-cluster`: the last member that is left becomes a cluster of its own.
///
/// Its whole log is kept, as if it had won an election. Entries behind that make it a voter if it
/// is none, and remove every other member. They have etcd's form, without a request id, by which a
/// salvage knows them. One state record commits all: before it nothing has been decided.
///
/// Only the member's own removal cannot be kept. It is written over if it is not known to be
/// committed and no request follows it; else the start is refused.
///
/// Upstream etcd drops the entries after its saved commit index, although some may have been
/// acknowledged. The price of keeping them is that a write whose client saw a timeout may take
/// effect, even one that a later leader had replaced. `fireweed salvage --uncommitted drop` leaves
/// them out. The log is never rewritten around a removal, because a crash would then lose the rest.
public final class ForcedCluster {
  private static final long READ_BYTES = 4 << 20;

  private final long self;
  private final List<MemberRow> named = new ArrayList<>();
  private ConfState members;
  private long kept;

  private ForcedCluster(long self, long applied, ConfState members) {
    this.self = self;
    this.kept = applied;
    this.members = members;
  }

  /// Reads the log behind what the db reflects, and changes nothing.
  ///
  /// @param atApplied the members after entry `applied`
  /// @throws RefusedException if the log removes its own member, and that cannot be left out
  public static ForcedCluster plan(
      MemberDir places, Storage log, long self, long applied, ConfState atApplied) {
    ForcedCluster plan = new ForcedCluster(self, applied, atApplied);
    long next = applied + 1;
    while (next <= log.lastIndex()) {
      for (Entry entry : log.entries(next, log.lastIndex() + 1, READ_BYTES)) {
        if (entry.index() == plan.kept + 1) {
          plan.keepUnlessRemoved(entry);
        } else if (!entry.data().isEmpty()) {
          throw new RefusedException(
              "%s: --force-new-cluster keeps the whole log, but entry %d removes this member, %s, and requests follow it"
                  .formatted(places.dataDir(), plan.kept + 1, new MemberId(self)),
              Advice.of("force another member, or get its data: ")
                  .run(OldMembers.salvage(places, List.of())));
        }
        if (plan.kept < entry.index() && entry.index() <= log.hardState().commit()) {
          throw removed(places, new MemberId(self));
        }
        next++;
      }
    }
    return plan;
  }

  /// Whoever was removed cannot be added again, not even alone.
  static RefusedException removed(MemberDir places, MemberId self) {
    return new RefusedException(
        "%s: --force-new-cluster wants a member, found that %s was removed from its cluster"
            .formatted(places.dataDir(), self),
        Advice.of("its data can still be had: ").run(OldMembers.salvage(places, List.of())));
  }

  /// Refuses an ordinary start after a forced one that ended between its entries and their commit.
  /// No leader wrote those, and the others may hold different ones of the same index and term,
  /// which raft would take for equal.
  static void requireNoneBegun(MemberDir places, StandingLog log, Resumption at)
      throws IOException {
    long self = log.metadata().nodeId();
    ConfState members = at.members();
    try (EntryCursor tail = log.entriesBehind(at.committed())) {
      while (tail.next()) {
        Entry entry = tail.entry();
        members = members.after(entry);
        // Who joined later gets such entries from its leader, before the one that adds it.
        if (isForced(entry) && members.voters().contains(self)) {
          throw new RefusedException(
              "%s: a start with --force-new-cluster was interrupted: its entry %d is not committed"
                  .formatted(places.dataDir(), entry.index()),
              Advice.of(
                      "start it with --force-new-cluster once more; or, if its cluster lives on: ")
                  .run("etcdctl member remove %s".formatted(new MemberId(self)))
                  .and(", then add it again with an empty directory"));
        }
      }
    }
  }

  /// The entries that found a cluster have no request id either.
  private static boolean isForced(Entry entry) {
    if (entry.type() != EntryType.CONF_CHANGE) {
      return false;
    }
    ConfChange change = ConfChange.decode(entry.data().segment(), origin(entry));
    return change.id() == 0 && (entry.term() > 1 || change.type() == ConfChangeType.REMOVE_NODE);
  }

  /// {@return the index of the last entry that stays}
  public long kept() {
    return kept;
  }

  /// {@return whether the entries that stay leave the log's owner a member}
  boolean isMember() {
    return members.members().contains(self);
  }

  /// {@return the members that were added or moved behind what the db reflects}
  List<MemberRow> named() {
    return List.copyOf(named);
  }

  /// Appends the entries that leave the member alone, and commits the log, durably.
  ///
  /// @param peerUrls its own, in case that the log ends before it was added
  public void carryOut(DurableLog log, List<String> peerUrls, Dialect dialect) throws IOException {
    HardState known = log.hardState();
    // A crash may have taken the state record that went with the last entries.
    long term = Math.max(1, Math.max(known.term(), log.term(log.lastIndex())));
    List<Entry> entries = new ArrayList<>();
    for (ConfChange change : changes(peerUrls)) {
      long index = kept + 1 + entries.size();
      entries.add(new Entry(term, index, EntryType.CONF_CHANGE, change.encode(dialect)));
    }
    if (entries.isEmpty() && kept < log.lastIndex()) {
      entries.add(new Entry(term, kept + 1, EntryType.NORMAL, Bytes.EMPTY));
    }
    long vote = term == known.term() ? known.vote() : 0;
    HardState next = new HardState(term, vote, kept + entries.size());
    StorageAppend work =
        new StorageAppend(self, Optional.of(next), entries, Optional.empty(), List.of());
    log.write(List.of(work));
    log.remember(work);
    log.force();
  }

  private void keepUnlessRemoved(Entry entry) {
    if (entry.type() != EntryType.NORMAL) {
      ConfState after = members.after(entry);
      if (isMember() && !after.members().contains(self)) {
        return;
      }
      members = after;
    }
    if (entry.type() == EntryType.CONF_CHANGE) {
      ConfChange change = ConfChange.decode(entry.data().segment(), origin(entry));
      if (change.type() != ConfChangeType.REMOVE_NODE) {
        named.add(MemberChange.decode(change.context().segment(), origin(entry)).member());
      }
    }
    kept = entry.index();
  }

  /// An addition in the log may be refused when it is applied; then so is the removal here.
  private List<ConfChange> changes(List<String> peerUrls) {
    List<ConfChange> changes = new ArrayList<>();
    if (!members.voters().contains(self)) {
      MemberRow row = MemberRow.voter(new MemberId(self), peerUrls, "");
      MemberChange.Intent intent =
          isMember() ? MemberChange.Intent.PROMOTE : MemberChange.Intent.SET;
      Bytes context = new MemberChange(row, intent).encode();
      changes.add(new ConfChange(0, ConfChangeType.ADD_NODE, self, context));
    }
    members.members().stream()
        .filter(other -> other != self)
        .sorted(Long::compareUnsigned)
        .map(other -> new ConfChange(0, ConfChangeType.REMOVE_NODE, other, Bytes.EMPTY))
        .forEach(changes::add);
    return changes;
  }

  private static Origin origin(Entry entry) {
    return new Origin("entry " + entry.index(), 0);
  }
}
