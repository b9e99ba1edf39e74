package io.fireweed.recovery.guard;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ShortListing;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.host.Errand;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.saved.FormerAddresses;
import io.fireweed.recovery.saved.SavedPlans;
import io.fireweed.recovery.saved.TimedRead;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Plans;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// The checks that the guard and `node start` begin with: reads the repositories, and applies
/// [Guard], [PodGuard] and [EmptyStartCheck] in that order.
///
/// A repository that fails or hangs must not keep etcd down. So every read has a time limit, and a
/// read that fails is named in a note and otherwise ignored.
///
/// The plans are read for at most 5 seconds. For an empty directory, the heads are read and the
/// cluster is asked as well.
public final class GuardCheck {
  private static final Duration STORE_LIMIT = Duration.ofSeconds(5);

  private final Settings settings;
  private final Machine machine;
  private final Consumer<Finding> notes;
  private final InstantSource clock;
  private final Guard guard;
  private final Set<String> skipped = ConcurrentHashMap.newKeySet();
  private Set<String> answering = Set.of();

  /// Why etcd must not start.
  ///
  /// @param isFromSecondRepository whether the plan that bans the start is in the second repository
  public record Objection(RefusedException refusal, boolean isFromSecondRepository) {
    Objection(RefusedException refusal) {
      this(refusal, false);
    }
  }

  /// What is read while a repository is open.
  private interface Query<T> {
    T of(Plans plans) throws IOException;
  }

  /// @param notes receives each part of the check that could not be done
  public GuardCheck(
      Settings settings, Machine machine, Consumer<Finding> notes, InstantSource clock) {
    this.settings = settings;
    this.machine = machine;
    this.notes = notes;
    this.clock = clock;
    Disk disk = new LocalDisk();
    this.guard =
        new Guard(
            machine,
            new DiskDirectories(disk, machine.place(), this::noteSkipped),
            new WorkFiles.OnDisk(disk, machine, this::noteSkipped));
  }

  /// {@return why etcd must not start here} The bans are saved for later starts without the store.
  public Optional<Objection> findObjection() throws IOException {
    Map<String, Plans> byRepository = readPlans();
    answering = Set.copyOf(byRepository.keySet());
    List<Plan> plans = SavedPlans.inOrder(byRepository.values().stream().map(Plans::all).toList());
    Optional<Objection> objection = findByPlans(plans, byRepository);
    if (objection.isEmpty()) {
      objection = findUnderOtherName(byRepository).map(Objection::new);
    }
    if (objection.isEmpty()) {
      objection = findEmptyStart(byRepository.keySet()).map(Objection::new);
    }
    saveBans(plans, objection.isEmpty());
    return objection.map(
        found -> findBannedExtract(byRepository.keySet(), plans).map(Objection::new).orElse(found));
  }

  /// {@return the repositories that have answered [#findObjection]} Further checks need not wait
  /// for the others again.
  public Set<String> answering() {
    return answering;
  }

  /// {@return the plans of each repository that answers} The repositories are read in parallel.
  private Map<String, Plans> readPlans() {
    Map<String, Errand<Plans>> reads = new TreeMap<>();
    for (String location : settings.repositories()) {
      reads.put(
          location,
          start(
              location,
              plans -> {
                List<Plan> _ = SavedPlans.readFully(plans);
                return plans;
              }));
    }
    Map<String, Plans> answers = new TreeMap<>();
    reads.forEach((location, read) ->
        await(read, "etcd may start, unless its directory says otherwise; the store cannot be read")
            .ifPresent(plans -> answers.put(location, plans)));
    return answers;
  }

  private Optional<Objection> findByPlans(List<Plan> plans, Map<String, Plans> byRepository)
      throws IOException {
    Instant now = clock.instant();
    Optional<RefusedException> refusal = guard.findObjection(plans, now);
    if (refusal.isEmpty()) {
      if (guard.areBansDamaged(plans)) {
        noteSkipped(guard.describeDamagedBans());
      }
      return Optional.empty();
    }
    List<String> inSecond =
        settings.second().map(byRepository::get).stream()
            .flatMap(second -> second.all().stream())
            .map(Plan::id)
            .toList();
    boolean isFromSecond =
        !inSecond.isEmpty()
            && guard.findBanningPlan(plans, now).filter(inSecond::contains).isPresent();
    return Optional.of(new Objection(refusal.get(), isFromSecond));
  }

