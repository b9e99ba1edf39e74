package io.fireweed.restore.repository;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.health.Alarms;
import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.tick.TickClaim;
import io.fireweed.archive.tick.WaitingWrites;
import io.fireweed.settings.AgentSettings;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// An estimate of what the backups of some clusters ask of their store in 30 days.
///
/// Requests follow from this machine's settings, for a cluster that is written to all the time.
/// Bytes follow from what each machine has stored in its last day.
///
/// @param machineCount of the cluster that has the most
/// @param growthBytes what is added to the repository, before anything expires
/// @param ticks of whichever agent writes them, and the claim that all agents read
/// @param quietTicks the same while only keys of `backup.may-wait` are written, if that is set
/// @param runs of all machines
/// @param standby of this machine
public record MonthlyUse(
    long clusterCount,
    long machineCount,
    long growthBytes,
    Optional<Traffic> ticks,
    Optional<Traffic> quietTicks,
    Traffic runs,
    Optional<Traffic> standby) {
  private static final Duration MONTH = Duration.ofDays(30);
  private static final int USUAL_MACHINES = 3;

  /// The list prices of Amazon S3, which `docs/internals/tool-details.md` gives too.
  private static final double DOLLARS_A_THOUSAND_WRITES = 0.005;

  private static final double DOLLARS_A_THOUSAND_READS = 0.0004;

  /// A run writes a segment and a head, and now and then a witness. It reads heads and the claim.
  private static final int WRITES_A_RUN = 3;

  private static final int READS_A_RUN = 7;

  private static final Duration AGENT_LISTING = Duration.ofMinutes(4);
  private static final int NAMES_A_PAGE = 1000;
  private static final int BYTES_A_LISTED_NAME = 400;
  private static final int BYTES_A_TICK = 1000;

  /// A list that skips old chains still gets the rest of a page before each of its four jumps.
  private static final int NAMES_BEFORE_JUMPS = 3 * NAMES_A_PAGE;

  /// The first minutes of a history say too little of a month.
  private static final Duration SHORTEST_SAMPLE = Duration.ofMinutes(10);

  /// @param writeCount writes and lists, which stores bill alike
  /// @param bytes sent and received
  public record Traffic(long writeCount, long readCount, long bytes) {
    Traffic plus(Traffic other) {
      return new Traffic(
          writeCount + other.writeCount, readCount + other.readCount, bytes + other.bytes);
    }

    /// {@return the price of the requests alone}
    public double dollars() {
      return (writeCount * DOLLARS_A_THOUSAND_WRITES + readCount * DOLLARS_A_THOUSAND_READS) / 1000;
    }
  }

  /// Nobody bills the requests to a directory.
  public static boolean mayBeBilled(ObjectStore store) {
    return !store.location().startsWith("file:");
  }

  /// {@return the requests of three agents with the usual settings, for one cluster}
  public static MonthlyUse ofNewRepository() {
    return ofNew(Settings.Schedule.USUAL, AgentSettings.USUAL, USUAL_MACHINES);
  }

  /// {@return the requests for all configured clusters, before there are backups to measure} An
  /// empty folder counts as one cluster.
  public static MonthlyUse ofNewRepository(Settings settings) {
    MonthlyUse one = ofNew(settings);
    return settings.configured().names().stream()
        .map(_ -> one)
        .reduce(MonthlyUse::plus)
        .orElse(one);
  }

  /// {@return the same, measured for those clusters that have backups}
  ///
  /// @param catalog of the whole repository
  public static MonthlyUse ofAll(Catalog catalog, Settings settings) throws IOException {
    List<MonthlyUse> all = new ArrayList<>();
    Set<String> saved = Set.copyOf(catalog.clusters());
    for (String name : settings.configured().names()) {
      all.add(
          saved.contains(name)
              ? of(catalog.ofCluster(Optional.of(name)), settings)
              : ofNew(settings));
    }
    return all.stream().reduce(MonthlyUse::plus).orElseGet(() -> ofNew(settings));
  }

  /// A machine that has no member, and serves several clusters, is taken to be their only agent.
  private static MonthlyUse ofNew(Settings settings) {
    boolean isAlone = settings.configured().areSeveral() && settings.memberDir().isEmpty();
    return ofNew(settings.schedule(), settings.agent(), isAlone ? 1 : USUAL_MACHINES);
  }

  private static MonthlyUse ofNew(Settings.Schedule schedule, AgentSettings agent, int machines) {
    return estimate(schedule, agent, machines, listing(0, machines), 0, 0);
  }

  /// Adds the use of another cluster that has the same settings.
  private MonthlyUse plus(MonthlyUse other) {
    return new MonthlyUse(
        clusterCount + other.clusterCount,
        Math.max(machineCount, other.machineCount),
        growthBytes + other.growthBytes,
        ticks.flatMap(own -> other.ticks.map(own::plus)),
        quietTicks.flatMap(own -> other.quietTicks.map(own::plus)),
        runs.plus(other.runs),
        standby.flatMap(own -> other.standby.map(own::plus)));
  }

  /// @param catalog of one cluster
  public static MonthlyUse of(Catalog catalog, Settings settings) throws IOException {
    Instant newest =
        catalog.folders().stream()
            .map(Folder::reached)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
    List<Folder> active =
        catalog.withLast(Duration.ofDays(1)).folders().stream()
            .filter(folder ->
                folder
                    .head()
                    .filter(
                        head -> head.reached().plus(Alarms.silence(head.every())).isAfter(newest))
                    .isPresent())
            .toList();
    long machines = Math.max(1, active.size());
    long segmentBytes = active.stream().mapToLong(MonthlyUse::segmentBytes).sum();
    long baseBytes =
        times(settings.schedule().full())
            * active.stream()
                .mapToLong(folder -> folder.sizeBytes(List.of(folder.head().orElseThrow().base())))
                .sum();
    long names =
        catalog.folders().stream()
            .mapToLong(folder ->
                folder.objects().size() + (folder.unlisted().isEmpty() ? 0 : NAMES_BEFORE_JUMPS))
            .sum();
    return estimate(
        settings.schedule(),
        settings.agent(),
        machines,
        listing(names, catalog.folders().size()),
        baseBytes,
        segmentBytes);
  }

  long growthBytesIn(Duration time) {
    return Math.round(growthBytes * (time.toSeconds() / (double) MONTH.toSeconds()));
  }

  /// {@return a sentence with the price of all requests, and the prices that it assumes}
  public String describeCost() {
    return String.format(
        Locale.ROOT,
        "the requests of %s%s would cost about %,.2f dollars in a month of constant writes%s, at Amazon S3's prices of %.3f dollars for 1,000 writes or lists and %.4f for 1,000 reads",
        machineCount == 1 ? "one agent" : machineCount + " agents",
        clusterCount == 1 ? "" : " for all " + clusterCount + " clusters",
        dollarsWith(ticks),
        quietTicks.isEmpty()
            ? ""
            : String.format(
                Locale.ROOT,
                ", or %,.2f if only keys of backup.may-wait change",
                dollarsWith(quietTicks)),
        DOLLARS_A_THOUSAND_WRITES,
        DOLLARS_A_THOUSAND_READS);
  }

  private double dollarsWith(Optional<Traffic> ticking) {
    double dollars =
        runs.dollars()
            + Stream.concat(ticking.stream(), standby.stream()).mapToDouble(Traffic::dollars).sum();
    return Math.ceil(dollars * 10) / 10;
  }

  private static Traffic listing(long nameCount, long folderCount) {
    return new Traffic(
        1 + nameCount / NAMES_A_PAGE, 1 + 2 * folderCount, nameCount * BYTES_A_LISTED_NAME);
  }

  private static MonthlyUse estimate(
      Settings.Schedule schedule,
      AgentSettings agent,
      long machines,
      Traffic listing,
      long baseBytes,
      long segmentBytes) {
    Optional<Duration> wait =
        agent.tick().flatMap(tick -> WaitingWrites.findPeriod(agent.mayWait(), tick));
    Duration renewal = wait.orElse(TickClaim.RENEWAL);
    long runs = machines * times(schedule.every());
    Traffic lists = repeated(listing, Math.min(runs, machines * times(AGENT_LISTING)));
    return new MonthlyUse(
        1,
        machines,
        baseBytes + segmentBytes,
        agent
            .tick()
            .map(tick -> ticks(tick, times(tick), renewal, machines, segmentBytes / machines)),
        wait.map(period ->
            ticks(
                agent.tick().orElseThrow(),
                times(period),
                renewal,
                machines,
                segmentBytes / machines)),
        // Each base is read back.
        new Traffic(
            runs * WRITES_A_RUN + lists.writeCount,
            runs * READS_A_RUN + lists.readCount,
            2 * baseBytes + segmentBytes + lists.bytes),
        agent.standby().map(_ -> repeated(listing, times(agent.standbyEvery()))));
  }

  private static Traffic ticks(
      Duration tick, long count, Duration renewal, long machines, long rowBytes) {

    long renewals = Math.min(count, times(renewal));
    return new Traffic(
        count + renewals,
        renewals + (machines - 1) * Math.min(times(tick), times(TickClaim.LOOK)),
        rowBytes + count * BYTES_A_TICK);
  }

  private static long segmentBytes(Folder folder) {
    Instant dayBefore = folder.reached().minus(Duration.ofDays(1));
    Instant since =
        folder.record().map(HistoryRecord::time).filter(dayBefore::isBefore).orElse(dayBefore);
    // Of several segments of one run, only the last has a time.
    List<ObjectName> recent =
        folder.all(ObjectKind.SEGMENT).reversed().stream()
            .takeWhile(name -> name.time().isEmpty() || name.isAfter(since))
            .toList();
    return folder.sizeBytes(recent)
        * times(
            Collections.max(List.of(SHORTEST_SAMPLE, Duration.between(since, folder.reached()))));
  }

  private static Traffic repeated(Traffic once, long count) {
    return new Traffic(once.writeCount * count, once.readCount * count, once.bytes * count);
  }

  private static long times(Duration every) {
    return MONTH.dividedBy(every);
  }
}
