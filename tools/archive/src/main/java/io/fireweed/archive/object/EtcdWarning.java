package io.fireweed.archive.object;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Humanize;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A sign that etcd refuses writes, or is going to. It says nothing about the backups, and so
/// changes no exit code, health check or heartbeat.
public record EtcdWarning(Kind kind, String text, Advice hint) {
  /// The whole remedy for a NOSPACE alarm.
  public static final Advice NOSPACE_HINT =
      Advice.of(
              "discard etcd's old revisions, defragment and disarm the alarm with Fireweed's etcdctl: ")
          .run("etcdctl defrag --cluster --compaction --auto-disalarm --command-timeout 10m")
          .and(
              "\n      If the alarm stays, delete keys and repeat that, or raise --quota-backend-bytes on every member and then run: ")
          .run("etcdctl alarm disarm")
          .and(
              "\n      The steps for upstream's etcdctl are under \"NOSPACE alarm\" in docs/restore/runbook.md"
                  + DbUsage.MAINTENANCE_HINT)
          .and(DbUsage.CAUSE_HINT);

  private static final Advice CORRUPT_HINT =
      Advice.of("find the member whose hash differs: ")
          .run("etcdctl endpoint hashkv --cluster")
          .and(
              "\n      Replace that member as docs/restore/members.md describes, and only then run: ")
          .run("etcdctl alarm disarm");

  /// `docs/reference/metrics-and-alarms.md` has a line for each.
  public enum Kind {
    /// What `fireweed doctor` would begin with, in one line.
    DIAGNOSIS(Code.CLUSTER_NEEDS_ATTENTION),
    NOSPACE(Code.NOSPACE_ALARM),
    CORRUPT(Code.CORRUPT_ALARM),
    QUOTA(Code.DB_FILLING_UP),
    QUOTA_FORECAST(Code.DB_FILLING_UP),
    /// This is not about etcd, but about the source of a protected copy.
    COPY_EXPIRY(Code.LARGE_EXPIRY),
    /// The last drill has found values of Kubernetes that no saved key decrypts.
    SECRETS(Code.API_SERVER_KEY_MISSING),
    MAINTENANCE(Code.MAINTENANCE_BLOCKED),
    CERTIFICATE(Code.CERTIFICATE_UNUSABLE);

    private final Code code;

    Kind(Code code) {
      this.code = code;
    }

    public Code code() {
      return code;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// {@return whether etcd itself has raised it, and refuses writes already}
    public boolean isAlarm() {
      return this == NOSPACE || this == CORRUPT;
    }
  }

  /// {@return the warnings by the newest of these heads that knows the sizes}
  public static List<EtcdWarning> latestIn(List<Head> heads) {
    return DbUsage.findLatestHead(heads).map(EtcdWarning::allIn).orElse(List.of());
  }

  public static List<EtcdWarning> allIn(Head head) {
    Optional<DbUsage> db = DbUsage.findFullest(head);
    List<EtcdWarning> all =
        new ArrayList<>(ofAlarms(EtcdAlarm.allIn(head), MemberNames.in(head), noSpaceHint(head)));
    db.flatMap(fullest -> findNearlyFull(fullest, head)).ifPresent(all::add);
    db.flatMap(DbUsage::findQuotaBytes)
        .flatMap(quota -> findForecast(head, quota))
        .ifPresent(all::add);
    return List.copyOf(all);
  }

  private static Optional<EtcdWarning> findNearlyFull(DbUsage db, Head head) {
    Advice hint =
        Learner.allIn(head).stream()
            .filter(learner -> learner.id() == db.member())
            .map(Learner::remedy)
            .findFirst()
            .orElse(DbUsage.HINT);
    return db.findWarning(MemberNames.in(head))
        .map(text -> new EtcdWarning(Kind.QUOTA, text, hint));
  }

  /// {@return one warning for each type among the alarms}
  public static List<EtcdWarning> ofAlarms(List<EtcdAlarm> alarms, MemberNames names) {
    return ofAlarms(alarms, names, NOSPACE_HINT);
  }

  private static List<EtcdWarning> ofAlarms(
      List<EtcdAlarm> alarms, MemberNames names, Advice noSpaceHint) {
    // `alarm disarm` also ends CORRUPT, so it is not advised beside that alarm.
    Advice hint =
        alarms.stream().anyMatch(alarm -> alarm.type() == EtcdAlarm.Type.CORRUPT)
            ? Advice.of("deal with the alarm CORRUPT first")
            : noSpaceHint;
    return alarms.stream()
        .map(EtcdAlarm::type)
        .distinct()
        .map(type ->
            switch (type) {
              case NOSPACE -> new EtcdWarning(Kind.NOSPACE, describe(type, alarms, names), hint);
              case CORRUPT ->
                  new EtcdWarning(Kind.CORRUPT, describe(type, alarms, names), CORRUPT_HINT);
            })
        .toList();
  }

  /// A member whose size is unknown may be the full one. A member whose quota is unknown is
  /// measured by the quota of the fullest.
  private static Advice noSpaceHint(Head head) {
    long likelyQuotaBytes = DbUsage.findFullest(head).map(DbUsage::quotaBytes).orElse(0L);
    Set<Long> lacking = new HashSet<>(head.members().listed().keySet());
    List<Learner> learners = Learner.allIn(head);
    learners.forEach(learner -> lacking.add(learner.id()));
    for (DbUsage db : DbUsage.allIn(head)) {
      if (db.sizeBytes() < DbUsage.WARNING_SHARE * db.findQuotaBytes().orElse(likelyQuotaBytes)) {
        lacking.remove(db.member());
      } else {
        lacking.add(db.member());
      }
    }
    List<Advice> steps = new ArrayList<>();
    for (Learner learner : learners) {
      if (lacking.remove(learner.id())) {
        steps.add(learner.remedy());
      }
    }
    if (!lacking.isEmpty() || likelyQuotaBytes == 0) {
      steps.add(NOSPACE_HINT);
    }
    return steps.isEmpty()
        ? Advice.of("the db has room again, but the alarm stays until you run: ")
            .run("etcdctl alarm disarm")
        : Advice.join("\n      ", steps);
  }

  private static String describe(EtcdAlarm.Type type, List<EtcdAlarm> alarms, MemberNames names) {
    String members =
        alarms.stream()
            .filter(alarm -> alarm.type() == type && alarm.member() != 0)
            .map(alarm -> "member " + names.title(alarm.member()))
            .collect(Collectors.joining(", "));
    return "etcd refuses new writes, because its alarm "
        + type
        + " is raised"
        + (members.isEmpty() ? "" : " for " + members);
  }

  private static Optional<EtcdWarning> findForecast(Head head, long quotaBytes) {
    return DbGrowth.of(head)
        .findForecast(quotaBytes, head.reached())
        .map(forecast ->
            new EtcdWarning(
                Kind.QUOTA_FORECAST,
                "the db grows by %s a day, and at that rate reaches its quota of %s around %s"
                    .formatted(
                        Humanize.bytes(forecast.bytesPerDay()),
                        Humanize.bytes(quotaBytes),
                        forecast.full().truncatedTo(ChronoUnit.HOURS)),
                Advice.of(
                        "delete keys, set maintenance.compact-after if nothing compacts, or raise --quota-backend-bytes")
                    .and(DbUsage.CAUSE_HINT)));
  }

  public Finding finding() {
    return new Finding(kind.code(), text, hint);
  }
}
