package io.fireweed.server.boot;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.net.http.HttpRoutes;
import io.fireweed.server.cluster.Release;
import io.fireweed.server.config.Bootstrap;
import io.fireweed.server.config.MemberConfig;
import io.fireweed.server.metrics.Metrics;
import io.fireweed.server.peer.PeerClient;
import io.fireweed.server.transport.DialledClient;
import io.fireweed.server.transport.PeerPort;
import io.fireweed.server.transport.PeerTls;
import io.fireweed.server.transport.PeerTransport;
import io.fireweed.server.transport.ReceivedDbs;
import io.fireweed.server.transport.TransportOptions;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How a member reaches the others, and they it, as its settings say.
///
/// The ports are taken first, so that nothing is made if they cannot be had. Others are answered as
/// soon as there is a member, which need not have a leader: members that start together find theirs
/// over these ports.
final class PeerSide implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSide.class);

  private final MemberConfig config;
  private final PeerTls tls;
  private final PeerPort port;
  private final PeerClient client;

  private PeerSide(MemberConfig config, PeerTls tls, PeerPort port) {
    this.config = config;
    this.tls = tls;
    this.port = port;
    this.client = new DialledClient(tls);
  }

  /// Takes the ports; nobody is answered yet.
  ///
  /// @throws IOException if one cannot be had, or a file about it cannot be read
  static PeerSide bind(MemberConfig config) throws IOException {
    PeerTls tls = PeerTls.open(config.security());
    PeerPort port =
        PeerPort.bind(
            config.urls().listenPeer(),
            PortSettings.reuse(config.limits()),
            tls,
            config.raft().readTimeout(),
            config.raft().writeTimeout(),
            Clock.systemUTC());
    return new PeerSide(config, tls, port);
  }

  /// For a first start. Whoever forges an SRV record can have a public certificate for its target:
  /// without an authority of their own, members must show one for the domain, as in etcd.
  void distrustSrvTargets() {
    if (config.bootstrap().source() instanceof Bootstrap.DnsSrv srv
        && config.security().peer().authority().isEmpty()) {
      tls.expect(srv.domain());
    }
  }

  /// {@return what asks other members, from now on}
  PeerClient client() {
    return client;
  }

  /// {@return the way to the other members of a cluster, which has not begun}
  PeerTransport transport(MemberId member, ClusterId cluster, Disk disk, Metrics metrics) {
    MemberDir places = MemberDir.of(config.directories().data(), config.directories().wal());
    return new PeerTransport(
        TransportOptions.of(config, member, cluster, Release.SERVER),
        tls,
        client,
        new ReceivedDbs(disk, places, metrics.disk()),
        metrics.network(),
        Clock.systemUTC());
  }

  /// Answers other members from now on.
  ///
  /// @param routes answer everything that is not raft's
  void serve(PeerTransport transport, HttpRoutes routes) {
    port.serve(transport, routes);
    for (SocketAddress address : port.addresses()) {
      LOG.atInfo().addKeyValue("address", PortSettings.text(address)).log("serving peer traffic");
    }
  }

  @Override
  public void close() {
    port.close();
  }
}
