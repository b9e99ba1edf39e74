package io.fireweed.recovery.probe;

import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.backup.check.continuity.CompactedEnd;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.backup.connect.PeerOnlyMember;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Progress;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Access to other machines, and to this machine's own addresses.
public interface Network {
  /// The result of connecting to an address.
  enum Port {
    /// The connection is accepted. The process may still be frozen.
    OPEN,
    /// The connection is refused: the machine is up, and nothing listens.
    CLOSED,
    SILENT
  }

  /// Calls to one member.
  interface Connection {
    <Q, A> A ask(Rpc<Q, A> rpc, Q request, Duration limit);

    /// {@return why the member's cluster is not the cluster that the head describes}
    Optional<String> findContradiction(Head head, SavedUsers users, Keys keys) throws IOException;

    /// {@return the comparisons that [#findContradiction] had to skip}
    default List<String> unchecked() {
      return List.of();
    }

    /// {@return whether the member's cluster has other key changes than the ticks}
    boolean contradicts(LastTick tick, Keys keys) throws IOException;

    /// Compares the cluster's key changes with those at a backed-up position. The result is
    /// `UNKNOWN` if the member cannot supply that revision.
    Agreement compareRows(Position position, Keys keys) throws IOException;

    /// Checks by HashKV whether the cluster once had exactly the key versions of a db.
    Agreement compareHash(ReadTx db) throws IOException;

    /// {@return how the cluster's keys compare with backups whose last revision it has compacted}
    SurvivingRowCheck.Finding survivorsOf(CompactedEnd end) throws IOException;

    /// Saves a snapshot of the member's db to a new file, and refuses a damaged snapshot.
    void save(Disk disk, Path file, Progress progress) throws IOException;
  }

  /// A fresh connection to one endpoint, which is not delayed by the backoff of earlier failures.
  /// Closing it ends the calls that are under way, and fails all later ones.
  interface Session extends AutoCloseable {
    /// @throws Fault if the member does not answer
    ClientProbe.Responder askStatus();

    @Override
    void close();
  }

  Session connect(Endpoint endpoint, ClientOptions options);

  /// Begins a call that may hang.
  default void runInBackground(Runnable call) {
    Thread.ofPlatform().daemon().start(call);
  }

  /// {@return the members at some peer URLs}
  ///
  /// @param unchecked receives a warning for each port that is open but does not answer
  default List<PeerOnlyMember> askPeerPorts(
      List<String> urls, ClientOptions options, Consumer<String> unchecked) throws IOException {
    return List.of();
  }

  /// {@return the id of the member at a client URL, if it has a leader} This needs no login.
  default Optional<Long> findFollower(String url, ClientOptions options) {
    return Optional.empty();
  }

  /// {@return the quota of a running member; 0 if it does not say, and negative if it has none}
  default long askQuotaBytes(ClientProbe.Responder member, ClientOptions options) {
    return member.status().getDbSizeQuota();
  }

  /// Connects to all addresses in parallel.
  Map<Address, Port> probe(Collection<Address> addresses) throws IOException;

  /// {@return whether this machine has that address}
  boolean isLocal(Address address);

  /// {@return the address of this machine from which it would reach another} Nothing is sent.
  default Optional<InetAddress> findSourceFor(Address other) {
    return Optional.empty();
  }

  /// {@return whether two host names resolve to the same machine}
  boolean isSameHost(String one, String other);

  /// {@return whether this machine has an address at which a member's peers reach it}
  default boolean isLocal(Peer peer) {
    return Address.all(peer.peerUrls()).stream().anyMatch(this::isLocal);
  }

  /// {@return for each member, the state of its most responsive peer port}
  default Map<Peer, Port> probePeers(Collection<Peer> peers) throws IOException {
    Map<Address, Port> ports =
        probe(peers.stream().flatMap(peer -> Address.all(peer.peerUrls()).stream()).toList());
    return peers.stream()
        .distinct()
        .collect(
            Collectors.toMap(
                peer -> peer,
                peer ->
                    Address.all(peer.peerUrls()).stream()
                        .map(address -> ports.getOrDefault(address, Port.SILENT))
                        .min(Comparator.naturalOrder())
                        .orElse(Port.SILENT)));
  }

  default boolean listens(Peer peer) throws IOException {
    return probePeers(List.of(peer)).containsValue(Port.OPEN);
  }

  /// {@return whether a client address leads to a member} Clients may use another host name than
  /// the member advertises.
  default boolean isAddressOf(Address address, Peer peer) {
    List<Address> clients = Address.all(peer.clientUrls());
    if (!clients.isEmpty() && clients.stream().noneMatch(one -> one.port() == address.port())) {
      return false;
    }
    List<String> hosts =
        Stream.concat(clients.stream(), Address.all(peer.peerUrls()).stream())
            .map(Address::host)
            .toList();
    return hosts.contains(address.host())
        || (Set.of("localhost", "127.0.0.1", "[::1]", "0.0.0.0", "[::]").contains(address.host())
            && hosts.stream().noneMatch(host -> host.startsWith("127.")))
        || hosts.stream().anyMatch(host -> isSameHost(host, address.host()));
  }
}
