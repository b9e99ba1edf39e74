package io.fireweed.setup.init;

import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.util.List;

/// Gives the recovery kit to the operator. If the receiver throws, no repository is made.
public interface KitReceiver {
  void receive(RecoveryKit kit, List<RepositoryPlace> places) throws IOException;
}
