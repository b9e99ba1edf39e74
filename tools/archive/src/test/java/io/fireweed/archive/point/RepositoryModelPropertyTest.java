package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.catalog.Span;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.ModelMachine.Run;
import io.fireweed.archive.point.ModelSite.Answer;
import io.fireweed.archive.point.ModelSite.Secrecy;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Timers and agents, clones, wipes, restores, returns, wrong clocks, changed users, expiry, rules
/// of the bucket, lost files and late ticks, against five promises:
///
/// 1. No point is the state of another generation, or of a later time than the names allow; and
///    none that is called whole has users who were gone by then.
/// 2. Neither expiry nor a loss turns a refusal into another generation's answer, or clears its
///    alarm, while the head or the last object of the refused generation remains.
/// 3. If `points --max-age` is content, `restore @latest` lacks nothing; and it is content with
///    sound, fresh backups.
/// 4. A list without the old chains gives the same answers as a full one.
/// 5. A recovery to the newest point reaches `@latest`. The newest point of any history of that
///    cluster reaches it too, or has a loss.
///
/// The model saves in place of `fireweed backup`, and its bases have no db. That expiry keeps a
/// refusal is not checked after a wrong clock, or if lost files caused the refusal. Without the
/// identity, the third promise is not checked if `@latest` is refused, because only the encrypted
/// rows may show that.
@Tag("backup")
class RepositoryModelPropertyTest {
  private static final int MAX_STEPS = 24;
  private static final int MAX_MACHINES = 4;

  /// What may go wrong in one seed. A seed with none must never raise an alarm.
  private enum Trouble {
    CLONES,
    WIPES,
    CLOCKS,
    LOSSES,
    FAILURES,
    RETURNS,
    TICKS
  }

  /// Only a story with frequent bases has old chains to skip.
  private enum Bases {
    RARE,
    FREQUENT
  }

  /// Whether the agents of a new or restored cluster see each other's first backups.
  private enum Starts {
    IN_TURN,
    TOGETHER
  }

  @TempDir Path folder;

  @Test
  void noPointIsOfAnotherLineAndMonitoringKnowsIt() {
    SeededRandom.check(TestTier.rounds(7, 1_500), random -> play(random, folder));
  }

  @Test
  void agentsThatStartTogetherKeepThesePromises() {
    SeededRandom.check(
        TestTier.rounds(3, 500), random -> play(random, folder, Bases.RARE, Starts.TOGETHER));
  }

  @Test
  void expiryKeepsTheTicksInAHoleThatShowAClone() throws IOException {
    play(new Random(87328320081046L), folder);
  }

  @Test
  void expiryKeepsTheObjectForWhichALaterHistoryVouches() throws IOException {
    play(new Random(53473722776526L), folder);
  }

  @Test
  void anArchivedSegmentDatesNoRevisionOfAClone() throws IOException {
    play(new Random(173742436948118L), folder);
  }

  @Test
  void expiryKeepsTicksThatOnlyTouchThoseOfAClone() throws IOException {
    play(new Random(249240892821492L), folder);
  }

  @Test
  void aLineOfWhichOnlyEmptyFilesAreLeftIsGone() throws IOException {
    play(new Random(110444918846487L), folder);
  }

  @Test
  void aWrongClockDoesNotHideThatAnotherHistoryGoesFurther() throws IOException {
    play(new Random(124569746074213L), folder);
    play(new Random(20261224), folder);
    play(new Random(280823179066472L), folder, Bases.FREQUENT);
  }

  @Test
  void aHistoryThatOnlyLendsItsTicksGivesNoEarlierPoint() throws IOException {
    play(new Random(17264893078596L), folder, Bases.RARE, Starts.TOGETHER);
  }

  @Test
  void aShortListGivesTheAnswersOfAFullOne() {
    SeededRandom.check(TestTier.rounds(3, 400), random -> play(random, folder, Bases.FREQUENT));
  }

  @Test
  void aShortListHasTheSegmentBeforeAHoleWithTicks() throws IOException {
    play(new Random(333), folder, Bases.FREQUENT);
  }

