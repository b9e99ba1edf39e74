package io.fireweed.server.cluster;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.raftlog.ConfChange;
import io.fireweed.format.raftlog.ConfChangeType;
import io.fireweed.format.schema.ListedCluster;
import io.fireweed.format.schema.MemberAttributes;
import io.fireweed.format.schema.MemberChange;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wire.Bytes;
import io.fireweed.raft.RoleName;
import io.fireweed.raft.Status;
import io.fireweed.server.member.Member;
import io.fireweed.server.peer.PeerClient;
import io.fireweed.server.peer.PeerClient.Answer;
import io.fireweed.server.peer.PeerClient.Question;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.apply.Answered;
import io.fireweed.storage.apply.ApplyResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes of the cluster's members, as the member that is asked for them sees to them.
///
/// What is checked here protects the quorum before anything is proposed. Whether a change is valid
/// is decided when it is applied, by every member alike. Only the leader knows whether a learner is
/// ready to vote, so another member asks it: `POST /members/promote/ID`, with the id in decimal.
///
/// Futures fail with [RefusedCall]. Nothing here asks who may do it.
///
/// Source: etcd server/etcdserver/server.go, 3.7.1.
public final class MemberChanges {
  static final String PROMOTE = "/members/promote/";
  static final String ID_NOT_FOUND = "membership: ID not found";
  static final String NOT_LEARNER = "membership: can only promote a learner member";
  static final String NOT_READY =
      "etcdserver: can only promote a learner member which is in sync with leader";

  private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int PRECONDITION_FAILED = 412;

  /// How much of the leader's log a learner must have before it may vote.
  private static final double READY = 0.9;

  /// Whether changes that could cost the quorum are refused.
  public enum QuorumCheck {
    STRICT,
    OFF
  }

  /// What the operator allows.
  ///
  /// @param maxLearners that a cluster may have: `--max-learners`
  public record Rules(QuorumCheck check, int maxLearners) {}

  private final Member member;
  private final PeerClient client;
  private final Rules rules;
  private final QuorumGuard guard;
  private final LeaderCalls leader;
  private final AppliedIndex applied;
  private final Duration limit;
  private final InstantSource clock;
  private final Executor threads;

  /// @param limit for one change
  /// @param clock which goes into the ids of new members
  /// @param threads gives every task a thread of its own, for it may wait for seconds
  public MemberChanges(
      Member member,
      PeerClient client,
      Rules rules,
      Duration limit,
      Pauses pauses,
      InstantSource clock,
      Executor threads) {
    this.member = member;
    this.client = client;
    this.rules = rules;
    this.guard = new QuorumGuard(member.id(), id -> member.activeFor(id.value()));
    this.leader = new LeaderCalls(member, limit, pauses);
    this.applied = new AppliedIndex(member, pauses);
    this.limit = limit;
    this.clock = clock;
    this.threads = threads;
  }

  /// Adds a member. {@return it}
  ///
  /// @param urls its peer URLs, in order
  public CompletableFuture<MemberRow> add(List<String> urls, MemberRow.Role role) {
    MemberId id = MemberId.atRuntime(urls, clock.instant().getEpochSecond());
    MemberRow row = new MemberRow(id, urls, role, MemberAttributes.NONE);
    ConfChangeType type =
        switch (role) {
          case VOTER -> ConfChangeType.ADD_NODE;
          case LEARNER -> ConfChangeType.ADD_LEARNER_NODE;
        };
    return OwnThread.run(
        threads,
        () -> {
          refuse(guard.refuseAdd(members(), role), "add", id);
          requireRoom(role);
          change(new ConfChange(0, type, id.value(), row.value()));
          return row;
        });
  }

  /// Every member decides again when it applies the change; nothing need be proposed to fail.
  private void requireRoom(MemberRow.Role role) {
    long learners = members().stream().filter(row -> row.role() == MemberRow.Role.LEARNER).count();
    if (role == MemberRow.Role.LEARNER && learners >= rules.maxLearners()) {
      throw new RefusedCall(EtcdError.TOO_MANY_LEARNERS);
    }
  }

  /// Removes a member for good.
  public CompletableFuture<Collection<MemberRow>> remove(MemberId id) {
    return OwnThread.run(
        threads,
        () -> {
          refuse(guard.refuseRemove(members(), id), "remove", id);
          requireAnotherVoter(id);
          change(new ConfChange(0, ConfChangeType.REMOVE_NODE, id.value(), Bytes.EMPTY));
          return members();
        });
  }

