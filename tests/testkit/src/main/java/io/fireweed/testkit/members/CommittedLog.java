package io.fireweed.testkit.members;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// What a cluster has committed, noted down as its members apply it.
///
/// Members that apply different entries at one index are found out here.
final class CommittedLog {
  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private final TreeMap<Long, ConfState> voters = new TreeMap<>();
  private long forkedAt;

  /// {@return the same, to be gone on with}
  CommittedLog copy() {
    CommittedLog copy = new CommittedLog();
    copy.entries.putAll(entries);
    copy.voters.putAll(voters);
    return copy;
  }

  /// Somebody goes on behind `index` without the others.
  void endAt(long index) {
    entries.tailMap(index, false).clear();
    voters.tailMap(index, false).clear();
    forkedAt = index;
  }

  /// {@return behind which entry somebody went on alone, 0 if nobody did}
  long forkedAt() {
    return forkedAt;
  }

  /// A member applies these.
  void applied(List<Entry> committed) {
    for (Entry entry : committed) {
      Entry other = entries.putIfAbsent(entry.index(), entry);
      if (other != null && !other.equals(entry)) {
        throw new AssertionError("two committed entries: %s and %s".formatted(other, entry));
      }
    }
  }

  /// A change of the members was applied. Whatever else becomes of it, it became this.
  void decided(long index, ConfState now) {
    ConfState other = voters.putIfAbsent(index, now);
    if (other != null && !other.members().equals(now.members())) {
      throw new AssertionError("members after entry %d: %s and %s".formatted(index, other, now));
    }
  }

  NavigableMap<Long, Entry> entries() {
    return entries;
  }

  /// {@return indexes of the changes of members up to `last`, without those that founded the
  /// cluster: they were committed without a vote}
  List<Long> changes(long last) {
    return voters.headMap(last, true).keySet().stream()
        .filter(index -> entries.containsKey(index) && entries.get(index).term() > 1)
        .toList();
  }

  /// {@return who votes after the entry at `index`}
  ConfState votersAfter(long index) {
    Map.Entry<Long, ConfState> last = voters.floorEntry(index);
    return last == null ? ConfState.EMPTY : last.getValue();
  }
}