  @Test
  void aShortListHasTheChainInWhichAClockWasSetBack() throws IOException {
    play(new Random(198263748367968L), folder, Bases.FREQUENT);
  }

  @Test
  @Tag("release")
  void aShortListHasTheSegmentThatShowsHowFarClocksDiffer() throws IOException {
    play(new Random(241368747129846L), folder, Bases.FREQUENT);
    play(new Random(171890488720275L), folder, Bases.FREQUENT);
  }

  @Test
  @Tag("release")
  void aTimeIsRefusedIfClocksDifferedWhenAnOldChainLastComparedThem() throws IOException {
    play(new Random(134120762704004L), folder, Bases.FREQUENT);
  }

  @Test
  @Tag("release")
  void aNamedHistoryWithoutItsRecordTellsOfALaterOne() throws IOException {
    play(new Random(74057534284172L), folder);
  }

  @Test
  @Tag("release")
  void bothListsIgnoreASegmentThatIsDatedBeforeItsBase() throws IOException {
    play(new Random(247597751769647L), folder, Bases.FREQUENT);
  }

  static void play(Random random, Path below) throws IOException {
    play(random, below, Bases.RARE);
  }

  private static void play(Random random, Path below, Bases bases) throws IOException {
    play(random, below, bases, Starts.IN_TURN);
  }

  private static void play(Random random, Path below, Bases bases, Starts starts)
      throws IOException {
    Path scratch = Files.createTempDirectory(below, "seed");
    Story story = new Story(random, scratch, bases, starts);
    try (ModelSite _ = story.site) {
      story.tell();
    } catch (Error | Exception failure) {
      throw new AssertionError(failure + "\n" + story, failure);
    } finally {
      new LocalDisk().deleteTree(scratch);
    }
  }

  private static final class Story {
    private final Random random;
    private final ModelSite site;
    private final Set<Trouble> troubles = EnumSet.noneOf(Trouble.class);
    private final boolean renews;
    private final boolean hasAgents;
    private final Bases bases;
    private final Starts starts;

    /// Ticks that are on their way to the store.
    private final SequencedMap<String, Bytes> delayed = new LinkedHashMap<>();

    private final List<ModelMachine> machines = new ArrayList<>();
    private final List<Moment.AtTime> times = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final List<ModelCluster> replaced = new ArrayList<>();

    /// The histories that a plan would have named at some moment so far.
    private final Set<String> planned = new HashSet<>();

    private int judgedChangeCount;
    private boolean hadWrongClock;

    Story(Random random, Path scratch, Bases bases, Starts starts) throws IOException {
      this.bases = bases;
      this.starts = starts;
      this.random = new Random(random.nextLong());
      this.site = new ModelSite(scratch, oneIn(20) ? Secrecy.ENCRYPTED : Secrecy.PLAIN);
      if (!oneIn(5)) {
        Stream.of(Trouble.values()).filter(_ -> oneIn(2)).forEach(troubles::add);
      }
      this.renews = oneIn(troubles.isEmpty() ? 2 : 4);
      this.hasAgents = !oneIn(3) || starts == Starts.TOGETHER;
    }

    void tell() throws IOException {
      ModelCluster first = site.write(new ModelCluster(1), random.nextInt(3));
      if (starts == Starts.TOGETHER) {
        for (int left = 2 + random.nextInt(2); left > 0; left--) {
          machines.add(site.machine("m" + site.fresh(), first));
          machines.getLast().isAgent = true;
        }
        startTogether();
      } else {
        join(first);
      }
      // Most faults of a clone show only while little else has happened.
      if (troubles.contains(Trouble.CLONES)) {
        trouble(Trouble.CLONES, machines.getFirst());
        judgeLatest();
      }
      for (int left = random.nextInt(MAX_STEPS / 3, MAX_STEPS + 1); left > 0; left--) {
        site.pass(Duration.ofSeconds(pick(List.of(1, 1, 1, 20, 20, 90, 4_000, 90_000))));
        if (hasAgents && oneIn(3)) {
          actAsAgent(pick(machines));
        } else {
          act(pick(machines));
        }
        times.add(site.mark());
        if (judgedChangeCount != site.store.changeCount) {
          judgedChangeCount = site.store.changeCount;
          judgeLatest();
          if (bases == Bases.FREQUENT) {
            new BothListings(site).requireAlike(times.getLast(), pick(times), someRevision());
          }
        }
        judgeSomePoint();
      }
    }

