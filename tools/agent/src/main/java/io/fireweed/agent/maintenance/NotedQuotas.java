package io.fireweed.agent.maintenance;

import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.object.Head;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The quotas that the machines have noted in their heads. Each machine can read the flags of its
/// own member, so this is how the others learn a quota that the member does not report.
record NotedQuotas(List<Head> heads, Instant now) {
  /// A running agent asks for a quota every 10 minutes.
  private static final Duration LONGEST_AGE = Duration.ofMinutes(15);

  /// {@return the smallest of the current notes, with which no alarm is disarmed too early}
  Optional<Long> findBytes(long clusterId, long member) {
    return heads.stream()
        .filter(head -> head.clusterId() == clusterId)
        .flatMap(
            head ->
                DbUsage.allIn(head).stream()
                    .filter(db -> db.member() == member)
                    .filter(db -> db.asked().plus(LONGEST_AGE).plus(head.every()).isAfter(now)))
        .flatMap(db -> db.findQuotaBytes().stream())
        .min(Comparator.naturalOrder());
  }
}
