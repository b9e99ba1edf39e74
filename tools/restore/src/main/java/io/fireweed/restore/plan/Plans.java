package io.fireweed.restore.plan;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Predecessor;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.text.PastedText;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.FireweedRelease;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Reads and writes the files under `plans/`, and lists the plans that belong to one
/// `cluster.name`.
public final class Plans {
  static final String FOLDER = "plans/";
  private static final Pattern OPEN = Pattern.compile(FOLDER + "plan-[0-9a-f]{16}-open\\.txt");
  private static final int MAX_FILE_BYTES = 1 << 20;

  private final Repository repository;
  private final String cluster;
  private final NavigableSet<String> listed = new TreeSet<>();

  /// The files that were read so far. They can be cached, because only the steps `down` change.
  private final Map<String, Label> labels = new HashMap<>();

  /// The files that this process has written. They count as present even if a listing does not show
  /// them yet.
  private final Set<String> written = new HashSet<>();

  private final List<Plan> plans = new ArrayList<>();
  private final List<Plan> ofOtherNames = new ArrayList<>();
  private final Map<String, PlanDefinition> parsed = new HashMap<>();
  private final Map<String, PlanDefinition> amended = new HashMap<>();

  public Plans(Repository repository, String cluster) throws IOException {
    this.repository = repository;
    this.cluster = cluster;
    refresh();
  }

  public void refresh() throws IOException {
    List<ObjectStore.Entry> entries = repository.store().list(FOLDER);
    listed.retainAll(written);
    entries.forEach(entry -> listed.add(entry.name()));
    Map<String, PlanDefinition> definitions = new TreeMap<>();
    for (String path : listed) {
      if (path.endsWith("-open.txt") && OPEN.matcher(path).matches()) {
        findDefinition(path).ifPresent(definition -> definitions.put(definition.id(), definition));
      }
    }
    plans.clear();
    ofOtherNames.clear();
    definitions.values().stream()
        .sorted(Comparator.comparingLong(PlanDefinition::number))
        .forEach(definition ->
            (definition.cluster().equals(cluster) ? plans : ofOtherNames)
                .add(new Plan(this, definition)));
    for (Plan plan : plans) {
      plan.readAmended().ifPresent(definition -> amended.put(plan.id(), definition));
    }
  }

  public Repository repository() {
    return repository;
  }

  public String cluster() {
    return cluster;
  }

  /// {@return the cluster's plans, the oldest first}
  public List<Plan> all() {
    return List.copyOf(plans);
  }

  /// {@return the plans in the same repository that were made under another `cluster.name`}
  public List<Plan> ofOtherNames() {
    return List.copyOf(ofOtherNames);
  }

  /// {@return the ids of the clusters that the operator has given up, each with the plan that
  /// created it}
  public static Map<Long, Plan> abandoned(List<Plan> plans) throws IOException {
    Map<Long, Plan> abandoned = new HashMap<>();
    for (Plan plan : plans) {
      if (plan.has(Step.ABANDONED, "")) {
        plan.findClusterId().ifPresent(id -> abandoned.put(id, plan));
      }
    }
    return abandoned;
  }

  /// {@return the plan that created a cluster, if the operator has given that cluster up}
  public Optional<Plan> findAbandoned(Optional<Long> cluster) throws IOException {
    return cluster.map(abandoned(plans)::get);
  }

  /// {@return the ids of the clusters that must not run again, each with the last plan that
  /// replaced it}
  public Map<Long, Plan> replaced() throws IOException {
    return replaced(plans);
  }

  /// {@return the ids of the clusters that the given plans have replaced, each with the last such
  /// plan}
  public static Map<Long, Plan> replaced(List<Plan> plans) throws IOException {
    Map<Long, Plan> replaced = new HashMap<>();
    for (Plan plan : plans) {
      if (plan.hasReplaced()) {
        plan.definition().oldClusters().forEach(id -> replaced.put(id, plan));
      }
    }
    return replaced;
  }