    /// All machines list the repository before any has stored its first base. Clients write
    /// meanwhile, and one agent then stores ticks.
    private void startTogether() throws IOException {
      Catalog before = site.catalog();
      for (ModelMachine machine : machines) {
        site.write(machine.cluster, random.nextInt(4));
        save(machine.havingListed(before), Run.USUAL);
        judgeLatest();
      }
      ModelMachine ticking = pick(machines);
      site.write(ticking.cluster, 1 + random.nextInt(4));
      tick(ticking);
      judgeLatest();
    }

    private void act(ModelMachine machine) throws IOException {
      ModelCluster cluster = machine.cluster;
      switch (random.nextInt(20)) {
        case 0, 1 -> site.write(cluster, 1 + random.nextInt(4));
        case 2 -> cluster.compact();
        case 3 -> join(cluster);
        case 4 -> leave(machine);
        case 5, 6 -> {
          cluster.compact();
          site.write(cluster, random.nextInt(3));
          save(machine, Run.WITH_BASE);
        }
        case 7, 8 -> expire();
        case 9 -> restore();
        case 10 -> changeUsers(machine);
        case 11, 12, 13, 14 -> {
          if (!troubles.isEmpty()) {
            trouble(pick(List.copyOf(troubles)), machine);
          } else if (renews && !oneIn(3)) {
            outliveRule();
          } else {
            archiveForAWhile(machine);
          }
        }
        default -> {
          site.write(cluster, random.nextInt(4));
          save(machine, Run.USUAL);
        }
      }
    }

    /// Whichever machine ticks has taken over; two at once are one right after the other.
    private void actAsAgent(ModelMachine machine) throws IOException {
      if (!machine.isWatching()) {
        save(machine, Run.USUAL);
      }
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        site.write(machine.cluster, 1 + random.nextInt(2));
        ModelMachine other = pick(machines);
        if (oneIn(4) && other.cluster == machine.cluster) {
          // So that a segment ends inside the next tick.
          save(other, Run.USUAL);
          site.write(machine.cluster, 1);
        }
        tick(machine);
      }
      if (oneIn(3)) {
        log.add(machine.name + " is killed");
        machine.kill();
      }
    }

    private void tick(ModelMachine machine) throws IOException {
      List<String> paths = machine.tick();
      log.add(site.now + ": " + paths);
      if (troubles.isEmpty() && !paths.isEmpty()) {
        requireSound(machine);
      }
      if (troubles.contains(Trouble.TICKS) && oneIn(4)) {
        for (String path : paths) {
          log.add("that is late");
          delayed.put(path, site.store.content(path));
          site.store.delete(path);
        }
      }
      site.pass(Duration.ofSeconds(1));
    }

    private void requireSound(ModelMachine machine) throws IOException {
      assertThat(site.monitor().problems()).as("the monitor, over sound backups").isEmpty();
      assertThat(contradicting(machine)).as("a run, over sound backups").isEmpty();
      assertThat(site.latest())
          .isInstanceOfSatisfying(
              Answer.Point.class,
              point ->
                  assertThat(state(point)).isEqualTo(machine.cluster.at(machine.cluster.revision)));
    }

    private void spoilTicks(ModelMachine machine) throws IOException {
      List<String> all = site.store.names("/tick-");
      if (!delayed.isEmpty() && oneIn(2)) {
        Map.Entry<String, Bytes> late =
            oneIn(2) ? delayed.pollFirstEntry() : delayed.pollLastEntry();
        log.add("now arrives " + late.getKey());
        site.store.put(late.getKey(), late.getValue());
      } else if (machine.isWatching() && troubles.contains(Trouble.CLONES) && oneIn(2)) {
        log.add(
            "a twin stores "
                + machine.tickAsTwin(site.write(machine.cluster.cloned(), 1 + random.nextInt(3))));
      } else if (!all.isEmpty()) {
        lose(List.of(pick(all)));
      }
    }

