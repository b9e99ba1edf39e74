package io.fireweed.backup.save.write;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.LeaseTable;
import io.fireweed.archive.rows.SegmentMetadata;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoReader;
import io.fireweed.format.wire.ProtoWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Remembers in the work directory which leases the backups have, so that the next segment can
/// store only their changes.
///
/// The memory is written before the object that it describes, and is used only if the head shows
/// that the object was stored. After a failure, the next segment therefore has all leases, and is
/// right whether or not the failed run has left a segment behind.
///
/// A segment also has all leases when the changes since the last such segment have cost as much. So
/// these segments at most double the cost, and a reader goes back over a bounded number of
/// segments: one for each [#SEGMENT_COST] leases of the cluster.
public final class SavedLeases {
  /// What each segment counts besides its changes, in leases. A cluster with no more leases than
  /// this has all of them in every segment.
  static final int SEGMENT_COST = 256;

  private static final String FILE = "saved-leases";

  private final Workspace workspace;

  /// @param digests those of the cluster metadata with which a head may name this state
  /// @param repeated by id, the leases that segments state until one has reached the given revision
  /// @param cost that of the segments since the last base or segment with all leases
  private record Memory(
      List<Bytes> digests, LeaseTable leases, Map<Long, Long> repeated, long cost) {}

  /// The end of a segment that is about to be stored.
  ///
  /// @param digest that of the metadata
  /// @param named the leases to which its rows attach keys
  /// @param clusterRevision one that the cluster had after its leases were listed
  record End(
      ClusterMetadata metadata,
      Bytes digest,
      Set<Long> named,
      long revision,
      long clusterRevision) {}

  public SavedLeases(Workspace workspace) {
    this.workspace = workspace;
  }

  /// {@return what the segment after a head has to store}
  SegmentMetadata next(Head head, End end) throws IOException {
    LeaseTable now = end.metadata().leases();
    Optional<Memory> before = now.size() > SEGMENT_COST ? find(head) : Optional.empty();
    Set<Long> changed = new HashSet<>(end.named());
    before.ifPresent(known -> known.leases().differences(now).forEach(changed::add));
    Map<Long, Long> repeated = new HashMap<>(before.map(Memory::repeated).orElse(Map.of()));
    // A lease may have ended after the segment's revision. The segment that deletes its keys says
    // so again, because `fireweed changes` reads each segment by itself.
    changed.stream()
        .filter(id -> !now.containsKey(id))
        .forEach(id -> repeated.put(id, end.clusterRevision()));
    changed.addAll(repeated.keySet());
    repeated.values().removeIf(revision -> revision <= end.revision());
    Optional<Long> cost =
        before
            .map(known -> known.cost() + SEGMENT_COST + changed.size())
            .filter(sum -> sum < now.size());
    keep(new Memory(List.of(end.digest()), now, repeated, cost.orElse(0L)));
    return cost.isPresent()
        ? SegmentMetadata.of(
            end.metadata(),
            LeaseTable.of(changed.stream().mapToLong(Long::longValue), now::secondsOf))
        : SegmentMetadata.of(end.metadata());
  }

  /// Notes a base that is about to be stored, and to which no segment leads.
  public void beginWith(ClusterMetadata base) throws IOException {
    keep(new Memory(List.of(base.digest()), base.leases(), Map.of(), 0));
  }

  /// Notes a base that is about to be stored at the revision of a head.
  ///
  /// The next segment continues both that base and the object before it: the upload may fail, and a
  /// reader may have to do without the base. So it states every lease in which the two differ.
  public void continueWith(ClusterMetadata base, Head head) throws IOException {
    Optional<Memory> before = find(head);
    if (before.isEmpty()) {
      workspace.keep(FILE, Bytes.EMPTY);
      return;
    }
    Map<Long, Long> repeated =
        before
            .get()
            .leases()
            .differences(base.leases())
            .boxed()
            .collect(Collectors.toMap(id -> id, _ -> 0L, Long::max, HashMap::new));
    repeated.putAll(before.get().repeated());
    List<Bytes> digests = new ArrayList<>(List.of(base.digest()));
    before.get().digests().stream().filter(head::hasMetadata).forEach(digests::add);
    keep(new Memory(digests, base.leases(), repeated, before.get().cost()));
  }

  private Optional<Memory> find(Head head) throws IOException {
    return workspace
        .find(FILE, Memory.class, SavedLeases::decode)
        .filter(memory -> memory.digests().stream().anyMatch(head::hasMetadata));
  }

  private void keep(Memory memory) throws IOException {
    ProtoWriter out = new ProtoWriter();
    memory.digests().forEach(digest -> out.bytes(1, digest));
    out.bytes(2, memory.leases().encode())
        .bytes(3, LeaseTable.of(memory.repeated()).encode())
        .varint(4, memory.cost());
    workspace.keep(FILE, out.toBytes(), memory);
  }

  private static Memory decode(Bytes bytes) {
    List<Bytes> digests = new ArrayList<>();
    LeaseTable leases = LeaseTable.EMPTY;
    Map<Long, Long> repeated = Map.of();
    long cost = 0;
    for (ProtoReader reader = new ProtoReader(bytes, FILE); reader.next(); ) {
      switch (reader.field()) {
        case 1 -> digests.add(reader.bytes());
        case 2 -> leases = LeaseTable.decode(reader.bytes(), FILE);
        case 3 -> repeated = LeaseTable.decode(reader.bytes(), FILE);
        case 4 -> cost = reader.varint();
        default -> reader.skip();
      }
    }
    return new Memory(digests, leases, repeated, cost);
  }
}
