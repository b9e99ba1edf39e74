package io.fireweed.recovery.saved;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.RestoreRecord;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnsupportedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Errand;
import io.fireweed.restore.compare.RestoreGraph;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.plan.UnusedReport;
import io.fireweed.restore.point.OtherBackups;
import io.fireweed.settings.Settings;
import io.fireweed.store.open.Stores;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The configured repository that a command does not use. It may show a later cluster, later writes
/// or a running quorum, so the safety checks read both repositories.
///
/// Every read has a time limit. If the repository cannot be read, the checks go on without it, and
/// a warning says so.
public final class OtherRepository implements Closeable {
  /// Stands in when no second repository is configured.
  public static final OtherRepository NONE = new OtherRepository(Optional.empty(), "", "", _ -> {});

  private static final Duration READ_LIMIT = Duration.ofSeconds(5);
  private static final Duration LIST_LIMIT = Duration.ofMinutes(1);

  /// How long the repository's plans and catalog are cached.
  private static final Duration CACHE_TIME = Duration.ofSeconds(10);

  /// How long the repository is left alone after it has failed to answer.
  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private final Optional<Callable<Repository>> opener;
  private final String cluster;
  private final String switching;
  private final Consumer<String> warnings;
  private final AtomicReference<Optional<Repository>> opened =
      new AtomicReference<>(Optional.empty());
  private final Cached<Plans> plans = new Cached<>();
  private final Cached<Catalog> catalog = new Cached<>();
  private Map<String, Head> heads = Map.of();
  private boolean hasWarned;

  /// When the repository last failed to answer. A late answer clears this field.
  private volatile OptionalLong silentNanos = OptionalLong.empty();

  /// A summary of the repository's backups, restores and reports. The maps are keyed by cluster id.
  ///
  /// @param saved the highest revision that was backed up of each cluster
  /// @param restored the first revision of each cluster that was restored after the last backed-up
  ///   write
  /// @param contested the clusters whose histories contradict each other
  /// @param authRevisions the highest auth revision that was backed up of each cluster
  /// @param reported the reports to plans that replaced no cluster, the highest revision first
  public record Contents(
      Map<Long, Long> saved,
      Map<Long, Long> restored,
      Set<Long> contested,
      Map<Long, Long> authRevisions,
      List<UnusedReport> reported) {
    static final Contents NONE = new Contents(Map.of(), Map.of(), Set.of(), Map.of(), List.of());

    /// {@return a report with writes beyond a revision, from a disk of the same cluster as the
    /// folders}
    public Optional<UnusedReport> findReported(List<Folder> folders, long revision) {
      return reported.stream()
          .filter(one -> one.isOf(folders) && one.revision() > revision)
          .findFirst();
    }

    /// {@return whether the repository has a higher auth revision than `known` has for any of its
    /// clusters}
    public boolean hasUsersBeyond(Map<Long, Long> known) {
      return known.entrySet().stream()
          .anyMatch(
              one -> authRevisions.getOrDefault(one.getKey(), 0L) > Math.max(1, one.getValue()));
    }

    /// {@return the highest revision that the repository has of some clusters}
    public long revisionOf(LongPredicate clusters) {
      return saved.entrySet().stream()
          .filter(one -> clusters.test(one.getKey()))
          .mapToLong(Map.Entry::getValue)
          .max()
          .orElse(0);
    }
  }

  /// @param switching the words for a hint that say how to make a command use this repository: with
  ///   or without the flag
  public OtherRepository(
      Callable<Repository> opener, String cluster, String switching, Consumer<String> warnings) {
    this(Optional.of(opener), cluster, switching, warnings);
  }

  private OtherRepository(
      Optional<Callable<Repository>> opener,
      String cluster,
      String switching,
      Consumer<String> warnings) {
    this.opener = opener;
    this.cluster = cluster;
    this.switching = switching;
    this.warnings = warnings;
  }

  /// {@return the repository at a location, which is opened when it is first read}
  public static OtherRepository at(
      String location,
      Settings settings,
      Keys keys,
      String cluster,
      String switching,
      Consumer<String> warnings) {
    return new OtherRepository(
        () -> new Repository(Stores.open(location, settings.environment()), keys),
        cluster,
        switching,
        warnings);
  }

  /// Refuses while this repository has an open plan, because a plan in each repository would create
  /// two clusters.
  public void requireNoOpenPlan(Instant now) throws IOException {
    for (Plan plan : plans()) {
      if (plan.state(now) == Plan.State.OPEN) {
        throw new Finding(
                Code.RECOVERY_IN_PROGRESS,
                "plan "
                    + plan.id()
                    + " is open in the other repository, and a second plan would make a second cluster",
                "all machines must use the same repository: run this command "
                    + switching
                    + ", or cancel that plan")
            .refusal();
      }
    }
  }