    private void trouble(Trouble trouble, ModelMachine machine) throws IOException {
      ModelCluster cluster = machine.cluster;
      log.add(trouble + " at " + machine.name);
      switch (trouble) {
        case CLONES -> cloneOf(machine);
        case WIPES -> {
          ModelCluster empty =
              site.write(new ModelCluster(oneIn(3) ? site.fresh() : 1), random.nextInt(12));
          machines.stream()
              .filter(one -> one.cluster == cluster)
              .forEach(one -> one.cluster = empty);
        }
        case CLOCKS -> {
          machine.clockError = Duration.ofSeconds(pick(List.of(-10_800, -200, 0, 200, 10_800)));
          hadWrongClock |= !machine.clockError.isZero();
          site.write(cluster, 1);
          save(machine, Run.USUAL);
          requireSkewTold(machine);
        }
        case RETURNS -> bringBack(machine);
        case LOSSES -> lose(someNames());
        case TICKS -> spoilTicks(machine);
        case FAILURES -> {
          if (oneIn(3)) {
            cluster.splits = cluster.splits.isEmpty() ? List.of("two leaders") : List.of();
            save(machine, Run.USUAL);
          } else {
            cluster.accounts = !oneIn(3) ? "users " + site.fresh() : cluster.accounts;
            machine.hasNewRecipient |= oneIn(3);
            site.write(cluster, random.nextInt(3)).index++;
            Moment next = new Moment.AtRevision(cluster.revision);
            save(machine, oneIn(2) ? Run.FAILING : Run.WITHOUT_ROOM);
            judge(next, machine, Optional.empty());
          }
        }
      }
    }

    /// A machine has saved a revision, by its clock, well before another found the cluster below
    /// it.
    private void requireSkewTold(ModelMachine machine) throws IOException {
      Head own = machine.head.orElseThrow();
      Overview overview = site.monitor();
      for (ClusterGeneration generation : overview.generations()) {
        List<Head> heads =
            generation.folders().stream().flatMap(one -> one.head().stream()).toList();
        if (heads.stream().anyMatch(head -> head.history().equals(own.history()))
            && heads.stream()
                .anyMatch(head ->
                    head.revision() < own.revision()
                        && head.reached().isAfter(own.reached().plusSeconds(60)))) {
          assertThat(overview.skews()).as("what points tells of clocks").isNotEmpty();
        }
      }
    }

    /// The store archives what a run has just relied on, and somebody fetches it back.
    private void archiveForAWhile(ModelMachine machine) throws IOException {
      site.write(machine.cluster, 1);
      save(machine, Run.USUAL);
      String path = pick(site.store.names(machine.path() + "(base|segment)-"));
      log.add("for a while, archived " + path);
      site.store.archive(path);
      judgeLatest();
      requireListedOnline();
      site.store.put(path, site.store.content(path));
      requireSound(machine);
    }

    /// Days later all machines have a new chain, and a rule of the bucket takes what is old.
    private void outliveRule() throws IOException {
      site.pass(Duration.ofDays(3));
      for (ModelMachine machine : machines) {
        site.write(machine.cluster, 1);
      }
      for (ModelMachine machine : machines) {
        machine.save(Run.WITH_BASE).renew();
      }
      List<String> old = site.store.olderThan(Duration.ofDays(2));
      boolean archives = oneIn(2);
      log.add((archives ? "a rule archives " : "a rule deletes ") + old);
      old.forEach(archives ? site.store::archive : site.store::delete);
      requireSound(pick(machines));
      requireListedOnline();
      assertThat(site.store.isOnline(Repository.MARK)).as("the mark, after a rule").isTrue();
    }

