package io.fireweed.backup.save;

import io.fireweed.api.rpc.Member;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.object.DbGrowth;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdAlarm;
import io.fireweed.archive.object.Learner;
import io.fireweed.archive.object.MemberNames;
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

/// Records each member's db size and quota in the head, for monitoring, together with the db's
/// growth, etcd's alarms, the learners and the members' names.
///
/// A quota comes from the member, or else from the flags of this machine's member, or else from the
/// setting `cluster.quota`. Before 3.6, a member reports its quota only in its metrics. The metrics
/// are large and a quota seldom changes, so they are read again only every ten minutes, or in every
/// run while the db is nearly full or etcd has an alarm.
public final class QuotaRecorder {
  private static final Duration MEMORY = Duration.ofMinutes(10);

  /// A quota above this size is recorded as no quota. It limits nothing in practice, and would not
  /// fit the field in the head.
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

  /// Records the members' db sizes, quotas and alarms in the head.
  ///
  /// @param listed the member list, which includes members that have not answered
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
        .change(head ->
            Learner.into(
                EtcdAlarm.into(
                    DbGrowth.record(DbUsage.into(head, List.copyOf(all.values())), now),
                    alarms,
                    now),
                learners,
                now));
    run.writer().change(MemberNames.of(listed)::into);
  }

  private Optional<DbUsage> findRemembered(AnsweringMember member) {
    Optional<DbUsage> old = findBefore(member.id());
    if (old.isEmpty() || member.first().getDbSizeQuota() != 0 || !isQuotaReusable(old.get())) {
      return Optional.empty();
    }
    DbUsage usage = usage(member.id(), member.first(), old.get().quotaBytes(), old.get().asked());
    return usage.isNearlyFull() ? Optional.empty() : Optional.of(usage);
  }

  private boolean isQuotaReusable(DbUsage old) {
    if (old.quotaBytes() <= 0 && job.cluster().quotaBytes().isPresent()) {
      return false;
    }
    return Duration.between(old.asked(), now).abs().compareTo(MEMORY) < 0;
  }

  /// Looks up a member's quota, and returns it with the db's size. If no quota is found this time,
  /// the previous quota is kept with its old date.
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

  /// {@return the db usage of a member that gave no status} A learner's usage comes from its
  /// metrics. Otherwise the previous usage is kept if the db was nearly full, so that the warning
  /// does not end because of one missed run.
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
