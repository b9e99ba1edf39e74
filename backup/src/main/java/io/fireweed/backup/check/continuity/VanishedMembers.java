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

/// Members that a run has seen, and that the cluster does not list any more. They were removed; or
/// these are copies from before the cluster grew, and the others may serve without them. Only a db
/// tells which: it keeps every removed id.
public record VanishedMembers(List<MemberId> ids) {
  /// A file in the [Workspace].
  private static final String TRIES = "vanished";

  /// {@return none for the usual removal of one member of several, which is not worth a snapshot}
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

  /// {@return whether another snapshot may be tried for these}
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