    /// The clone mostly outlives the machine, and goes on to further chains.
    private void cloneOf(ModelMachine machine) throws IOException {
      if (machines.size() == MAX_MACHINES) {
        return;
      }
      join(site.write(machine.cluster.cloned(), oneIn(3) ? 2 : 0));
      ModelMachine clone = machines.getLast();
      for (ModelMachine one : oneIn(2) ? List.of(machine, clone) : List.of(clone, machine)) {
        site.write(one.cluster, random.nextInt(one == clone ? 5 : 3));
        site.pass(Duration.ofSeconds(oneIn(3) ? 90 : 0));
        if (one.isWatching() && oneIn(2)) {
          tick(one);
        } else {
          save(one, Run.USUAL);
        }
      }
      if (oneIn(2)) {
        leave(machine);
        site.write(clone.cluster, 2);
        save(clone, Run.WITH_BASE);
        if (troubles.contains(Trouble.LOSSES)) {
          lose(site.store.names(clone.path() + "segment"));
        }
      }
    }

    /// A cluster that a restore has replaced is started again, and backed up.
    private void bringBack(ModelMachine machine) throws IOException {
      if (!replaced.isEmpty()) {
        machine.cluster = site.write(pick(replaced), random.nextInt(2));
        save(machine, Run.USUAL);
        if (!troubles.contains(Trouble.LOSSES)) {
          assertThat(contradicting(machine)).as("what its run finds beside it").isNotEmpty();
        }
      }
    }

    private List<Folder> contradicting(ModelMachine machine) throws IOException {
      return new ClusterGenerations(site.catalog()).contradicting(machine.head.orElseThrow());
    }

    private void join(ModelCluster cluster) throws IOException {
      if (machines.size() < MAX_MACHINES) {
        machines.add(site.machine("m" + site.fresh(), cluster));
        machines.getLast().isAgent = hasAgents && !oneIn(5);
        save(machines.getLast(), Run.USUAL);
      }
    }

    private void leave(ModelMachine machine) {
      if (machines.size() > 1) {
        machines.remove(machine);
      }
    }

    private void changeUsers(ModelMachine machine) throws IOException {
      machine.cluster.accounts = "users " + site.fresh();
      site.write(machine.cluster, random.nextInt(4)).index++;
      save(machine, Run.USUAL);
      judge(
          new Moment.AtRevision(Math.max(1, machine.cluster.revision - 1)),
          machine,
          Optional.empty());
    }

    private void save(ModelMachine machine, Run run) throws IOException {
      if (renews && machine.head.isPresent() && oneIn(3)) {
        log.add("the record of " + machine.path() + " is lost");
        site.store.names(machine.path() + "history-").forEach(site.store::delete);
      }
      Optional<Head> before = machine.head;
      machine.save(bases == Bases.FREQUENT && run == Run.USUAL && oneIn(2) ? Run.WITH_BASE : run);
      boolean isSaved = run == Run.USUAL || run == Run.WITH_BASE;
      log.add(
          "%s: %s of cluster %d at %d, %s"
              .formatted(
                  site.now, run, machine.cluster.id, machine.cluster.revision, machine.path()));
      if (renews) {
        machine.renew();
      }
      if (troubles.isEmpty()) {
        requireSound(machine);
      }
      if (!machine.head.equals(before) && !troubles.contains(Trouble.CLOCKS)) {
        requireStalenessTold(machine);
      }
      if (isSaved
          && !troubles.contains(Trouble.CLOCKS)
          && !troubles.contains(Trouble.LOSSES)
          && site.latest() instanceof Answer.Point point) {
        assertThat(site.saved.get(point.chain().folder().path()))
            .as("%s is given, although %s has stayed behind", told(point), machine.name)
            .noneMatch(name ->
                name.to() > machine.cluster.revision
                    && name.timeOrEpoch().plusSeconds(60).isBefore(site.now)
                    && site.store.isOnline(point.chain().folder().path() + name));
      }
      if (isSaved && !machine.cluster.splits.isEmpty() && !troubles.contains(Trouble.CLOCKS)) {
        assertThat(site.monitor().problems()).as("the monitor, over a split").isNotEmpty();
        assertThat(isWhole(site.restore(new Moment.Latest(), Optional.of(machine.history()))))
            .as("a split is a loss")
            .isFalse();
      }
    }

