package io.fireweed.server.cluster;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.PeerHash;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.server.member.Member;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.server.state.Upkeep;
import io.fireweed.server.state.Upkeep.KeyspaceHash;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The default check at a start: ends a member if a majority of the voters have the same hash, and
/// this member has another.
///
/// One member never counts as a majority, and learners do not count, because they may have copied a
/// damaged db. So one damaged member cannot end a healthy member, and the majority that ends a
/// member is a quorum without it.
///
/// The member already takes part in raft, so the check delays no election, and members that start
/// together can answer each other. Only its clients wait, and not for long. If the others are down,
/// behind, or have compacted, the check is repeated once there is a leader.
public final class MajorityCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MajorityCheck.class);

  /// How long clients wait for a result.
  private static final Duration CLIENT_PATIENCE = Duration.ofSeconds(3);

  /// A member with a large db hashes for several others in turn.
  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(2);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

  /// Each try reads all keys. With doubling pauses, the last is after about half an hour.
  private static final int MAX_TRIES = 14;

  private final Member member;
  private final Upkeep upkeep;
  private final PeerHashes hashes;
  private final CompletableFuture<Boolean> mayServe = new CompletableFuture<>();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /// What one comparison has shown, unless this member is outvoted.
  enum Verdict {
    /// No majority can agree against this member, whatever the remaining members would answer.
    PASSED,
    /// Some have answered, but the result depends on the others.
    UNDECIDED,
    /// No member has given a hash.
    UNANSWERED
  }

  private record Answer(MemberId from, Optional<PeerHash> hash) {}

  /// @param threads gives every task a thread of its own
  public MajorityCheck(Member member, Upkeep upkeep, PeerQuestions questions, Executor threads) {
    this.member = member;
    this.upkeep = upkeep;
    this.hashes = new PeerHashes(member, questions, ANSWER_LIMIT, threads);
  }

  /// {@return whether the cluster has enough other voters to outvote this member}
  public boolean canBeOutvoted() {
    List<MemberRow> voters = voters();
    return others(voters).size() >= majority(voters);
  }

  /// Begins the check, and returns when clients may be served.
  ///
  /// @param stop ends the member, also after this method has returned
  /// @throws RefusedException if the member is outvoted by then
  public void run(Consumer<RefusedException> stop) throws IOException {
    Thread thread = Thread.ofPlatform().name("majority-check").daemon().start(() -> repeat(stop));
    var _ = closed.thenRun(thread::interrupt);
    boolean _ =
        Waiting.on(
            mayServe.completeOnTimeout(true, CLIENT_PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
  }

  private void repeat(Consumer<RefusedException> stop) {
    log("starting initial corruption check");
    Retry retry = Retry.doubling(FIRST_PAUSE, LONGEST_PAUSE).atMost(MAX_TRIES);
    try {
      for (Verdict verdict = compare(); verdict != Verdict.PASSED; verdict = compare()) {
        if (verdict == Verdict.UNANSWERED) {
          mayServe.complete(true);
        }
        if (retry.isOver()) {
          log("initial corruption check has given up; too few members could be compared");
          return;
        }
        Waiting.sleep(retry.nextPause());
        boolean _ = Retry.every(FIRST_PAUSE).until(() -> member.cluster().leader() != 0);
      }
      log("initial corruption checking passed; no majority contradicts this member");
    } catch (RefusedException outvoted) {
      if (!mayServe.completeExceptionally(outvoted)) {
        stop.accept(outvoted);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException failure) {
      if (!closed.isDone()) {
        LOG.atError().setCause(failure).log("failed to compare the members");
      }
    } finally {
      mayServe.complete(true);
    }
  }

  /// Compares once, and waits for no answer that cannot change the result.
  ///
  /// @throws RefusedException if this member is outvoted
  Verdict compare() throws InterruptedException {
    KeyspaceHash own;
    try {
      own = upkeep.hashKv(0);
    } catch (IOException | RefusedCall notNow) {
      LOG.atWarn().addKeyValue("error", notNow.getMessage()).log("failed to hash the keys");
      return Verdict.UNDECIDED;
    }
    List<MemberRow> voters = voters();
    List<MemberRow> others = others(voters);
    BlockingQueue<Answer> answers = ask(others, own.currentRevision());
    Map<Integer, List<MemberId>> dissenters = new HashMap<>();
    int largestDissent = 0;
    int unknownCount = others.size();
    boolean isAnswered = false;
    for (int heard = 0; largestDissent + unknownCount >= majority(voters); heard++) {
      if (heard == others.size()) {
        return isAnswered ? Verdict.UNDECIDED : Verdict.UNANSWERED;
      }
      Answer answer = answers.take();
      isAnswered |= answer.hash().isPresent();
      Optional<Integer> hash =
          answer
              .hash()
              .filter(its -> its.compactRevision() == own.compactRevision())
              .map(PeerHash::hash);
      unknownCount -= hash.isPresent() ? 1 : 0;
      if (hash.isPresent() && hash.get() != own.hash()) {
        List<MemberId> agreeing = dissenters.computeIfAbsent(hash.get(), _ -> new ArrayList<>());
        agreeing.add(answer.from());
        largestDissent = Math.max(largestDissent, agreeing.size());
        if (largestDissent >= majority(voters)) {
          throw CorruptionChecks.inconsistency(
              new MemberId(member.id()), own.currentRevision(), agreeing);
        }
      }
    }
    return Verdict.PASSED;
  }

  /// {@return a queue that gets one answer for each member, in the order of their arrival}
  private BlockingQueue<Answer> ask(List<MemberRow> others, long revision) {
    BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
    for (MemberRow other : others) {
      var _ =
          hashes
              .ask(other, revision)
              .exceptionally(_ -> Optional.empty())
              .thenAccept(hash -> answers.add(new Answer(other.id(), hash)));
    }
    return answers;
  }

  private List<MemberRow> voters() {
    return hashes.members().stream().filter(row -> row.role() == MemberRow.Role.VOTER).toList();
  }

  private List<MemberRow> others(List<MemberRow> voters) {
    return voters.stream().filter(row -> row.id().value() != member.id()).toList();
  }

  private static int majority(List<MemberRow> voters) {
    return Math.max(2, voters.size() / 2 + 1);
  }

  private void log(String message) {
    LOG.atInfo().addKeyValue("local-member-id", new MemberId(member.id())).log(message);
  }

  @Override
  public void close() {
    closed.complete(true);
  }
}