  /// A cluster without voters could not even be told to take one back.
  private void requireAnotherVoter(MemberId gone) {
    boolean isLast =
        members().stream()
            .filter(row -> row.role() == MemberRow.Role.VOTER)
            .allMatch(row -> row.id().equals(gone));
    if (isLast) {
      throw new RefusedCall(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    }
  }

  /// Gives a member other peer URLs.
  ///
  /// The change says again whether the member is a learner: etcd up to 3.4.45, 3.5.30 and 3.6.11
  /// takes that from here too, newer ones pass it over. It must be as it stands, whoever is asked.
  public CompletableFuture<Collection<MemberRow>> update(MemberId id, List<String> urls) {
    return OwnThread.run(
        threads,
        () -> {
          var _ = settled(member.readBarrier());
          MemberRow.Role role =
              find(id).orElseThrow(() -> new RefusedCall(EtcdError.MEMBER_NOT_FOUND)).role();
          MemberRow row = new MemberRow(id, urls, role, MemberAttributes.NONE);
          change(new ConfChange(0, ConfChangeType.UPDATE_NODE, id.value(), row.value()));
          return members();
        });
  }

  /// Gives a learner a vote. {@return the members after it}
  ///
  /// @param token by which the leader sees who asks, if it is another member
  public CompletableFuture<Collection<MemberRow>> promote(MemberId id, Optional<String> token) {
    return OwnThread.run(threads, () -> leader.ask(new Promotion(id, token)));
  }

  private final class Promotion implements LeaderCalls.Question<Collection<MemberRow>> {
    private final MemberId id;
    private final Optional<String> token;
    private final boolean wasLearner;

    /// Whether an earlier attempt may have been proposed without that anybody was told.
    private boolean mayBeDone;

    Promotion(MemberId id, Optional<String> token) {
      this.id = id;
      this.token = token;
      this.wasLearner = find(id).filter(row -> row.role() == MemberRow.Role.LEARNER).isPresent();
    }

    @Override
    public Optional<Collection<MemberRow>> here() throws InterruptedException {
      applied.await();
      Status status = settled(member.raft());
      if (status.softState().role() != RoleName.LEADER) {
        return Optional.empty();
      }
      requireReady(status);
      refuse(guard.refusePromote(members()), "promote", id);
      MemberRow row = new MemberRow(id, List.of(), MemberRow.Role.VOTER, MemberAttributes.NONE);
      MemberChange change = new MemberChange(row, MemberChange.Intent.PROMOTE);
      change(new ConfChange(0, ConfChangeType.ADD_NODE, id.value(), change.encode()));
      return Optional.of(members());
    }

    private void requireReady(Status status) {
      long match =
          match(status, id.value()).orElseThrow(() -> new RefusedCall(EtcdError.MEMBER_NOT_FOUND));
      long whole = match(status, member.id()).orElse(status.lastIndex());
      if (match < whole * READY) {
        LOG.atWarn()
            .addKeyValue("learner-ready-percent", (double) match / whole)
            .addKeyValue("ready-percent-threshold", READY)
            .log("rejecting promote learner: learner is not ready");
        throw new RefusedCall(EtcdError.LEARNER_NOT_READY);
      }
    }

    private static Optional<Long> match(Status status, long id) {
      return status.members().stream()
          .filter(known -> known.id() == id)
          .map(Status.Member::match)
          .findFirst();
    }

    @Override
    public Collection<MemberRow> at(String url, Duration left) throws IOException {
      String path = PROMOTE + Long.toUnsignedString(id.value());
      Map<String, String> headers =
          token.map(text -> Map.of("Authorization", text)).orElseGet(Map::of);
      Answer answer;
      try {
        answer = client.ask(new Question("POST", url, path, headers, new byte[0]), left);
      } catch (IOException silent) {
        mayBeDone = true;
        throw silent;
      }
      String text = new String(answer.body(), StandardCharsets.UTF_8).strip();
      if (answer.status() == OK) {
        return ListedCluster.read(answer.body(), url);
      }
      if (answer.status() == NOT_FOUND && text.contains(ID_NOT_FOUND)) {
        throw new RefusedCall(EtcdError.MEMBER_NOT_FOUND);
      }
      if (answer.status() == PRECONDITION_FAILED && text.contains(NOT_READY)) {
        throw new RefusedCall(EtcdError.LEARNER_NOT_READY);
      }
      if (answer.status() == PRECONDITION_FAILED && text.contains(NOT_LEARNER)) {
        if (wasLearner && mayBeDone) {
          return members();
        }
        throw new RefusedCall(EtcdError.MEMBER_NOT_LEARNER);
      }
      mayBeDone = true;
      throw new IOException("promotion at %s: status %d, %s".formatted(url, answer.status(), text));
    }
  }

  private void refuse(Optional<EtcdError> refused, String change, MemberId id) {
    if (rules.check() == QuorumCheck.STRICT && refused.isPresent()) {
      LOG.atWarn()
          .addKeyValue("local-member-id", new MemberId(member.id()))
          .addKeyValue("requested-member-" + change, id)
          .addKeyValue("error", refused.get().text())
          .log(
              refused.get() == EtcdError.UNHEALTHY
                  ? "rejecting member {} request; local member has not been connected to all peers,"
                      + " reconfigure breaks active quorum"
                  : "rejecting member {} request; not enough healthy members",
              change);
      throw new RefusedCall(refused.get());
    }
  }

  private void change(ConfChange change) throws InterruptedException {
    Answered answered = settled(member.proposeChange(change));
    if (answered.result() instanceof ApplyResult.Rejected(EtcdError error)) {
      throw new RefusedCall(error);
    }
  }

  /// Waits as long as one change may take.
  private <T> T settled(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException late) {
      throw new RefusedCall(EtcdError.TIMEOUT);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RefusedCall refused) {
        throw refused;
      }
      throw new IllegalStateException("a change of members failed", failed.getCause());
    }
  }

  /// {@return the members as this member knows them}
  public Collection<MemberRow> members() {
    return member.state().look(tables -> tables.members().members());
  }

  private Optional<MemberRow> find(MemberId id) {
    return member.state().look(tables -> tables.members().find(id));
  }
}
