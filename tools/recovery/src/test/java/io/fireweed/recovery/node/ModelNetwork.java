package io.fireweed.recovery.node;

import io.fireweed.api.rpc.HashKVRequest;
import io.fireweed.api.rpc.HashKVResponse;
import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.MemberAddRequest;
import io.fireweed.api.rpc.MemberAddResponse;
import io.fireweed.api.rpc.MemberListRequest;
import io.fireweed.api.rpc.MemberListResponse;
import io.fireweed.api.rpc.MemberPromoteRequest;
import io.fireweed.api.rpc.MemberPromoteResponse;
import io.fireweed.api.rpc.MemberRemoveRequest;
import io.fireweed.api.rpc.MemberRemoveResponse;
import io.fireweed.api.rpc.RangeResponse;
import io.fireweed.api.rpc.ResponseHeader;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.catalog.SurvivingRowCheck;
import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Position;
import io.fireweed.backup.check.continuity.CompactedEnd;
import io.fireweed.backup.check.continuity.LastTick;
import io.fireweed.backup.check.continuity.SavedUsers;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.Rpc;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.host.Progress;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.Network;
import io.fireweed.restore.plan.Address;
import io.fireweed.restore.plan.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The network and the members' API, as one machine of the model sees them.
record ModelNetwork(ModelMachine from) implements Network {
  private Optional<ModelMachine> reach(String host) {
    return from.world.machines.stream()
        .filter(one -> one.host.equals(host) && !one.isDestroyed && one.side == from.side)
        .findFirst();
  }

  static Holding holdingOf(ClientProbe.Responder responder) {
    return ((Api) responder.connection()).folder().holding;
  }

  @Override
  public Session connect(Endpoint endpoint, ClientOptions options) {
    return new Session() {
      @Override
      public ClientProbe.Responder askStatus() {
        return reach(endpoint.host())
            .filter(one -> one.running.isPresent() && one.hasPublished && !one.isLoaded)
            .map(one -> new Api(from, one, one.running.orElseThrow()))
            .map(api -> new ClientProbe.Responder(api, endpoint, api.status()))
            .orElseThrow(() -> new UnavailableException(endpoint + " does not answer"));
      }

      @Override
      public void close() {}
    };
  }

  /// No call of the model hangs, and a seed must repeat its order.
  @Override
  public void runInBackground(Runnable call) {
    call.run();
  }

  @Override
  public Map<Address, Port> probe(Collection<Address> addresses) {
    return addresses.stream()
        .distinct()
        .collect(
            Collectors.toMap(
                address -> address,
                address ->
                    reach(address.host())
                        .map(one -> one.running.isPresent() ? Port.OPEN : Port.CLOSED)
                        .orElse(Port.SILENT)));
  }

  @Override
  public boolean isLocal(Address address) {
    return address.host().equals(from.host);
  }

  @Override
  public boolean isSameHost(String one, String other) {
    return one.equals(other);
  }

  private record Api(ModelMachine caller, ModelMachine at, ModelMachine.Folder folder)
      implements Connection {
    private ResponseHeader header() {
      return ResponseHeader.newBuilder()
          .setClusterId(folder.identity.clusterId())
          .setMemberId(folder.identity.nodeId())
          .setRevision(folder.holding.revision())
          .build();
    }

    StatusResponse status() {
      return StatusResponse.newBuilder()
          .setHeader(header())
          .setLeader(at.world.serves(at) ? 1 : 0)
          .setRaftIndex(folder.holding.index())
          .setRaftAppliedIndex(folder.holding.index())
          .setIsLearner(folder.holding.learners().contains(folder.identity.nodeId()))
          .build();
    }

    private void require(boolean condition) {
      if (!condition) {
        throw new UnavailableException(at + " does not answer");
      }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q, A> A ask(Rpc<Q, A> rpc, Q request, Duration limit) {
      require(at.running.equals(Optional.of(folder)) && at.side == caller.side);
      return (A)
          switch (request) {
            case StatusRequest _ -> status();
            case MemberListRequest _ ->
                MemberListResponse.newBuilder()
                    .addAllMembers(folder.holding.members().stream().map(this::member).toList())
                    .build();
            case HashKVRequest _ ->
                HashKVResponse.newBuilder().setHash(folder.holding.writes().hashCode()).build();
            default -> withQuorum(request);
          };
    }

    private Object withQuorum(Object request) {
      ModelWorld world = at.world;
      require(world.serves(at));
      switch (request) {
        case MemberRemoveRequest removal -> {
          world.removing(
              caller,
              folder.holding.members().stream()
                  .filter(one -> one.id() == removal.getID())
                  .findFirst()
                  .orElseThrow());
          world.commit(at, holding -> holding.without(removal.getID()));
          return MemberRemoveResponse.getDefaultInstance();
        }
        case MemberAddRequest addition -> {
          require(
              folder.holding.learners().isEmpty()
                  && folder.holding.members().stream()
                      .noneMatch(one -> one.peerUrls().equals(addition.getPeerURLsList())));
          Peer added = new Peer("", world.nextNumber(), addition.getPeerURLsList(), List.of());
          world.commit(at, holding -> holding.with(added, MemberRow.Role.LEARNER));
          return MemberAddResponse.newBuilder().setMember(member(added)).build();
        }
        case MemberPromoteRequest promotion -> {
          Peer learner =
              folder.holding.members().stream()
                  .filter(one -> one.id() == promotion.getID())
                  .findFirst()
                  .orElseThrow();
          world.commit(at, holding -> holding.with(learner, MemberRow.Role.VOTER));
          return MemberPromoteResponse.getDefaultInstance();
        }
        default -> {
          return RangeResponse.newBuilder().setHeader(header()).build();
        }
      }
    }

    private Member member(Peer peer) {
      return Member.newBuilder()
          .setID(peer.id())
          .setName(peer.name())
          .addAllPeerURLs(peer.peerUrls())
          .addAllClientURLs(peer.clientUrls())
          .setIsLearner(folder.holding.learners().contains(peer.id()))
          .build();
    }

    @Override
    public Optional<String> findContradiction(Head head, SavedUsers users, Keys keys) {
      return Optional.of("it reads differently")
          .filter(_ -> !folder.holding.continues(at.world.backups.saved));
    }

    @Override
    public Agreement compareRows(Position position, Keys keys) {
      return Agreement.UNKNOWN;
    }

    @Override
    public Agreement compareHash(ReadTx db) {
      return Agreement.UNKNOWN;
    }

    @Override
    public SurvivingRowCheck.Finding survivorsOf(CompactedEnd end) {
      return SurvivingRowCheck.Finding.UNSHOWN;
    }

    @Override
    public void save(Disk disk, Path file, Progress progress) {
      throw new AssertionError("the workshop of the model needs no snapshot");
    }

    @Override
    public boolean contradicts(LastTick tick, Keys keys) {
      return false;
    }
  }
}