  private Optional<RefusedException> findUnderOtherName(Map<String, Plans> byRepository)
      throws IOException {
    for (Map.Entry<String, Plans> repository : byRepository.entrySet()) {
      if (guard.mayBeRenamed(repository.getValue())) {
        Optional<RefusedException> refusal =
            await(
                    start(
                        repository.getKey(),
                        plans -> guard.findUnderOtherName(plans, clock.instant())),
                    "a plan under another cluster.name cannot be compared")
                .flatMap(found -> found);
        if (refusal.isPresent()) {
          return refusal;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<RefusedException> findEmptyStart(Set<String> locations) throws IOException {
    Optional<RefusedException> ofPod =
        new PodGuard(machine, _ -> {}).findObjection(this::isKnownToLackBackups);
    return ofPod.isPresent()
        ? ofPod
        : new EmptyStartCheck(machine, this::noteSkipped).findObjection(() -> readHeads(locations));
  }

  private boolean isKnownToLackBackups() {
    return await(
            new Errand<>("backups", STORE_LIMIT, this::areRepositoriesEmpty),
            "cannot tell whether the cluster has backups")
        .orElse(false);
  }

  private boolean areRepositoriesEmpty() throws IOException {
    for (String location : settings.repositories()) {
      try (ObjectStore store = Stores.open(location, settings.environment())) {
        // Without the repository's mark, this may be the empty mount point of a disk that has
        // backups.
        if (!store.exists(Repository.MARK)
            || !ShortListing.isEmpty(store, machine.cluster().name() + "/")) {
          return false;
        }
      }
    }
    return true;
  }

  private List<Head> readHeads(Set<String> locations) {
    return locations.stream()
        .flatMap(location ->
            await(
                start(location, GuardCheck::readCatalog),
                "the backups cannot tell whether this member had data")
                .stream())
        .flatMap(FormerAddresses::heads)
        .toList();
  }

  private void saveBans(List<Plan> plans, boolean mayStart) {
    try {
      if (mayStart) {
        guard.removeStaleMarks(plans, clock.instant());
      }
      guard.remember(plans, clock.instant());
    } catch (IOException | RuntimeException failure) {
      notes.accept(
          new Finding(
              Code.WORK_DIR_UNUSABLE,
              (mayStart ? "etcd may start, but " : "")
                  + "the guard cannot update its files: "
                  + FailureText.of(failure),
              ""));
    }
  }

  /// This only improves a refusal, so it comes after the bans are saved.
  private Optional<RefusedException> findBannedExtract(Set<String> locations, List<Plan> plans) {
    try {
      for (String location : guard.isReplaced(plans) ? locations : Set.<String>of()) {
        Optional<RefusedException> refusal =
            start(location, read -> guard.findBannedExtract(plans, readCatalog(read))).await();
        if (refusal.isPresent()) {
          return refusal;
        }
      }
    } catch (IOException | RuntimeException failure) {
      noteSkipped(
          "the directory was not compared with the recorded extracts: " + FailureText.of(failure));
    }
    return Optional.empty();
  }

  private static Catalog readCatalog(Plans plans) throws IOException {
    return Catalog.readRecent(plans.repository(), plans.cluster() + "/");
  }

  private <T> Errand<T> start(String location, Query<T> query) {
    return TimedRead.start(
        settings,
        location,
        STORE_LIMIT,
        repository -> query.of(new Plans(repository, machine.cluster().name())));
  }

  /// @param consequence the beginning of the note that is given if the read fails
  private <T> Optional<T> await(Errand<T> read, String consequence) {
    try {
      return Optional.of(read.await());
    } catch (IOException | RuntimeException failure) {
      noteSkipped(consequence + ": " + FailureText.of(failure));
      return Optional.empty();
    }
  }

  private void noteSkipped(String text) {
    if (skipped.add(text)) {
      notes.accept(new Finding(Code.CHECK_SKIPPED, text, ""));
    }
  }
}
