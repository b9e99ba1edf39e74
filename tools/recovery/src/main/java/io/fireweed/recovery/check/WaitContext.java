package io.fireweed.recovery.check;

import io.fireweed.client.Endpoint;
import io.fireweed.format.datadir.RecoveryMark;
import io.fireweed.format.fault.FailureText;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.evidence.CachedClusterState;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.probe.Network;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;

/// What a wait for the members works with. Unlike a `CommandContext`, it needs no repository, and
/// its user may be unable to read the data directory.
public record WaitContext(
    Machine machine,
    Directories directories,
    Network network,
    CachedClusterState cached,
    WaitGoal goal,
    Waiter waiter) {
  public List<Endpoint> endpoints() {
    return machine.cluster().client().endpoints();
  }

  /// {@return the mark that a recovery has left in the data directory, if this user may read it}
  public Optional<RecoveryMark> findMark() throws IOException {
    try {
      return directories.findMark();
    } catch (AccessDeniedException closed) {
      return Optional.empty();
    }
  }

  /// A client's unit normally runs as a user who may not read the data directory.
  void warnUnlessDenied(IOException failure) {
    if (!(failure instanceof AccessDeniedException || failure instanceof NoSuchFileException)) {
      waiter.warnSkipped("member.data-dir was not checked: " + FailureText.of(failure));
    }
  }
}
