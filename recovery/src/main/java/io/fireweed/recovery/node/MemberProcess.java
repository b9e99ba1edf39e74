package io.fireweed.recovery.node;

import java.io.IOException;
import java.util.List;

/// This machine's member as a process.
interface MemberProcess {
  /// Stops it, or keeps a service manager from starting it again.
  void stop() throws IOException;

  /// Starts it unless it runs, and does not wait for it.
  void start() throws IOException;

  /// Fails if the member that is waited for does not run.
  void requireAlive() throws IOException;

  /// {@return the members that run on this machine, as far as their processes can be seen}
  List<RunningMember> running();
}
