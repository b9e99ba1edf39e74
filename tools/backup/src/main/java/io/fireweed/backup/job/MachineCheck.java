package io.fireweed.backup.job;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.connect.MemberListing;
import io.fireweed.backup.connect.StoppedMember;
import java.io.IOException;
import java.util.Optional;

/// Checks the settings of the machine that makes the backup. The results for a run that has saved
/// the cluster go only into the head, as alarms and notes.
@FunctionalInterface
public interface MachineCheck {
  MachineCheck NONE = (head, _) -> head;

  /// Compares this machine's settings with the running cluster, and returns the head with the
  /// resulting alarms and notes.
  Head inspect(Head head, MemberListing cluster) throws IOException;

  /// Throws if the settings do not let the run make its repository, whose mark is missing.
  default void requireMayMakeRepository() throws IOException {}

  /// {@return the files to save now, if this machine may need more than the job lists}
  default Optional<FileSelection> findFiles(Head head) throws IOException {
    return Optional.empty();
  }

  /// {@return the head of a run that has failed, with what this machine knows without the cluster}
  default Head inspectAfterFailure(Head head) {
    return head;
  }

  /// {@return this machine's member, if the member belongs to the given cluster and has not
  /// answered}
  default Optional<StoppedMember> findStopped(MemberListing cluster) throws IOException {
    return Optional.empty();
  }

  /// {@return the db quota in a member's flags, if the member runs on this machine; negative if the
  /// quota is turned off}
  default Optional<Long> findQuotaBytes(long clusterId, long member) {
    return Optional.empty();
  }
}
