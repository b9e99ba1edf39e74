package io.fireweed.backup.check.continuity;

import io.fireweed.api.rpc.Member;
import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Members that an earlier backup run saw, and that the cluster no longer lists. Either they were
/// removed, or the answering members run on copies from before the cluster grew, while the vanished
/// members may still serve elsewhere. Only a snapshot can decide this, because a db records every
/// removed id.
public record VanishedMembers(List<MemberId> ids) {
  /// The file in the [Workspace] that counts the snapshots which were tried in order to check that
  /// members which are no longer listed were properly removed.
  private static final String TRIES = "vanished";

  /// {@return the members of the last backup that the cluster no longer lists} The result is empty
  /// if a member was added, or if just one was removed and several are left. Such ordinary changes
  /// are not worth a snapshot.
  public static VanishedMembers since(Head head, List<Member> listed) {
    Set<Long> before = head.members().listed().keySet();
    List<Long> left = listed.stream().map(Member::getID).toList();
    boolean mayBeOld =
        before.containsAll(left) && (left.size() == 1 || left.size() < before.size() - 1);
    return new VanishedMembers(
        before.stream()
            .filter(id -> mayBeOld && !left.contains(id))
            .map(MemberId::new)
            .sorted()
            .toList());
  }

  public boolean areAny() {
    return !ids.isEmpty();
  }

  /// Counts an attempt to check in a snapshot that the members which are no longer listed were
  /// properly removed. Returns false once the attempts are used up.
  public boolean countTry(Workspace workspace) throws IOException {
    Bytes key = Bytes.ofUtf8(ids.toString());
    long tries =
        workspace
            .find(TRIES)
            .filter(kept -> kept.startsWith(key))
            .map(kept -> kept.longAt(key.length()))
            .orElse(0L);
    workspace.keep(TRIES, key.plus(Bytes.ofLong(tries + 1)));
    return tries < Budget.SNAPSHOT_ATTEMPTS;
  }

  public Optional<String> findUnknownTo(OpenedSnapshot taken) {
    return ids.stream()
        .filter(id -> !taken.knows(id))
        .findFirst()
        .map(id -> "the cluster has never had member " + id + ", which a backup saw");
  }
}
