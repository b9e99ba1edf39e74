package io.fireweed.server.log;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.wire.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// Where a log still has requests of etcd's v2 API, and the order to let go of them.
///
/// Members of 3.4 and 3.5 introduce themselves by such entries. One of 3.7 ends at the first that
/// it is sent, and at every start from then on.
///
/// | data of the entry | field 1 | field 2 |
/// |---|---|---|
/// | `Request`, as etcd writes it | varint, may be absent | method |
/// | `InternalRaftRequest` around one | varint, may be absent | the request |
/// | any other `InternalRaftRequest` | varint, may be absent | absent |
///
/// The core's thread calls [#see] and [#forget], any thread the rest.
///
/// Source: entries of etcd 3.4.23 and 3.5.30, given to 3.7.1.
final class V2Entries {
  private static final int FIELD_1_VARINT = 0x08;
  private static final int FIELD_2_BYTES = 0x12;

  private final AtomicReference<Optional<RaftSnapshot>> wanted =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<Optional<RaftSnapshot>> written =
      new AtomicReference<>(Optional.empty());
  private volatile long last;

  /// {@return whether an entry is one}
  static boolean isOne(Entry entry) {
    Bytes data = entry.data();
    int at = 0;
    if (data.length() > 0 && data.at(0) == FIELD_1_VARINT) {
      at = 1;
      while (at < data.length() && data.at(at) < 0) {
        at++;
      }
      at++;
    }
    return entry.type() == EntryType.NORMAL && at < data.length() && data.at(at) == FIELD_2_BYTES;
  }

  void see(List<Entry> entries) {
    for (Entry entry : entries) {
      if (isOne(entry)) {
        last = entry.index();
      }
    }
  }

  /// Entries up to `index` go with them.
  void include(long index) {
    last = Math.max(last, index);
  }

  /// The log begins at `first` from now on.
  void forget(long first) {
    if (last < first) {
      last = 0;
    }
  }

  /// {@return the index of the newest one, 0 if there is none}
  long last() {
    return last;
  }

  /// {@return whether they are about to go}
  boolean areToGo() {
    return wanted.get().isPresent() || written.get().isPresent();
  }

  /// They are to go once this is written.
  void want(RaftSnapshot taken) {
    wanted.set(Optional.of(taken));
  }

  /// {@return what is to be written, once}
  Optional<RaftSnapshot> takeWanted() {
    return wanted.getAndSet(Optional.empty());
  }

  void written(RaftSnapshot taken) {
    written.set(Optional.of(taken));
  }

  /// {@return what was written, once}
  Optional<RaftSnapshot> takeWritten() {
    return written.getAndSet(Optional.empty());
  }
}
