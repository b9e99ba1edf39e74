package io.fireweed.recovery.check;

import io.fireweed.format.fault.Finding;
import java.io.IOException;

/// What a command does about a cluster that is certainly the wrong one, so that waiting cannot
/// help.
@FunctionalInterface
public interface WrongClusterReaction {
  void to(long cluster, Finding flaw) throws IOException;
}
