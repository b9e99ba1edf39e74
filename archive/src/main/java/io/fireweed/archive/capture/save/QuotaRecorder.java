package io.fireweed.archive.capture.save;

import io.fireweed.archive.capture.member.AnsweringMember;
import io.fireweed.archive.capture.member.LiveCluster;
import io.fireweed.archive.capture.run.BackupRun;
import io.fireweed.archive.object.DbGrowth;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.EtcdAlarm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Notes the [DbUsage] of each member in the head, with the [DbGrowth] and each [EtcdAlarm].
///
/// Before 3.6, only a member's metrics have its quota. That page is large and a quota seldom
/// changes, so it is read again only now and then, or while there is a warning that a new quota
/// would end.
public final class QuotaRecorder {
  private static final Duration MEMORY = Duration.ofMinutes(10);

  /// A larger quota is as good as none, and would not fit the note.
  private static final long LARGEST_BYTES = 1L << 59;

  private QuotaRecorder() {}

  public static void note(BackupRun run, LiveCluster cluster) {
    List<DbUsage> before = DbUsage.allIn(run.writer().head());
    Instant now = run.clock().instant();
    Stream<DbUsage> answered =
        cluster.members().stream()
            .map(
                member ->
                    findRemembered(member, before, now)
                        .orElseGet(() -> ask(member, cluster, before, now)));
    // A warning must not end and return because its member has missed a run.
    Stream<DbUsage> silent =
        before.stream()
            .filter(
                old ->
                    old.isNearlyFull()
                        && run.writer().head().members().listed().containsKey(old.member()))
            .filter(
                old -> cluster.members().stream().noneMatch(member -> member.id() == old.member()));
    List<DbUsage> all = Stream.concat(answered, silent).toList();
    List<EtcdAlarm> alarms =
        EtcdAlarm.reportedIn(cluster.members().stream().map(AnsweringMember::first).toList());
    run.writer()
        .change(head -> EtcdAlarm.into(DbGrowth.record(DbUsage.into(head, all), now), alarms, now));
  }

  private static Optional<DbUsage> findRemembered(
      AnsweringMember member, List<DbUsage> before, Instant now) {
    return before.stream()
        .filter(old -> old.member() == member.id() && member.first().getDbSizeQuota() == 0)
        .filter(old -> Duration.between(old.asked(), now).abs().compareTo(MEMORY) < 0)
        .map(old -> usage(member, old.quotaBytes(), old.asked()))
        .filter(usage -> !usage.isNearlyFull())
        .findFirst();
  }

  /// If the metrics cannot be read this time, the last quota stays until its note is outdated.
  private static DbUsage ask(
      AnsweringMember member, LiveCluster cluster, List<DbUsage> before, Instant now) {
    long quotaBytes = cluster.askQuotaBytes(member);
    return before.stream()
        .filter(old -> quotaBytes == 0 && old.member() == member.id() && old.quotaBytes() > 0)
        .map(old -> usage(member, old.quotaBytes(), old.asked()))
        .findFirst()
        .orElseGet(() -> usage(member, quotaBytes, now));
  }

  private static DbUsage usage(AnsweringMember member, long quotaBytes, Instant asked) {
    return new DbUsage(
        member.id(),
        member.first().getDbSize(),
        member.first().getDbSizeInUse(),
        quotaBytes < 0 || quotaBytes > LARGEST_BYTES ? 0 : quotaBytes,
        asked);
  }
}