    /// What a run has seen, and only a base could hold.
    private void requireStalenessTold(ModelMachine machine) throws IOException {
      if (machine.hasNewRecipient) {
        assertThat(site.monitor().problems())
            .as("the monitor, over a new recipient")
            .anyMatch(text -> text.contains("recipients"));
      }
      if (site.latest() instanceof Answer.Point point
          && isWhole(point)
          && site.sourceOf(point.plan()) == machine.cluster) {
        assertThat(accounts(point))
            .as("the users of %s", told(point))
            .isEqualTo(machine.cluster.accounts);
      }
    }

    private String accounts(Answer.Point point) {
      return site.savedAccounts.get(point.chain().base());
    }

    private void restore() throws IOException {
      String history = pick(machines).history();
      if (site.restore(oneIn(2) ? new Moment.Latest() : someRevision(), Optional.of(history))
          instanceof Answer.Point point) {
        log.add("restore of " + point.revision() + " from " + point.chain().folder().path());
        ModelCluster made = site.restored(point, oneIn(2) ? 0 : 1_000);
        replaced.add(machines.getFirst().cluster);
        machines.forEach(machine -> machine.cluster = made);
        site.pass(Duration.ofSeconds(10));
        if (starts == Starts.TOGETHER) {
          startTogether();
        } else {
          save(pick(machines), Run.USUAL);
        }
      }
    }

    private void expire() throws IOException {
      log.add(site.now + ": expire");
      boolean wasRefused = site.latest() instanceof Answer.Refused;
      boolean wasAlarm = isAlarm();
      boolean wasOfLoss = isRefusedFor("what would show it");
      site.expire(1 + random.nextInt(2), oneIn(3) ? change -> change : Expiry.Change::atOnce);
      if (!wasOfLoss && !hadWrongClock) {
        assertThat(site.latest() instanceof Answer.Refused)
            .as("a refusal, after expiry")
            .isEqualTo(wasRefused);
        assertThat(isAlarm()).as("an alarm, after expiry").isEqualTo(wasAlarm);
      }
    }

    private boolean isAlarm() throws IOException {
      return site.monitor().findings().stream()
          .anyMatch(problem -> problem.code() == Code.SEVERAL_HISTORIES);
    }

    private List<String> someNames() {
      List<String> all = site.store.names("");
      return switch (all.isEmpty() ? 0 : random.nextInt(3)) {
        case 0 -> site.store.olderThan(Duration.ofHours(random.nextInt(1, 30)));
        case 1 ->
            site.store.names(
                pick(machines).path() + pick(List.of("segment", "segment", "base", "history")));
        default -> List.of(pick(all));
      };
    }

    private void lose(List<String> names) throws IOException {
      int how = random.nextInt(4);
      for (String name : names) {
        switch (how) {
          case 0 -> site.store.archive(name);
          case 1 -> site.store.put(name, Bytes.EMPTY);
          default -> site.store.delete(name);
        }
      }
      log.add(List.of("archived ", "cut ", "deleted ", "deleted ").get(how) + names);
      requireListedOnline();
      if (oneIn(2)) {
        judgeLatest();
        expire();
      }
    }

    private void requireListedOnline() throws IOException {
      for (Overview.Entry entry : site.monitor().entries()) {
        Folder listed = entry.folder();
        for (Span span : entry.windows().complete()) {
          assertThat(listed.all(ObjectKind.BASE))
              .as("the bases of %s, which is listed as complete", span)
              .anyMatch(
                  base -> span.contains(base.to()) && site.store.isOnline(listed.path() + base));
        }
      }
    }

    private boolean isRefusedFor(String reason) throws IOException {
      return site.latest() instanceof Answer.Refused(String told) && told.contains(reason);
    }

    private void judgeLatest() throws IOException {
      Answer latest = site.latest();
      if (latest instanceof Answer.Point point) {
        site.saved.keySet().forEach(other -> requireNoRival(point, other));
        requireNoRivalTicks(point);
        requireRecoveriesReach(point);
      }
      if (site.points().problems().isEmpty()) {
        assertThat(isWhole(latest))
            .as("points is content, and a restore gives %s", told(latest))
            .isTrue();
      }
      // Without an identity, no list shows that rows differ.
      if (site.writing.keys().hasRecipient()
          && site.monitor().problems().isEmpty()
          && !(latest instanceof Answer.Refused)
          && !told(latest).contains("have other rows")) {
        assertThat(isWhole(latest))
            .as("the monitor is content, and a restore gives %s", told(latest))
            .isTrue();
      }
    }