  public String switching() {
    return switching;
  }

  /// {@return this repository's plans, the oldest first}
  public List<Plan> plans() throws IOException {
    return findPlans().map(Plans::all).orElse(List.of());
  }

  private Optional<Plans> findPlans() throws IOException {
    return plans.find(
        READ_LIMIT,
        repository -> {
          Plans read = new Plans(repository, cluster);
          List<Plan> _ = SavedPlans.readFully(read);
          return read;
        });
  }

  /// The plans are read first: their time limit is shorter, so a hanging store is noticed sooner.
  private Optional<Catalog> findCatalog() throws IOException {
    Optional<Plans> _ = findPlans();
    return catalog.find(LIST_LIMIT, repository -> Catalog.readRecent(repository, cluster + "/"));
  }

  /// {@return the highest revision that this repository has saved}
  public long revision() throws IOException {
    return contents().revisionOf(_ -> true);
  }

  /// {@return what a restore needs to know of this repository; nothing if it does not answer}
  ///
  /// @param location the repository's location, for messages
  public Optional<OtherBackups> findWrites(String location) throws IOException {
    return read((listed, plans) -> OtherBackups.of(location, listed, plans));
  }

  /// Records a restore that was made from a copy of the repository, in every configured repository
  /// that has the restored history. Otherwise a recovery could create a second cluster beside the
  /// restored cluster.
  public static void recordInAll(
      Settings settings,
      Keys keys,
      String cluster,
      RestoreRecord restore,
      Consumer<Finding> warnings)
      throws IOException {
    for (String location : settings.repositories()) {
      try (OtherRepository other = at(location, settings, keys, cluster, "", _ -> {})) {
        if (!other.record(restore)) {
          warnings.accept(
              new Finding(
                  Code.STORAGE_UNREACHABLE,
                  "the restore could not be recorded in "
                      + ShellWord.of(location)
                      + "; until the new cluster is backed up there, a recovery may make a second beside it",
                  Advice.of("as soon as that repository answers, back up the new cluster: ")
                      .run("fireweed backup")));
        }
      }
    }
  }

  /// {@return false if the repository cannot be reached}
  private boolean record(RestoreRecord restore) throws IOException {
    return read((listed, _) -> record(listed, restore)).isPresent();
  }

  private static Optional<ObjectName> record(Catalog listed, RestoreRecord restore)
      throws IOException {
    Optional<Folder> origin =
        listed.folders().stream()
            .filter(folder -> folder.id().equals(restore.history()))
            .findFirst();
    // The copy may be just another path to this repository, which then has the record already.
    boolean isKnown =
        listed.restores().values().stream()
            .anyMatch(one -> one.time().toEpochMilli() == restore.time().toEpochMilli());
    return origin.isEmpty() || isKnown
        ? Optional.empty()
        : Optional.of(
            listed
                .repository()
                .put(origin.get().path(), restore.label(listed.nextRestoreSerial())));
  }

  public boolean hasBackupsOf(long clusterId) throws IOException {
    return findCatalog().filter(listed -> listed.hasBackupsOf(clusterId)).isPresent();
  }

  public Contents contents() throws IOException {
    return read(OtherRepository::contentsOf).orElse(Contents.NONE);
  }

  private static Contents contentsOf(Catalog listed, List<Plan> plans) throws IOException {
    Map<Long, Long> saved = new HashMap<>();
    for (Folder folder : listed.wanted()) {
      saved.merge(folder.findClusterId().orElse(0L), folder.lastRevision(), Math::max);
    }
    Map<Long, Long> restored = new HashMap<>();
    for (RestoreRecord restore : RestoreGraph.of(listed).afterLastWrite()) {
      restored.merge(restore.clusterId(), restore.startRevision(), Math::max);
    }
    Set<Long> seen = new HashSet<>();
    Set<Long> contested = new HashSet<>();
    for (ClusterGeneration generation : new ClusterGenerations(listed).current()) {
      generation.folders().stream()
          .flatMap(folder -> folder.findClusterId().stream())
          .distinct()
          .filter(id -> !seen.add(id))
          .forEach(contested::add);
    }
    return new Contents(
        saved, restored, contested, authRevisionsOf(listed.wanted()), UnusedReport.all(plans));
  }

  public static Map<Long, Long> authRevisionsOf(List<Folder> folders) {
    Map<Long, Long> revisions = new HashMap<>();
    folders.stream()
        .flatMap(folder -> folder.head().stream())
        .forEach(head ->
            head.findKnownAuthRevision()
                .ifPresent(revision -> revisions.merge(head.clusterId(), revision, Math::max)));
    return revisions;
  }

