package io.fireweed.backup.check.continuity;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// Asks whether a running cluster is the cluster that was saved. [Question] is the list of all
/// questions, in the order in which they are asked.
///
/// Callers have different evidence: a member's status, the work directory, a watch or a snapshot.
/// So each caller gives the answers that its evidence allows, and the other questions are skipped.
/// The first difference ends the check, and the later questions then cost the cluster no call.
///
/// | caller | its answers are in |
/// |---|---|
/// | a backup run, about this machine's head | `FirstReadCheck`, then `AttemptCheck` |
/// | a run that begins a new history, about every head | [Continuity#compareWith] |
/// | a command that saves nothing, such as `node recover` | [HeadCheck], then [SnapshotCheck] |
///
/// A backup run leaves `LAST_REVISION` and `LIVE_KEYS` until all its other questions are answered.
/// `WatchSaver` and `SnapshotSaver` compare them in the watch or snapshot from which they save,
/// because an earlier answer would cost another watch. [Continuity#compareWith] also compares the
/// last revision at the end, because only that comparison can confirm a cluster.
public final class SameClusterCheck {

  /// The questions, in their order. The order decides which difference is stored and printed when a
  /// cluster differs in several ways.
  public enum Question {
    /// Has the cluster id changed, or do revision, raft index or term not follow from the saved
    /// values?
    COUNTERS,
    /// Is the revision below that of this machine's last tick?
    LAST_TICK,
    /// Is the member on the other side of a split cluster?
    SIDE_OF_SPLIT,
    /// Was a wiped, empty cluster saved last, and is the original cluster back?
    FORMER_CLUSTER,
    /// Does the member's auth revision show that changes of users or roles are gone?
    AUTH_REVISION,
    /// Does the HashKV at the last saved revision differ?
    HASH,
    /// Do the number of keys or the first keys differ, where a compaction has changed the hash?
    FIRST_KEYS,
    /// Does the last saved revision have other rows?
    LAST_REVISION,
    /// Do the revisions just before the last saved revision have other rows?
    RECENT_REVISIONS,
    /// Does a snapshot lack changes of users or roles that were saved?
    SAVED_USERS,
    /// Does a snapshot have other keys or values at the last saved revision?
    LIVE_KEYS,
    /// Does a snapshot know nothing of a member that a backup saw?
    VANISHED_MEMBERS
  }

  /// Answers one question with the difference in words, or with nothing if it finds none.
  @FunctionalInterface
  public interface Answer {
    Optional<String> findDifference() throws IOException;
  }

  /// Answers one question with yes or no.
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws IOException;
  }

  private final Map<Question, Answer> answers = new EnumMap<>(Question.class);

  /// Asks the questions in their order, and returns the first difference. An empty result means
  /// only that nothing contradicts the backups.
  public Optional<String> findDifference() throws IOException {
    for (Question question : Question.values()) {
      Optional<String> difference =
          answers.getOrDefault(question, Optional::empty).findDifference();
      if (difference.isPresent()) {
        return difference;
      }
    }
    return Optional.empty();
  }

  /// Says how a question is answered. Nothing is asked before [#findDifference].
  public SameClusterCheck answer(Question question, Answer answer) {
    if (answers.putIfAbsent(question, answer) != null) {
      throw new IllegalStateException(question + " has an answer already");
    }
    return this;
  }

  /// Says that a question shows the given difference if a condition holds.
  public SameClusterCheck answer(Question question, Condition differs, String difference) {
    return answer(question, () -> differs.holds() ? Optional.of(difference) : Optional.empty());
  }
}