    private void requireRecoveriesReach(Answer.Point latest) throws IOException {
      planned.add(latest.chain().folder().id());
      List<Folder> folders = latest.generation().folders();
      for (Folder folder : folders.size() > 1 ? folders : List.<Folder>of()) {
        if (planned.contains(folder.id())) {
          assertThat(told(site.recover(folder.id())))
              .as("a plan that was opened for %s", folder.path())
              .isEqualTo(told(latest));
        }
        if (folder.lastRevision() < latest.revision()
            && site.restore(new Moment.Latest(), Optional.of(folder.id()))
                instanceof Answer.Point named
            && isWhole(named)) {
          assertThat(named.revision())
              .as("%s gives %s, and @latest %s", folder.path(), told(named), told(latest))
              .isGreaterThanOrEqualTo(latest.revision());
        }
      }
    }

    /// Fails if a tick at the end of a folder of its generation wrote something else than a whole
    /// point.
    private void requireNoRivalTicks(Answer.Point point) {
      for (Folder other : isWhole(point) ? point.generation().folders() : List.<Folder>of()) {
        for (ObjectName tick : other.online().all(ObjectKind.TICK)) {
          long shared = Math.min(tick.to(), point.revision());
          if (tick.to() > site.saved.get(other.path()).getLast().to()
              && other.sizeBytes(List.of(tick)) > 0
              && shared > Math.max(tick.from(), point.chain().base().to())) {
            assertThat(site.sourceOf(point.plan()).at(shared))
                .as("%s is given, although %s has something else", told(point), tick)
                .isEqualTo(site.tickSources.get(other.path() + tick).at(shared));
          }
        }
      }
    }

    /// Fails if a folder that still stands has saved something else, and that could once be seen.
    private void requireNoRival(Answer.Point point, String other) {
      String own = point.chain().folder().path();
      List<ObjectName> theirs = site.saved.get(other);
      long shared = Math.min(point.chain().revision(), theirs.getLast().to());

      String id = site.records.get(other).id();
      boolean isReplaced =
          site.records.values().stream().anyMatch(record -> record.replaces().containsKey(id));
      assertThat(
              differ(own, other, shared)
                  && !isReplaced
                  && remains(other)
                  && wasSeen(own, other, shared))
          .as("%s is given, although %s saved something else", told(point), other)
          .isFalse();
    }

    /// {@return whether a record, or a revision that both have saved, once told two folders apart}
    private boolean wasSeen(String one, String other, long upTo) {
      return denies(one, other)
          || denies(other, one)
          || LongStream.rangeClosed(Math.max(1, upTo - 200), upTo)
              .anyMatch(revision ->
                  differ(one, other, revision) && held(one, revision) && held(other, revision));
    }