  /// {@return this repository's heads by their paths} If the repository does not answer, the heads
  /// that were last read are returned.
  public Map<String, Head> heads() throws IOException {
    Optional<Catalog> listed = catalog.last.isPresent() ? catalog.last : findCatalog();
    if (listed.isPresent()) {
      heads = ask(READ_LIMIT, _ -> BackupView.headsOf(listed.get())).orElse(heads);
    }
    return heads;
  }

  /// A question about the backups and plans of one repository.
  public interface Query<T> {
    T of(Catalog catalog, List<Plan> plans) throws IOException;
  }

  /// {@return the answer; nothing if this repository is not configured, or cannot be read}
  private <T> Optional<T> read(Query<T> query) throws IOException {
    Optional<Catalog> listed = findCatalog();
    List<Plan> read = plans();
    return listed.isEmpty() ? Optional.empty() : ask(LIST_LIMIT, _ -> query.of(listed.get(), read));
  }

  /// {@return a check's objection; nothing if it has none, or this repository does not answer}
  public <T> Optional<T> findObjection(Query<Optional<T>> check) throws IOException {
    return read(check).flatMap(found -> found);
  }

  /// {@return a list from this repository; empty if it cannot be read}
  public <T> List<T> list(Query<List<T>> listing) throws IOException {
    return read(listing).orElse(List.of());
  }

  /// {@return the list from the command's repository, followed by the list from this one}
  public <T> List<T> listFromBoth(Catalog first, List<Plan> firstPlans, Query<List<T>> listing)
      throws IOException {
    return Stream.concat(listing.of(first, firstPlans).stream(), list(listing).stream()).toList();
  }

  /// {@return an alarm about a replaced cluster that is still backed up, judging by the plans and
  /// heads of both repositories}
  public Optional<ReplacedBackups> findRunning(
      Catalog first, List<Plan> firstPlans, Predicate<Head> isRecent) throws IOException {
    List<Plan> both = SavedPlans.inOrder(List.of(firstPlans, plans()));
    Optional<ReplacedBackups> running = ReplacedBackups.findRunning(first, both, isRecent);
    return running.isPresent()
        ? running
        : findObjection((listed, _) -> ReplacedBackups.findRunning(listed, both, isRecent));
  }

  /// A cached answer, which is read again once it is older than `CACHE_TIME`.
  private final class Cached<T> {
    private volatile Optional<T> last = Optional.empty();
    private long askedNanos;

    Optional<T> find(Duration limit, TimedRead.Query<T> question) throws IOException {
      if (opener.isPresent()
          && (last.isEmpty() || System.nanoTime() - askedNanos > CACHE_TIME.toNanos())) {
        last = ask(limit, question).or(() -> last);
        askedNanos = System.nanoTime();
      }
      return last;
    }
  }

  private <T> Optional<T> ask(Duration limit, TimedRead.Query<T> question) throws IOException {
    if (silentNanos.stream().anyMatch(at -> System.nanoTime() - at < RETRY_AFTER.toNanos())) {
      return Optional.empty();
    }
    String why;
    try {
      return Optional.of(
          new Errand<>(
                  "other-repository",
                  limit,
                  () -> {
                    T answer = question.of(repository());
                    silentNanos = OptionalLong.empty();
                    return answer;
                  })
              .await());
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (Fault | IOException | UncheckedIOException unread) {
      why = FailureText.of(unread);
      // A damaged file is no reason to stop reading the other files.
      if (!(unread instanceof CorruptException || unread instanceof UnsupportedException)) {
        silentNanos = OptionalLong.of(System.nanoTime());
      }
    }
    if (!hasWarned) {
      hasWarned = true;
      warnings.accept(
          "warning: "
              + Code.CHECK_SKIPPED.tag(
                  "the other repository cannot be read, and may have later writes; make sure that no machine recovers from it: "
                      + why));
    }
    return Optional.empty();
  }

  private Repository repository() throws Exception {
    if (opened.get().isEmpty()) {
      opened.set(Optional.of(opener.orElseThrow().call()));
    }
    Repository repository = opened.get().orElseThrow();
    // An empty location is reported as unreadable, because it may be a disk that is not mounted.
    if (catalog.last.isEmpty()
        && !repository.store().exists(Repository.MARK)
        && ShortListing.isEmpty(repository.store(), cluster + "/")) {
      throw new NotFoundException(
          Code.BACKUPS_NOT_FOUND, "there is no repository at " + repository.store().location(), "");
    }
    return repository;
  }

  @Override
  public void close() throws IOException {
    Optional<Repository> last = opened.getAndSet(Optional.empty());
    if (last.isPresent()) {
      last.get().store().close();
    }
  }
}