  /// {@return whether a plan before `definition` has recorded a more recent list of voters than
  /// `roster`}
  ///
  /// A removed member keeps its directory, whose list of voters is outdated even if its revision is
  /// ahead of the backups. The earlier plan's list counts only if it shares at least two names with
  /// `roster`, because otherwise it may come from `--force-new-cluster`.
  public boolean knewBetter(PlanDefinition definition, Roster roster) throws IOException {
    for (Plan plan : plans) {
      if (plan.definition().number() < definition.number()
          && plan.findRoster()
              .filter(told ->
                  told.cluster() == roster.cluster()
                      && Roster.ORDER.compare(told, roster) > 0
                      && told.voters().stream()
                              .filter(voter -> Peer.names(roster.voters()).contains(voter.name()))
                              .count()
                          > 1)
              .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /// {@return the old cluster, if it accepted more writes after `fireweed restore` had created this
  /// generation from its newest point} The old cluster is ignored once the generation has a day of
  /// backups. It is also ignored if a plan created the generation, because a plan leaves no writes
  /// out without the operator's consent.
  public Optional<Predecessor> findOutdated(Catalog catalog, ClusterGeneration generation)
      throws IOException {
    for (Predecessor old :
        Predecessor.goneOn(
            catalog, new ClusterGenerations(catalog), generation, generation.reached())) {
      if (old.restore().isOfNewestPoint()
          && old.has(old.restore().history())
          && findMaker(old.restore().clusterId()).isEmpty()) {
        return Optional.of(old);
      }
    }
    return Optional.empty();
  }

  /// {@return the plan that created a cluster}
  public Optional<Plan> findMaker(long cluster) throws IOException {
    return findMaker(plans, cluster);
  }

  /// {@return the plan that created a cluster, if it is one of the given plans}
  public static Optional<Plan> findMaker(List<Plan> plans, long cluster) throws IOException {
    for (Plan plan : plans) {
      if (plan.findClusterId().equals(Optional.of(cluster))) {
        return Optional.of(plan);
      }
    }
    return Optional.empty();
  }

  List<Plan> open(Instant now) {
    // Only plans with the highest number can be open, so setting a clock back does not reopen an
    // earlier plan.
    return plans.stream()
        .filter(plan ->
            plan.state(now) == Plan.State.OPEN && plan.definition().number() == nextNumber() - 1)
        .toList();
  }

  /// @throws RefusedException if several plans are open
  public Optional<Plan> findOpen(Instant now) {
    List<Plan> open = open(now);
    if (open.size() > 1) {
      throw new RefusedException(
          Code.SEVERAL_PLANS,
          "several plans are open, because the storage let two machines write at once: "
              + open.stream().map(Plan::id).collect(Collectors.joining(", ")),
          "name the same one on every machine: --plan " + open.getFirst().id());
    }
    return open.stream().findFirst();
  }

  /// Refuses a plan that has ended, or is not the only open one.
  public void requireOpen(Plan plan, Instant now) {
    if (findOpen(now).filter(open -> open.id().equals(plan.id())).isEmpty()) {
      throw ended(plan, now);
    }
  }

  private static RefusedException ended(Plan plan, Instant now) {
    return new RefusedException(
        Code.PLAN_NOT_OPEN,
        "plan "
            + plan.id()
            + " of "
            + plan.definition().time()
            + " is no longer open: it is "
            + (plan.state(now) == Plan.State.OPEN
                ? "superseded by a later one"
                : plan.state(now).word()),
        Advice.of("if the cluster runs: ")
            .run("fireweed node join")
            .and("; if not, go by a new plan, without --plan: ")
            .run("fireweed node recover"));
  }

  public Plan require(String id) {
    return plans.stream()
        .filter(plan -> plan.id().equals(id.strip().toLowerCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(() ->
            new RefusedException(
                Code.PLAN_NOT_OPEN,
                "the cluster " + cluster + " has no plan " + Bytes.ofUtf8(id),
                Advice.of("see its plans with: ").run("fireweed recover status REPO")));
  }

  /// {@return the open plan with that id} All other open plans are cancelled.
  public Plan choose(String id, Instant now) throws IOException {
    Plan chosen = require(id);
    List<Plan> others = new ArrayList<>(open(now));
    if (!others.removeIf(plan -> plan.id().equals(chosen.id()))) {
      throw ended(chosen, now);
    }
    for (Plan other : others) {
      if (!other.having(Step.BUILT).isEmpty()) {
        throw new RefusedException(
            Code.SEVERAL_PLANS,
            "cannot switch to plan "
                + chosen.id()
                + ": members were already built from plan "
                + other.id(),
            "name that one: --plan " + other.id());
      }
    }
    for (Plan other : others) {
      other.note(Step.CANCELLED, "");
    }
    return chosen;
  }

  /// Reads a plan from an `open` or `point` file that the operator has copied to this machine.
  /// Returns the plan's id.
  public String adopt(Path file) throws IOException {
    Label label;
    try (InputStream in = Files.newInputStream(file)) {
      String copied = HumanText.decode(in.readNBytes(2 * MAX_FILE_BYTES), file.toString());
      PastedText.requireNoneInYaml(copied, file.toString());
      // An editor or a terminal may have changed the line ends, and added empty lines.
      String text =
          copied
              .lines()
              .filter(line -> !line.isBlank())
              .collect(Collectors.joining("\n", "", "\n"));
      label = Label.decode(Bytes.ofUtf8(text), Plan.KIND, repository.keys(), file.toString());
    }
    Plan plan = new Plan(this, PlanDefinition.of(label));
    if (!plan.definition().cluster().equals(cluster)) {
      throw new RefusedException(
          Code.PLAN_NOT_OPEN,
          file
              + " is a plan for the cluster "
              + Bytes.ofUtf8(plan.definition().cluster())
              + ", not for "
              + cluster,
          Advice.of("see its plans with: ").run("fireweed recover status REPO"));
    }
    remember(plan.path(Step.OPEN, ""), label);
    label.find("revision").ifPresent(_ -> remember(plan.path(Step.POINT, ""), label));
    refresh();
    return plan.id();
  }

  public long nextNumber() {
    return plans.isEmpty() ? 1 : plans.getLast().definition().number() + 1;
  }

  /// Opens the wanted plan, unless another machine has opened a plan with the same number. Returns
  /// the plan that was opened.
  ///
  /// @param by the member whose machine opens the plan; nothing for `fireweed recover`
  public Plan open(PlanDefinition wanted, Optional<String> by) throws IOException {
    if (!plans.isEmpty() && plans.getLast().isAheadOf(wanted.time())) {
      throw new RefusedException(
          Code.CLOCKS_DIFFER,
          "cannot open a new plan: plan %s was opened at %s, which is after this machine's time, %s"
              .formatted(plans.getLast().id(), plans.getLast().definition().time(), wanted.time()),
          Advice.of("set this machine's clock; if the other was wrong: ")
              .run("fireweed recover cancel REPO --id " + plans.getLast().id()));
    }
    // Machines compete to create this slot file. Its name has the date, so that the slot of a
    // deleted plan blocks that plan's number for at most a day.
    Label label =
        write(
            slotPrefix(wanted) + LocalDate.ofInstant(wanted.time(), ZoneOffset.UTC) + ".txt",
            wanted
                .label()
                .with(FireweedRelease.FIELD, FireweedRelease.name())
                .withAll("by", by.stream().toList()));
    Plan plan = new Plan(this, PlanDefinition.of(label));
    Label _ = plan.write(Step.OPEN, "", label);
    refresh();
    return plan;
  }

  /// {@return the prefix of the files with which machines compete to open a plan with this
  /// definition's number}
  String slotPrefix(PlanDefinition definition) {
    return FOLDER + "slot-" + cluster + "-" + definition.number() + "-";
  }

  /// {@return the definition that is stored in an `open` or `point` file}
  Optional<PlanDefinition> findDefinition(String path) throws IOException {
    return find(path).map(label -> parsed.computeIfAbsent(path, _ -> PlanDefinition.of(label)));
  }

  Optional<PlanDefinition> findAmended(String id) {
    return Optional.ofNullable(amended.get(id));
  }

  boolean hasRead(String path) {
    return labels.containsKey(path);
  }

  void forget(String path) {
    labels.remove(path);
  }

  List<Label> findAll(String prefix) throws IOException {
    List<Label> found = new ArrayList<>();
    for (String path : List.copyOf(below(prefix))) {
      if (path.endsWith(".txt")) {
        find(path).ifPresent(found::add);
      }
    }
    return found;
  }

  boolean hasAny(String prefix) {
    return !below(prefix).isEmpty();
  }

  private Set<String> below(String prefix) {
    return listed.subSet(prefix, prefix + Character.MAX_VALUE);
  }

  void replace(String path, Label content) throws IOException {
    Label label = content.with("step", path.substring(FOLDER.length()));
    repository.store().put(path, label.encode(repository.keys()));
    remember(path, label);
  }

  boolean has(String path) {
    return listed.contains(path);
  }

  long count(String prefix) {
    return below(prefix).stream().filter(path -> path.endsWith(".txt")).count();
  }

  Optional<Label> find(String path) throws IOException {
    if (has(path) && !labels.containsKey(path)) {
      read(path).ifPresent(label -> labels.put(path, label));
    }
    return Optional.ofNullable(labels.get(path)).filter(_ -> has(path));
  }

  private Optional<Label> read(String path) throws IOException {
    try {
      Optional<Label> label = repository.findLabel(path, Plan.KIND);
      if (label.filter(read -> !path.equals(FOLDER + read.text("step"))).isPresent()) {
        throw new CorruptException(
            repository.where(path) + " holds another step of a plan than its name says");
      }
      return label;
    } catch (CorruptException damaged) {
      throw new CorruptException(
          Code.BACKUP_DAMAGED,
          FailureText.of(damaged),
          "put that file back from a copy of the repository. If there is no copy, disable etcd on every machine that still has a data directory from before that recovery, because only the plan keeps such a member down. Then move the plan's files out of "
              + FOLDER);
    }
  }

  Label write(String path, Label content) throws IOException {
    Optional<Label> known = find(path);
    if (known.isPresent()) {
      return known.get();
    }
    Label label = content.with("step", path.substring(FOLDER.length()));
    // Some stores accept a conditional write but ignore the condition, so the file is looked up
    // first.
    boolean isOurs =
        !repository.store().exists(path)
            && repository.store().putIfAbsent(path, label.encode(repository.keys()));
    Label stored =
        isOurs
            ? label
            : read(path)
                .orElseThrow(() ->
                    new UnavailableException(
                        Code.STORAGE_UNREACHABLE,
                        repository.where(path)
                            + " was written by another machine, but cannot be read yet",
                        "run the same command again"));
    remember(path, stored);
    return stored;
  }

  private void remember(String path, Label label) {
    labels.put(path, label);
    parsed.remove(path);
    written.add(path);
    listed.add(path);
  }

  void delete(String path) throws IOException {
    written.remove(path);
    if (listed.remove(path)) {
      repository.store().delete(path);
    }
  }

  /// {@return whether a cluster may run again, because the plan that was to replace it has been
  /// abandoned}
  public static boolean isGivenBack(List<Plan> plans, long cluster) {
    return plans.stream()
        .anyMatch(plan ->
            plan.has(Step.ABANDONED, "") && plan.definition().oldClusters().contains(cluster));
  }
}