    private boolean remains(String path) {
      String head = path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1) + "head";
      String last = path + site.saved.get(path).getLast();
      return (site.store.isOnline(last) && !site.store.content(last).isEmpty())
          || (site.store.isOnline(head)
              && site.store
                  .content(head)
                  .findUtf8()
                  .orElse("")
                  .contains("history " + site.records.get(path).id()));
    }

    private boolean denies(String one, String other) {
      return site.records.get(one).contradicts().containsKey(site.records.get(other).id());
    }

    private boolean held(String path, long revision) {
      return site.saved.get(path).stream()
          .anyMatch(name ->
              name.to() == revision
                  || (name.kind() == ObjectKind.SEGMENT
                      && name.from() < revision
                      && revision < name.to()));
    }

    private boolean differ(String one, String other, long revision) {
      return !site.sources.get(one).at(revision).equals(site.sources.get(other).at(revision));
    }

    private void judgeSomePoint() throws IOException {
      ModelMachine machine = pick(machines);
      Moment moment =
          pick(List.of(new Moment.Latest(), someRevision(), pick(times), times.getLast()));
      judge(moment, machine, Optional.of(machine.history()).filter(_ -> oneIn(2)));
    }

    /// @param history that of the machine, if it is named
    private void judge(Moment moment, ModelMachine machine, Optional<String> history)
        throws IOException {
      Answer answer = site.restore(moment, history);
      String asked = moment + " of " + history + " gives " + told(answer);
      if (troubles.isEmpty() && answer instanceof Answer.Refused(String told)) {
        assertThat(told).as(asked).doesNotContain("clock");
      }
      if (!(answer instanceof Answer.Point point)) {
        return;
      }
      String own = point.chain().folder().path();
      requireNoRivalTicks(point);
      long revision = point.chain().revision();
      // No tick tells of users, and a base has no older ones than those of its own revision.
      if (isWhole(point) && point.plan().ticks().isEmpty()) {
        assertThat(number(accounts(point)))
            .as("%s, with users that were gone", asked)
            .isGreaterThanOrEqualTo(number(state(point).accounts()));
      }
      long named = site.saved.get(machine.path()).getLast().to();
      boolean isAncestor =
          point.generation().folders().stream().noneMatch(one -> one.path().equals(machine.path()));
      // Where no rows could ever be compared, it takes right clocks to tell what a record has seen.
      boolean canTell =
          !troubles.contains(Trouble.CLOCKS)
              || wasSeen(own, machine.path(), Math.min(revision, named));
      if (history.isPresent() && remains(machine.path()) && !isAncestor && canTell) {
        assertThat(differ(own, machine.path(), Math.min(revision, named))).as(asked).isFalse();
      }
      if (moment instanceof Moment.AtTime(Instant time) && state(point).time().isAfter(time)) {
        assertThat(troubles).as(asked).contains(Trouble.CLOCKS);
        assertThat(isRefuted(point, time)).as("%s, which the names refute", asked).isFalse();
      }
    }

    /// {@return whether a lower revision was read well after all that dates the point to a time}
    private boolean isRefuted(Answer.Point point, Instant time) {
      long revision = point.revision();
      List<Head> heads =
          point.generation().folders().stream().flatMap(one -> one.head().stream()).toList();
      Instant lower =
          Stream.concat(
                  point
                      .generation()
                      .data()
                      .filter(name -> name.kind() == ObjectKind.SEGMENT && name.to() < revision)
                      .map(ObjectName::timeOrEpoch),
                  heads.stream().filter(head -> head.revision() < revision).map(Head::reached))
              .max(Comparator.naturalOrder())
              .orElse(Instant.EPOCH);
      return Stream.of(
              point
                  .generation()
                  .data()
                  .filter(name -> name.to() >= revision)
                  .map(ObjectName::timeOrEpoch),
              heads.stream().filter(head -> head.revision() >= revision).map(Head::written),
              point.generation().folders().stream()
                  .flatMap(one -> site.sightings.getOrDefault(one.path(), List.of()).stream())
                  .filter(seen -> seen.getKey() >= revision)
                  .map(Map.Entry::getValue))
          .flatMap(some -> some)
          .filter(seen -> !seen.isAfter(time))
          .allMatch(seen -> seen.plusSeconds(60).isBefore(lower));
    }

    private ModelCluster.Write state(Answer.Point point) {
      return site.sourceOf(point.plan()).at(point.revision());
    }

    /// {@return a number that rises with each change of users}
    private static long number(String accounts) {
      return Long.parseLong("0" + accounts.replaceAll("\\D", ""));
    }

    private static boolean isWhole(Answer answer) {
      return answer instanceof Answer.Point point && point.losses().isEmpty();
    }

    private static String told(Answer answer) {
      return answer instanceof Answer.Point point
          ? "revision "
              + point.revision()
              + " of "
              + point.chain().folder().path()
              + " "
              + point.losses()
          : answer.toString();
    }

    private Moment someRevision() {
      return new Moment.AtRevision(
          Math.max(1, pick(machines).cluster.revision - random.nextInt(12)));
    }

    private boolean oneIn(int count) {
      return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> some) {
      return some.get(random.nextInt(some.size()));
    }

    @Override
    public String toString() {
      return troubles
          + "\n"
          + String.join("\n", log)
          + "\n"
          + String.join("\n", site.store.names(""));
    }
  }
}
