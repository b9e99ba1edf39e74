package io.fireweed.backup.check.attempt;

import io.fireweed.archive.compare.Agreement;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.rows.Users;
import io.fireweed.backup.check.continuity.Continuity;
import io.fireweed.backup.check.continuity.SameClusterCheck;
import io.fireweed.backup.check.continuity.SameClusterCheck.Question;
import io.fireweed.backup.check.continuity.VanishedMembers;
import io.fireweed.backup.connect.LinearizableRead;
import io.fireweed.backup.connect.MemberFailure;
import io.fireweed.backup.fetch.snapshot.OpenedSnapshot;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.state.run.HistoryDecision;
import io.fireweed.backup.state.run.ObservedCluster;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.format.fault.Fault;
import java.io.IOException;
import java.util.Optional;

/// Answers the questions of [SameClusterCheck] that follow the [FirstReadCheck]: about the users,
/// the keys, and a snapshot if the attempt takes one. A difference goes to the [HistoryDecision].
///
/// The HashKV of a large db is compared with the saved rows only in a new raft term, or if the last
/// successful run ended at least 1.5 times `backup.every` ago. A mismatch at most members then
/// begins a new history, even if the saved rows are the damaged side.
///
/// At other times only the next hash check finds a difference, and causes a snapshot. The snapshot
/// contradicts the history if it differs in rows that an earlier hash check had confirmed.
public final class AttemptCheck {
  private static final String USERS_GONE = "changes of users or roles were gone";

  private final RunState run;
  private final HistoryWriter writer;
  private final ObservedCluster observed;
  private final LinearizableRead now;
  private final Continuity continuity;
  private final HistoryDecision decision;

  public AttemptCheck(RunState run, ObservedCluster observed) {
    this.run = run;
    this.writer = run.writer();
    this.observed = observed;
    this.now = observed.now();
    this.continuity = observed.continuity();
    this.decision = observed.decision();
  }

  /// Records a contradiction if the member's auth revision has gone back.
  void checkAuthRevision() throws IOException {
    if (decision.continuesHead()) {
      new SameClusterCheck()
          .answer(
              Question.AUTH_REVISION,
              () -> observed.freshness().isBehind(writer.head()),
              USERS_GONE)
          .findDifference()
          .ifPresent(decision::recordContradiction);
    }
  }

  /// Records a contradiction if the member's keys at the last saved revision differ from the
  /// backup.
  public void checkKeys() throws IOException {
    if (decision.continuesHead()) {
      findOtherKeys().ifPresent(decision::recordContradiction);
    }
  }

  /// Compares the member's keys with the backup, and records nothing. A member that an agent has
  /// watched without a break needs no comparison.
  public Optional<String> findOtherKeys() throws IOException {
    if (observed.watch().findBuffer().isPresent()) {
      return Optional.empty();
    }
    Head head = writer.head();
    String difference = HistoryDecision.differenceAt(head.revision());
    return new SameClusterCheck()
        .answer(Question.HASH, () -> hasOtherHash(head), difference)
        .answer(Question.FIRST_KEYS, () -> hasOtherFirstKeys(head), difference)
        .answer(Question.RECENT_REVISIONS, () -> hasOtherRecentRevisions(head), difference)
        .findDifference();
  }

  /// Records a contradiction if a snapshot lacks users or members that the backups have seen.
  public void checkSnapshot(OpenedSnapshot taken) throws IOException {
    if (decision.continuesHead()) {
      new SameClusterCheck()
          .answer(Question.SAVED_USERS, () -> lacksUsers(taken.users()), USERS_GONE)
          .answer(Question.VANISHED_MEMBERS, () -> vanished().findUnknownTo(taken))
          .findDifference()
          .ifPresent(decision::recordContradiction);
    }
  }

  /// {@return the reason for a snapshot, if after a compaction nothing else can show that the
  /// cluster continues the last backup}
  public Optional<String> findReasonToCompareSnapshot() throws IOException {
    Head head = writer.head();
    if (observed.watch().findBuffer().isPresent()
        || !hasHashedRows()
        || !continuity.needsSnapshot(head)) {
      return Optional.empty();
    }
    if (continuity.compareHashWithLedger(head, run.workspace()) == Agreement.SAME) {
      return Optional.empty();
    }
    return Optional.of("no hash confirmed revision " + head.revision() + " since a compaction");
  }

  /// {@return the reason for a snapshot that checks whether the members that are no longer listed
  /// were properly removed} The backup goes on without this check if disk space is short or the
  /// snapshot keeps failing.
  public Optional<String> findReasonToCheckRemovals() throws IOException {
    return vanished().areAny()
            && observed.hasRoomForSnapshot()
            && vanished().countTry(run.workspace())
        ? Optional.of("the members " + vanished().ids() + " were no longer listed")
        : Optional.empty();
  }

  private boolean hasOtherHash(Head head) throws IOException {
    return now.member().isSmall()
        ? continuity.hashesDifferently(head)
        : mayHaveBeenDown() && hashesUnlikeLedger(head);
  }

  private boolean hasOtherFirstKeys(Head head) throws IOException {
    return now.member().isSmall()
        && !hasHashedRows()
        && continuity.listsDifferently(head, run.workspace());
  }

  private boolean hasOtherRecentRevisions(Head head) throws IOException {
    return now.member().isSmall()
        && run.findAgentState().isPresent()
        && head.findLiving().isEmpty()
        && continuity.hasOtherRecentRevisions(head);
  }

  /// {@return whether a late run or an election suggests that the members were stopped since the
  /// previous run} Data directories can be swapped only then. Only in this case is a large db
  /// hashed to recognize the cluster, because a hash in every run would harm its member.
  private boolean mayHaveBeenDown() throws IOException {
    return observed.hasPassed(
            run.job().schedule().every().multipliedBy(3).dividedBy(2).plus(writer.head().run()),
            writer.head().reached())
        || observed.isNewTerm();
  }

  /// {@return whether the member's HashKV differs from the ledger, which holds checksums of the
  /// saved rows}
  ///
  /// The result is false without a comparison if a new base is requested, or if this run has taken
  /// a snapshot. Until a new base is uploaded, the ledger may not reach the head, and loading such
  /// a ledger deletes its files.
  private boolean hashesUnlikeLedger(Head head) throws IOException {
    try {
      return head.findBaseWanted().isEmpty()
          && !writer.isAwaitingBase()
          && !run.hasTakenSnapshot()
          && continuity.compareHashWithLedger(head, run.workspace()) == Agreement.DIFFERENT;
    } catch (MemberFailure slow) {
      run.noteSkipped("the keys were not compared before the next hash check", slow);
      return false;
    }
  }

  /// {@return whether the last saved revision has a confirmed digest of its keys, and the member
  /// can still hash that revision} etcd gives no hash at its compact revision once it has newer
  /// writes, so the caller then compares a list of keys.
  private boolean hasHashedRows() {
    return writer.head().findLiving().isPresent()
        && now.compactRevision() < writer.head().revision();
  }

  private boolean lacksUsers(Users users) {
    try {
      return writer.savedUsers().areLostIn(users, writer.head());
    } catch (Fault | IOException unread) {
      // An unreadable old full snapshot must not keep a new snapshot from being saved.
      run.noteSkipped("users and roles were not compared with the last full snapshot", unread);
      return false;
    }
  }

  private VanishedMembers vanished() {
    return VanishedMembers.since(writer.head(), observed.cluster().listOf(now.member()));
  }
}
