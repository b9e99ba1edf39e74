package io.fireweed.server.boot;

import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.server.auth.Rights;
import io.fireweed.server.cluster.ClusterRoutes;
import io.fireweed.server.cluster.CorruptionChecks;
import io.fireweed.server.cluster.DowngradeReadiness;
import io.fireweed.server.cluster.EntryForm;
import io.fireweed.server.cluster.LeaseTimes;
import io.fireweed.server.cluster.MajorityCheck;
import io.fireweed.server.cluster.MemberChanges;
import io.fireweed.server.cluster.OutdatedChecks;
import io.fireweed.server.cluster.Pauses;
import io.fireweed.server.cluster.PeerQuestions;
import io.fireweed.server.cluster.ReadableLog;
import io.fireweed.server.cluster.RecoveryWatch;
import io.fireweed.server.cluster.Release;
import io.fireweed.server.cluster.VersionMonitor;
import io.fireweed.server.cluster.VersionSurvey;
import io.fireweed.server.cluster.VersionTimer;
import io.fireweed.server.config.MemberConfig;
import io.fireweed.server.config.RaftTuning;
import io.fireweed.server.lease.Lessor;
import io.fireweed.server.member.LiveMember;
import io.fireweed.server.member.MemberLimits;
import io.fireweed.server.peer.PeerClient;
import io.fireweed.server.state.LiveState;
import io.fireweed.server.state.Upkeep;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// What a member asks the others besides raft, and answers them. To be made before it begins.
final class Dialogue {
  /// Whoever has not begun yet is not waited for.
  private static final Duration GLANCE = Duration.ofSeconds(1);

  private static final Duration PATIENCE = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final LiveMember member;
  private final PeerClient client;
  private final Duration requestTimeout;
  private final ExecutorService threads;
  private final ExecutorService hashing;
  private final LeaseTimes leases;
  private final MemberChanges changes;
  private final VersionMonitor versions;

  /// @param client which asks other members
  /// @param parts closes what is opened here
  Dialogue(
      MemberConfig config, Startup.Running running, Lessor lessor, PeerClient client, Parts parts) {
    this.member = running.member();
    this.client = client;
    this.requestTimeout = requestTimeout(config);
    this.threads =
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("dialogue-", 0).factory());
    AutoCloseable _ = parts.opened(threads::shutdownNow);
    // One after the other: each reads all keys, and whoever asks waits anyway.
    this.hashing =
        Executors.newSingleThreadExecutor(Thread.ofPlatform().name("peer-hash").daemon().factory());
    AutoCloseable _ = parts.opened(hashing::shutdownNow);
    Pauses pauses = Pauses.ofThisMachine();
    this.leases = new LeaseTimes(member, lessor, client, requestTimeout, pauses, threads);
    this.changes =
        new MemberChanges(
            member,
            client,
            new MemberChanges.Rules(
                config.bootstrap().strictReconfigCheck()
                    ? MemberChanges.QuorumCheck.STRICT
                    : MemberChanges.QuorumCheck.OFF,
                config.raft().maxLearners()),
            requestTimeout,
            pauses,
            Clock.systemUTC(),
            threads);
    Optional<EtcdVersion> wanted = config.bootstrap().version().map(EtcdRelease::version);
    this.versions =
        new VersionMonitor(member, survey(requestTimeout), founded(config, member), wanted);
    ReadableLog log =
        new ReadableLog(
            running.log(), running.state(), survey(requestTimeout), () -> awaitsJoiners(running));
    OutdatedChecks checks = new OutdatedChecks(member, survey(requestTimeout));
    DowngradeReadiness downgrade = new DowngradeReadiness(member, running.state(), running.log());
    member.tell(downgrade);
    member.tell(parts.opened(VersionTimer.start(versions, log, checks, downgrade)));
  }

  /// {@return what the cluster begins with if it has no version} Restored data does not say which
  /// release it is from, so it gets one that every etcd from 3.5 on goes on with.
  private static EtcdVersion founded(MemberConfig config, LiveMember member) {
    EtcdRelease usual = member.state().revision() > 1 ? EtcdRelease.V3_5 : EtcdRelease.V3_7;
    return config.bootstrap().version().orElse(usual).version();
  }

  /// The joiners of a recovery have the restored db and need the whole log since. In a cluster of
  /// 3.4, where each start writes the old form, none of them is expected to be etcd 3.7.
  private static boolean awaitsJoiners(Startup.Running running) {
    return running.recovery().flatMap(RecoveryWatch::findObjection).isPresent()
        && new Release(running.member())
            .cluster()
            .filter(version -> version.compareTo(EtcdRelease.V3_5.version()) < 0)
            .isPresent();
  }

  private static Duration requestTimeout(MemberConfig config) {
    RaftTuning raft = config.raft();
    return new MemberLimits(
            raft.heartbeat(),
            raft.electionTicks(),
            config.limits().maxRequestBytes(),
            raft.snapshotCount())
        .requestTimeout();
  }

  LeaseTimes leases() {
    return leases;
  }

  MemberChanges changes() {
    return changes;
  }

  /// {@return what other members may ask this one}
  ClusterRoutes routes(Rights rights, Upkeep upkeep) {
    return new ClusterRoutes(member, rights, changes, leases, upkeep, threads, hashing);
  }

  /// {@return what finds members that no longer hold the same}
  CorruptionChecks corruption(LiveState state) {
    return new CorruptionChecks(
        member, state, state::compactionHashes, new PeerQuestions(client), requestTimeout, threads);
  }

  /// {@return what finds out whether the others agree against this member}
  MajorityCheck majorityCheck(LiveState state) {
    return new MajorityCheck(member, state, new PeerQuestions(client), threads);
  }

  /// {@return the form in which this member may write about members and versions now}
  ///
  /// Asks the others where the cluster's version does not say it, and in a new cluster gives them a
  /// moment to start. Blocks the caller.
  EntryForm entryForm() throws InterruptedException {
    Release release = new Release(member);
    Retry retry = Retry.every(PAUSE).within(PATIENCE);
    while (true) {
      Optional<EtcdVersion> cluster = release.cluster();
      if (cluster
          .filter(version -> version.compareTo(EtcdRelease.V3_5.version()) >= 0)
          .isPresent()) {
        return EntryForm.V3;
      }
      VersionSurvey.Outcome others = survey(GLANCE).take();
      if (cluster.isPresent() || others.isComplete() || retry.isOver()) {
        return EntryForm.of(others, cluster);
      }
      Waiting.sleep(retry.nextPause());
    }
  }

  /// {@return which releases the other members are, once they have answered}
  CompletableFuture<VersionSurvey.Outcome> releases() {
    return CompletableFuture.supplyAsync(survey(requestTimeout)::take, threads);
  }

  private VersionSurvey survey(Duration limit) {
    return new VersionSurvey(member, new PeerQuestions(client), limit, threads);
  }

  /// {@return what cares for the cluster's version while this member leads}
  VersionMonitor versions() {
    return versions;
  }
}
