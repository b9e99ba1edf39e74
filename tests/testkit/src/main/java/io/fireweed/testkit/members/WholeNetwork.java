package io.fireweed.testkit.members;

import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.schema.MemberId;
import io.fireweed.raft.SnapshotOutcome;
import io.fireweed.raft.message.LogMessage.InstallSnapshot;
import io.fireweed.raft.message.LogMessage.Propose;
import io.fireweed.raft.message.Message;
import io.fireweed.raft.message.PeerMessage;
import io.fireweed.server.peer.Transport;
import io.fireweed.server.state.RaftImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Carries messages and whole snapshots between members: late, twice, in another order, or not at
/// all. A link is cut in one direction.
final class WholeNetwork {
  private static final long SNAPSHOT_NANOS = 50_000_000;

  private final WholeCluster cluster;
  private final Set<Link> cut = new HashSet<>();
  private double loss;
  private long delayNanos = 1_000_000;

  private record Link(long from, long to) {}

  WholeNetwork(WholeCluster cluster) {
    this.cluster = cluster;
  }

  /// @param share of messages that are lost
  void weather(double share, long nanos) {
    loss = share;
    delayNanos = nanos;
  }

  void cut(long from, long to) {
    cut.add(new Link(from, to));
  }

  void heal() {
    cut.clear();
  }

  Way wayFrom(WholeMember member) {
    return new Way(member);
  }

  /// One member's transport, as long as it lives.
  final class Way implements Transport {
    private final WholeMember from;

    Way(WholeMember from) {
      this.from = from;
    }

    @Override
    public void send(List<Message> messages) {
      for (Message message : messages) {
        if (message instanceof InstallSnapshot trigger) {
          from.plan(1, () -> sendSnapshot(from, trigger));
        } else if (message instanceof PeerMessage peer) {
          carry(from, peer);
        }
      }
    }

    @Override
    public void put(long member, List<String> peerUrls) {}

    @Override
    public void remove(long member) {}

    @Override
    public void replaceAll(Map<Long, List<String>> members) {}

    @Override
    public Optional<Duration> activeFor(long member) {
      return cut.contains(new Link(from.id(), member))
          ? Optional.empty()
          : Optional.of(Duration.ofMinutes(1));
    }
  }

  private boolean isLost(long from, long to) {
    return cut.contains(new Link(from, to)) || cluster.random().nextDouble() < loss;
  }

  private long delay() {
    long nanos = 50_000 + cluster.random().nextLong(delayNanos);
    return cluster.random().nextInt(100) == 0 ? 20 * nanos : nanos;
  }

  private void carry(WholeMember from, PeerMessage message) {
    if (isLost(from.id(), message.to())) {
      if (cluster.random().nextInt(10) == 0) {
        from.plan(
            delay(), () -> from.life().ifPresent(life -> life.member().unreachable(message.to())));
      }
      return;
    }
    // What a client wants is sent once, and no connection repeats itself.
    boolean isRepeatable = !(message instanceof Propose);
    int copies = isRepeatable && cluster.random().nextInt(50) == 0 ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      cluster
          .time()
          .after(
              delay(),
              () ->
                  cluster
                      .find(message.to())
                      .flatMap(WholeMember::life)
                      .ifPresent(life -> hand(from, life, message)));
    }
  }

  /// Who has left is told so when it calls.
  private void hand(WholeMember from, WholeMember.Life to, PeerMessage message) {
    MemberId caller = new MemberId(from.id());
    if (cluster.hasLeavers() && to.state().look(tables -> tables.members().isRemoved(caller))) {
      from.plan(
          delay(), () -> from.life().ifPresent(life -> life.member().removed(to.member().id())));
    } else {
      to.member().receive(message);
    }
  }

  /// The state as it is now, in place of what the core named.
  private void sendSnapshot(WholeMember from, InstallSnapshot trigger) throws IOException {
    ByteArrayOutputStream db = new ByteArrayOutputStream();
    InstallSnapshot message;
    try (RaftImage image = from.life().orElseThrow().state().raftImage()) {
      image.db().copyTo(part -> db.writeBytes(part.toArray(ValueLayout.JAVA_BYTE)));
      message = new InstallSnapshot(trigger.to(), trigger.from(), trigger.term(), image.raft());
    }
    Optional<WholeMember> found = cluster.find(trigger.to());
    if (found.isEmpty()) {
      from.life().orElseThrow().member().snapshotEnded(trigger, SnapshotOutcome.FAILED);
      return;
    }
    WholeMember to = found.get();
    boolean isLost = isLost(from.id(), to.id());
    cluster
        .time()
        .after(
            SNAPSHOT_NANOS + delay(),
            () -> {
              boolean arrives = !isLost && to.life().isPresent();
              if (arrives) {
                to.plan(0, () -> receive(to, message, db.toByteArray()));
              }
              SnapshotOutcome outcome = arrives ? SnapshotOutcome.ARRIVED : SnapshotOutcome.FAILED;
              from.life().ifPresent(life -> life.member().snapshotEnded(trigger, outcome));
            });
  }

  private void receive(WholeMember to, InstallSnapshot message, byte[] db) throws IOException {
    cluster.count(Agenda.SNAPSHOTS);
    Path place = to.places().receivedDb(message.snapshot().index());
    if (!to.disk().exists(place)) {
      Path part = place.resolveSibling(place.getFileName() + ".part");
      to.disk().delete(part);
      try (DiskFile file = to.disk().create(part)) {
        file.write(ByteBuffer.wrap(db), 0);
        file.force();
      }
      to.disk().rename(part, place);
      to.disk().forceDirectory(to.places().snapDir());
    }
    to.life().orElseThrow().member().receive(message);
  }
}
