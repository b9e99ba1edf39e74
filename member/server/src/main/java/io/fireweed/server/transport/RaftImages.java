package io.fireweed.server.transport;

import io.fireweed.server.state.RaftImage;
import java.io.IOException;

/// Where the transport gets the state that it sends to members that are far behind.
@FunctionalInterface
public interface RaftImages {
  /// {@return the member's present state, for the caller to close}
  RaftImage open() throws IOException;
}
