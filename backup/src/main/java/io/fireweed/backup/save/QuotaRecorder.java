package io.fireweed.backup.save;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.object.DbGrowth;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.Learner;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.backup.connect.ReportedSizes;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.state.run.RunState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Notes the [DbUsage] of each member in the head, with the [DbGrowth], each [EtcdAlarm] and each
/// [Learner].
///
/// A quota comes from the member, else from the flags of this machine's member, else from the
/// setting `cluster.quota`. Before 3.6, a member has it only in its metrics. That page is large and
/// a quota seldom changes, so it is read again only now and then, or while there is a warning that
/// a new quota would end.
public final class QuotaRecorder {
  private static final Duration MEMORY = Duration.ofMinutes(10);

  /// A larger quota is as good as none, and would not fit the note.
  private static final long LARGEST_BYTES = 1L << 59;

  private final BackupJob job;
  private final ReportedSizes reported;
  private final List<DbUsage> before;
  private final Instant now;

  private QuotaRecorder(RunState run, LiveCluster cluster) {
    this.job = run.job();
    this.reported = new ReportedSizes(cluster);
    this.before = DbUsage.allIn(run.writer().head());
    this.now = run.clock().instant();
  }

  /// @param listed the members, as a voter has listed them
  public static void note(RunState run, LiveCluster cluster, List<Member> listed) {
    QuotaRecorder recorder = new QuotaRecorder(run, cluster);
    List<EtcdAlarm> alarms =
        EtcdAlarm.reportedIn(cluster.members().stream().map(AnsweringMember::first).toList());
    SequencedMap<Long, DbUsage> all = new LinkedHashMap<>();
    for (AnsweringMember member : cluster.members()) {
      all.put(
          member.id(),
          recorder
              .findRemembered(member)
              .filter(_ -> alarms.isEmpty())
              .orElseGet(() -> recorder.ask(member)));
    }
    List<Learner> learners = new ArrayList<>();
    for (Member member : listed) {
      if (member.getIsLearner()) {
        learners.add(new Learner(member.getID(), member.getName()));
      }
      if (!all.containsKey(member.getID())) {
        recorder.findOfSilent(member).ifPresent(usage -> all.put(member.getID(), usage));
      }
    }
    Instant now = recorder.now;
    run.writer()
        .change(
            head ->
                Learner.into(
                    EtcdAlarm.into(
                        DbGrowth.record(DbUsage.into(head, List.copyOf(all.values())), now),
                        alarms,
                        now),
                    learners,
                    now));
  }

  private Optional<DbUsage> findRemembered(AnsweringMember member) {
    return findBefore(member.id())
        .filter(_ -> member.first().getDbSizeQuota() == 0)
        .filter(old -> old.quotaBytes() > 0 || job.cluster().quotaBytes().isEmpty())
        .filter(old -> Duration.between(old.asked(), now).abs().compareTo(MEMORY) < 0)
        .map(old -> usage(member.id(), member.first(), old.quotaBytes(), old.asked()))
        .filter(usage -> !usage.isNearlyFull());
  }

  /// If no quota is found this time, the last quota stays until its note is outdated.
  private DbUsage ask(AnsweringMember member) {
    Optional<Long> quotaBytes =
        Optional.of(reported.askQuotaBytes(member))
            .filter(bytes -> bytes != 0)
            .or(() -> job.machineCheck().findQuotaBytes(member.clusterId(), member.id()))
            .or(job.cluster()::quotaBytes);
    return findBefore(member.id())
        .filter(old -> quotaBytes.isEmpty() && old.quotaBytes() > 0)
        .map(old -> usage(member.id(), member.first(), old.quotaBytes(), old.asked()))
        .orElseGet(() -> usage(member.id(), member.first(), quotaBytes.orElse(0L), now));
  }

  /// A warning must not end and return because its member has missed a run.
  private Optional<DbUsage> findOfSilent(Member member) {
    return Optional.of(member)
        .filter(Member::getIsLearner)
        .flatMap(reported::findOfRefusing)
        .map(sizes -> usage(member.getID(), sizes, sizes.getDbSizeQuota(), now))
        .or(() -> findBefore(member.getID()).filter(DbUsage::isNearlyFull));
  }

  private Optional<DbUsage> findBefore(long member) {
    return before.stream().filter(old -> old.member() == member).findFirst();
  }

  private static DbUsage usage(long member, StatusResponse sizes, long quotaBytes, Instant asked) {
    return new DbUsage(
        member,
        sizes.getDbSize(),
        sizes.getDbSizeInUse(),
        quotaBytes < 0 || quotaBytes > LARGEST_BYTES ? 0 : quotaBytes,
        asked);
  }
}
