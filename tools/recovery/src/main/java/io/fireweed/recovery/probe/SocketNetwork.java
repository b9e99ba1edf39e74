package io.fireweed.recovery.probe;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.backup.check.continuity.CompactedEnd;
import io.fireweed.backup.check.continuity.HeadCheck;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.backup.check.continuity.SnapshotCheck;
import io.fireweed.backup.connect.LeaderlessMember;
import io.fireweed.backup.connect.PeerOnlyMember;
import io.fireweed.backup.connect.ReportedSizes;
import io.fireweed.backup.fetch.snapshot.DownloadedSnapshot;
import io.fireweed.client.CallWords;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.EtcdClient;
import io.fireweed.client.MemberMetrics;
import io.fireweed.client.Rpc;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.host.Progress;
import io.fireweed.host.Waiting;
import io.fireweed.host.verify.Examination;
import io.fireweed.restore.plan.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The network of this machine.
public final class SocketNetwork implements Network {
  /// Long enough for a second try after a lost packet.
  private static final Duration CONNECT_LIMIT = Duration.ofMillis(2500);

  private static final Duration SNAPSHOT_LIMIT = Duration.ofMinutes(30);

  private final SnapshotCheck bySnapshot = new SnapshotCheck();

  /// @param isGuest whether the calls are made without the configured login. A denial then does not
  ///   mean that the login is wrong.
  private record ClientConnection(
      EtcdClient client,
      Endpoint endpoint,
      StatusResponse status,
      SnapshotCheck bySnapshot,
      boolean isGuest)
      implements Connection {
    @Override
    public <Q, A> A ask(Rpc<Q, A> rpc, Q request, Duration limit) {
      try {
        return client.askOnce(endpoint, rpc, request, limit);
      } catch (Fault failure) {
        throw isGuest && CallWords.isDenied(failure)
            ? new UnavailableException(
                Code.MEMBER_NOT_READY,
                "the member at " + endpoint + " accepts no login while it has no leader",
                "")
            : failure;
      }
    }

    @Override
    public Optional<String> findContradiction(Head head, SavedUsers users, Keys keys)
        throws IOException {
      return HeadCheck.findContradiction(client, endpoint, status, head, users, keys, bySnapshot);
    }

    @Override
    public List<String> unchecked() {
      return bySnapshot.unchecked();
    }

    @Override
    public boolean contradicts(LastTick tick, Keys keys) throws IOException {
      return HeadCheck.contradicts(client, endpoint, status, tick, keys);
    }

    @Override
    public Agreement compareRows(Position position, Keys keys) throws IOException {
      return HeadCheck.compareRows(client, endpoint, status, position, keys);
    }

    @Override
    public Agreement compareHash(ReadTx db) throws IOException {
      return HeadCheck.compareHash(client, endpoint, status, db);
    }

    @Override
    public SurvivingRowCheck.Finding survivorsOf(CompactedEnd end) throws IOException {
      return HeadCheck.survivorsOf(client, endpoint, status, end, bySnapshot);
    }

    @Override
    public void save(Disk disk, Path file, Progress progress) throws IOException {
      Examination found =
          DownloadedSnapshot.save(client, endpoint, SNAPSHOT_LIMIT, disk, file, progress)
              .examination();
      if (found.contents().isEmpty()) {
        throw new CorruptException(
            Code.DATA_DIR_DAMAGED,
            "the db of the member at "
                + endpoint
                + " cannot be compared with this machine's directory: "
                + found.told(),
            Advice.of("look at that member: ")
                .run("fireweed doctor")
                .and("; a join would copy its damage, and this directory may be the better one"));
      }
    }
  }

  /// @param guest a client without the configured login, which a member without a leader cannot
  ///   check
  private record ClientSession(
      Endpoint endpoint, EtcdClient client, Optional<EtcdClient> guest, SnapshotCheck bySnapshot)
      implements Session {
    @Override
    public ClientProbe.Responder askStatus() {
      Optional<StatusResponse> leaderless =
          guest.flatMap(one -> LeaderlessMember.findStatus(endpoint, one));
      StatusResponse status = leaderless.orElseGet(() -> client.status(endpoint));
      boolean isGuest = leaderless.isPresent();
      return new ClientProbe.Responder(
          new ClientConnection(
              isGuest ? guest.orElseThrow() : client, endpoint, status, bySnapshot, isGuest),
          endpoint,
          status);
    }

    @Override
    public void close() {
      client.close();
      guest.ifPresent(EtcdClient::close);
    }
  }

  /// Each endpoint gets its own client, because an auth token is valid in one cluster only.
  @Override
  public Session connect(Endpoint endpoint, ClientOptions options) {
    ClientOptions there = options.redirectedTo(List.of(endpoint));
    return new ClientSession(
        endpoint,
        EtcdClient.open(there),
        options.login().map(_ -> EtcdClient.open(there.withoutLogin())),
        bySnapshot);
  }

  @Override
  public List<PeerOnlyMember> askPeerPorts(
      List<String> urls, ClientOptions options, Consumer<String> unchecked) throws IOException {
    return PeerOnlyMember.greet(urls, options.tls(), unchecked);
  }

  @Override
  public Optional<Long> findFollower(String url, ClientOptions options) {
    return ClientProbe.endpoints(Stream.of(url))
        .findFirst()
        .flatMap(at -> new MemberMetrics(at, options.tls()).findFollower());
  }

  @Override
  public long askQuotaBytes(ClientProbe.Responder member, ClientOptions options) {
    return ReportedSizes.quotaBytes(
        member.status(), new MemberMetrics(member.endpoint(), options.tls())::quotaBytes);
  }

  @Override
  public Map<Address, Port> probe(Collection<Address> addresses) throws IOException {
    Map<Address, FutureTask<Port>> tries = new HashMap<>();
    for (Address address : Set.copyOf(addresses)) {
      FutureTask<Port> attempt = new FutureTask<>(() -> probe(address));
      tries.put(address, attempt);
      runInBackground(attempt);
    }
    Map<Address, Port> ports = new HashMap<>();
    for (Map.Entry<Address, FutureTask<Port>> attempt : tries.entrySet()) {
      ports.put(attempt.getKey(), Waiting.on(attempt.getValue()));
    }
    return ports;
  }

  private static Port probe(Address address) {
    Optional<InetAddress> host = resolve(address.host()).stream().findFirst();
    if (host.isEmpty()) {
      return Port.SILENT;
    }
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(host.get(), address.port()), (int) CONNECT_LIMIT.toMillis());
      return Port.OPEN;
    } catch (ConnectException refused) {
      return Port.CLOSED;
    } catch (IOException silent) {
      return Port.SILENT;
    }
  }

  @Override
  public boolean isLocal(Address address) {
    try {
      for (InetAddress one : resolve(address.host())) {
        if (one.isLoopbackAddress()
            || one.isAnyLocalAddress()
            || NetworkInterface.getByInetAddress(one) != null) {
          return true;
        }
      }
      return false;
    } catch (IOException unknown) {
      return false;
    }
  }

  @Override
  public Optional<InetAddress> findSourceFor(Address other) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(other.host(), other.port()));
      return Optional.of(socket.getLocalAddress()).filter(own -> !own.isAnyLocalAddress());
    } catch (SocketException noRoute) {
      return Optional.empty();
    }
  }

  @Override
  public boolean isSameHost(String one, String other) {
    return one.equals(other) || !Collections.disjoint(resolve(one), resolve(other));
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException unknown) {
      return List.of();
    }
  }
}
