package io.fireweed.recovery.check;

import io.fireweed.archive.object.Head;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.disks.MovedAside;
import io.fireweed.recovery.evidence.BackupLineage;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Roster;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Refuses to start a member on an outdated data directory while its cluster is down. Members on
/// such directories could form a quorum, and overwrite the later writes of the others.
public record OldCopyCheck(CommandContext context, StoppedMember member) {
  private static final Advice INSTEAD_OF_OLD_COPY =
      Advice.of("if most members have their own directories, start those first, then here: ")
          .run("fireweed node join")
          .and(". If not, on each machine: ")
          .runAnywhere("fireweed node recover")
          .and(". To start it all the same, and maybe lose writes: ")
          .run("fireweed node start --accept-other-history");

  public void requireNoNewerDirectory() throws IOException {
    new MovedAside(context, member.disks())
        .requireNoneNewer(
            Advice.of("To start this one all the same, and give up what only that has: ")
                .run("fireweed node start --accept-other-history"));
  }

  /// Refuses to start a member that the last backup no longer lists. Members that
  /// `--force-new-cluster` has removed do not know of their removal, and would form a quorum of
  /// their own. A member that was added since the last backup may start, because no backup has seen
  /// its address.
  public void requireNotRemoved() throws IOException {
    String name = context.machine().name();
    List<Head> heads =
        BackupLineage.of(context).allHeads().stream()
            .filter(head -> head.clusterId() == member.cluster())
            .sorted(Comparator.comparing(Head::reached))
            .toList();
    List<String> last = heads.isEmpty() ? List.of() : heads.getLast().notes(Head.VOTER);
    List<String> seenAt = FormerAddresses.urls(heads.stream(), member.cluster());
    boolean wasSeen =
        member.voters().stream()
            .filter(voter -> voter.name().equals(name))
            .anyMatch(own -> !Collections.disjoint(own.clientUrls(), seenAt));
    if (!last.isEmpty() && !last.contains(name) && wasSeen) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s is outdated: the last backup saw only %s, so %s was removed, as by --force-new-cluster, and may lack the writes since"
                  .formatted(member.directory().path(), String.join(", ", last), name),
              Advice.of("start those, then here: ")
                  .run("fireweed node join")
                  .and(". If they are lost, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". If it was added again, or to give up their writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  /// Refuses a directory that is below the revision at which a backup saw the same member, because
  /// it must be an old copy or damaged. Members on old copies could hold an election and outvote
  /// the up-to-date members.
  public void requireNoOldCopy() throws IOException {
    List<Head> beyond = headsBeyondDb();
    if (beyond.isEmpty()) {
      return;
    }
    Optional<Long> withLog = member.directory().findRevision();
    Optional<Finding> behind = findBehind(beyond, withLog.isPresent() ? withLog.get() : inDb());
    if (behind.isPresent()) {
      throw behind.get().refusal();
    }
  }

  /// {@return the heads that saw this very member at a higher revision than its db has}
  public List<Head> headsBeyondDb() throws IOException {
    long id = id();
    long inDb = inDb();
    return BackupLineage.of(context).heads(member.cluster()).stream()
        .filter(head -> head.members().revisionOf(id) > inDb)
        .toList();
  }

  /// @param reach a revision beyond which the db does not get with its whole log
  public Optional<Finding> findBehind(List<Head> heads, long reach) throws IOException {
    long id = id();
    long seen = heads.stream().mapToLong(head -> head.members().revisionOf(id)).max().orElse(0);
    return Optional.of(
            new Finding(
                Code.DATA_DIR_OUTDATED,
                "%s is an old copy, or damaged: a backup saw %s at revision %d, but the directory does not go beyond revision %d, and could outvote the members that have the later writes"
                    .formatted(member.directory().path(), context.machine().name(), seen, reach),
                INSTEAD_OF_OLD_COPY))
        .filter(_ -> reach < seen);
  }

  private long id() throws IOException {
    return member.directory().findIdentity().orElseThrow().nodeId();
  }

  private long inDb() throws IOException {
    return context.directories().findRoster().map(Roster::revision).orElse(1L);
  }

  /// Refuses a directory whose log is behind the backups, if it has only one voter, or if its
  /// voters could form a quorum apart from a quorum of the voters that the last backup saw. Such a
  /// member must not run even once: each start adds log entries, until the index no longer shows
  /// that it is behind.
  public void requireNoQuorumOfItsOwn() throws IOException {
    Optional<Head> last =
        BackupLineage.of(context).heads(member.cluster()).stream()
            .max(Comparator.comparingLong(Head::revision).thenComparingLong(Head::appliedIndex));
    List<Peer> voters = member.voters();
    if (last.isEmpty() || voters.isEmpty()) {
      return;
    }
    if (!canFormSeparateQuorum(voters, last.get().notes(Head.VOTER))) {
      return;
    }
    long end = member.directory().logEnd();
    if (end < last.get().appliedIndex()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s seems to be an old copy: a backup saw raft index %d, but its log ends at %d, and its voters %s could serve without the later entries"
                  .formatted(
                      member.directory().path(),
                      last.get().appliedIndex(),
                      end,
                      String.join(", ", Peer.names(voters))),
              INSTEAD_OF_OLD_COPY)
          .refusal();
    }
  }

  private static boolean canFormSeparateQuorum(List<Peer> voters, List<String> later) {
    if (voters.size() == 1) {
      return true;
    }
    long all = Stream.concat(later.stream(), Peer.names(voters).stream()).distinct().count();
    int ownQuorum = voters.size() / 2 + 1;
    int laterQuorum = later.size() / 2 + 1;
    return !later.isEmpty() && ownQuorum + laterQuorum <= all;
  }
}
