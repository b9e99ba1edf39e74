package io.fireweed.archive.object;

import io.fireweed.format.fault.Advice;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The size of one member's db beside its quota, as a head notes it.
///
/// @param sizeBytes of the file, which is what etcd compares with the quota
/// @param quotaBytes 0 if the member has none, or does not report it
/// @param asked when the quota was last asked for
public record DbUsage(long member, long sizeBytes, long usedBytes, long quotaBytes, Instant asked) {
  /// The last line of the hints about a db that fills up.
  static final Advice CAUSE_HINT =
      Advice.of("\n      See what fills the db: ").run("fireweed usage REPO");

  /// A defragmentation by hand takes no turn, so it could pause a second member.
  static final String MAINTENANCE_HINT =
      "\n      Outside Kubernetes, the agents compact only with maintenance.compact-after. If they defragment, read their logs first, and set maintenance: off before you do it by hand";

  /// What to do about a db that [#isNearlyFull].
  public static final Advice HINT =
      Advice.of(
              "raise --quota-backend-bytes, or discard etcd's old revisions and defragment with Fireweed's etcdctl: ")
          .run("etcdctl defrag --cluster --compaction --auto-disalarm --command-timeout 10m")
          .and(MAINTENANCE_HINT)
          .and(CAUSE_HINT);

  /// From this share of its quota on, a db is nearly full.
  public static final double WARNING_SHARE = 0.8;

  private static final String NOTE = "db";
  private static final Pattern LINE =
      Pattern.compile("([0-9a-f]{1,16}) (\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (\\d{1,18})");

  /// An earlier release moves a head on and leaves these notes as they are.
  static final Duration OUTDATED = Duration.ofHours(1);

  /// {@return those of the members that answered the last run}
  public static List<DbUsage> allIn(Head head) {
    return head.notes(NOTE).stream()
        .flatMap(line -> parse(line).stream())
        .filter(usage -> usage.asked.plus(OUTDATED).isAfter(head.reached()))
        .toList();
  }

  public static Head into(Head head, List<DbUsage> all) {
    return head.withNotes(NOTE, all.stream().map(DbUsage::line).toList());
  }

  /// {@return the member nearest to its quota} One full member stops the writes of all.
  public static Optional<DbUsage> findFullest(Head head) {
    return allIn(head).stream()
        .max(Comparator.comparingDouble(DbUsage::share).thenComparingLong(DbUsage::sizeBytes));
  }

  /// {@return the same by the newest head that has notes}
  public static Optional<DbUsage> findLatest(List<Head> heads) {
    return findLatestHead(heads).flatMap(DbUsage::findFullest);
  }

  /// {@return the newest head that has notes} Those of earlier releases have none.
  static Optional<Head> findLatestHead(List<Head> heads) {
    List<Head> newestFirst =
        heads.stream().sorted(Comparator.comparing(Head::reached).reversed()).toList();
    return newestFirst.stream()
        .filter(head ->
            findFullest(head)
                .filter(
                    usage -> usage.asked.plus(OUTDATED).isAfter(newestFirst.getFirst().reached()))
                .isPresent())
        .findFirst();
  }

  /// {@return the smallest quota in the newest head that has any}
  public static Optional<Long> findLastQuotaBytes(List<Head> heads) {
    return heads.stream()
        .sorted(Comparator.comparing(Head::reached).reversed())
        .flatMap(head ->
            allIn(head).stream()
                .flatMap(usage -> usage.findQuotaBytes().stream())
                .min(Comparator.naturalOrder())
                .stream())
        .findFirst();
  }

  public static Optional<DbUsage> parse(String line) {
    return Optional.of(LINE.matcher(line))
        .filter(Matcher::matches)
        .map(parts ->
            new DbUsage(
                HexFormat.fromHexDigitsToLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                Long.parseLong(parts.group(4)),
                Instant.ofEpochMilli(Long.parseLong(parts.group(5)))));
  }

  public String line() {
    return String.format(
        Locale.ROOT,
        "%x %d %d %d %d",
        member,
        sizeBytes,
        usedBytes,
        quotaBytes,
        asked.toEpochMilli());
  }

  public Optional<Long> findQuotaBytes() {
    return Optional.of(quotaBytes).filter(bytes -> bytes > 0);
  }

  public boolean isNearlyFull() {
    return share() >= WARNING_SHARE;
  }

  /// {@return how much of the quota is taken; 0 without one}
  public long percent() {
    return (long) (100 * share());
  }

  public Optional<String> findWarning(MemberNames names) {
    return Optional.of(
            "the db of member "
                + names.title(member)
                + " has reached "
                + percent()
                + " % of its quota; at 100 %, etcd refuses new writes")
        .filter(_ -> isNearlyFull());
  }

  private double share() {
    return quotaBytes > 0 ? (double) sizeBytes / quotaBytes : 0;
  }
}
