package io.fireweed.backup.job;

import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.backup.connect.StoppedMember;
import java.io.IOException;
import java.util.Optional;

/// Checks the settings of the machine that backs up, after a run has saved. It changes only the
/// head.
@FunctionalInterface
public interface MachineCheck {
  MachineCheck NONE = (head, _) -> head;

  /// {@return the head with the alarms and notes that follow from what the run has seen}
  Head inspect(Head head, MemberListing cluster) throws IOException;

  /// {@return this machine's member, if it is of that cluster and has not answered}
  default Optional<StoppedMember> findStopped(MemberListing cluster) throws IOException {
    return Optional.empty();
  }

  /// {@return the quota that a member was started with, if it runs here; negative if it has none}
  default Optional<Long> findQuotaBytes(long clusterId, long member) {
    return Optional.empty();
  }
}
