package io.fireweed.server.cluster;

import java.io.IOException;

/// Opens this package's readers of what a peer sends to the fuzzer.
public final class PeerBodies {
  private PeerBodies() {}

  public static void readVersion(byte[] body) throws IOException {
    PeerVersion.read(body, "peer", PeerVersion.Maker.values()[0]);
  }

  public static void readLeaseMessage(byte[] body) throws IOException {
    LeaseMessages.response(body);
    LeaseMessages.request(body);
  }
}
