package io.fireweed.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ChainIndex;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.retention.Expiry;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.retention.Retirement;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `keep.within`, judged by the true time at which each backup was made.
@Tag("backup")
@Tag("release")
class WindowPropertyTest extends ModelScene {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration HALF_A_DAY = Duration.ofHours(12);

  private final Map<ObjectName, Instant> made = new HashMap<>();
  private final List<ModelMachine> machines = new ArrayList<>();
  private Keep keep = within(Duration.ofDays(3));

  private static Keep within(Duration span) {
    return new Keep(span, 0, 0, 0, 0, 0, 0);
  }

  @Test
  void theWindowHoldsThroughNewHistoriesRetiredMachinesAndWrongClocks() {
    SeededRandom.check(TestTier.rounds(1, 8), this::play);
  }

  private void play(RandomGenerator random) throws IOException {
    site.close();
    made.clear();
    machines.clear();
    begin(random.nextBoolean() ? ModelSite.Secrecy.PLAIN : ModelSite.Secrecy.ENCRYPTED);
    machines.addAll(List.of(a, site.machine("b", prod).save()));
    keep = new Keep(Duration.ofHours(random.nextInt(24, 240)), random.nextInt(2), 0, 0, 0, 0, 0);
    Duration error = Duration.ofHours(random.nextInt(3) == 0 ? 0 : random.nextInt(-96, 96));
    Duration largestError = error.abs();
    for (int step = 0; step < 24; step++) {
      happen(random, error);
      if (!error.isZero() && step % 8 == 5) {
        Duration jump = Duration.ofHours(random.nextInt(26, 96));
        ModelMachine machine = machines.get(random.nextInt(machines.size()));
        machine.clockError = machine.clockError.plus(jump);
        largestError = largestError.plus(jump);
      }
      backUp(Duration.ofMinutes(random.nextInt(1, 24 * 60)));
    }

    machines.forEach(machine -> machine.clockError = Duration.ZERO);
    Instant calm = site.now;
    backUpFor(keep.within().plus(largestError).plusDays(4), DAY);
    expireAll();
    site.pass(DAY.plus(largestError));
    expireAll();
    // A folder that a wrong clock has ended may pass for another cluster's, and then more stays.
    if (error.isZero()
        || new ClusterGenerations(Catalog.read(site.writing, "")).current().size() == 1) {
      for (Folder folder : site.catalog().folders()) {
        // The newest chain stays, and the bases that show how the folders belong together.
        assertThat(bases(folder).stream().filter(base -> made.get(base).isBefore(calm)))
            .as(folder.path())
            .hasSizeLessThan(site.catalog().folders().size() + 1);
      }
    }
  }

  private void happen(RandomGenerator random, Duration error) throws IOException {
    int index = random.nextInt(machines.size());
    switch (random.nextInt(12)) {
      case 0 -> machines.set(index, site.machine("new" + site.fresh(), prod));
      case 1 -> {
        if (site.latest() instanceof ModelSite.Answer.Point) {
          recover();
        }
      }
      case 2, 3 ->
          machines.get(index).clockError =
              machines.get(index).clockError.isZero() ? error : Duration.ZERO;
      case 4 -> {
        for (int change = 0; change < 4; change++) {
          prod.accounts = "roles" + site.fresh();
          backUp(Duration.ofMinutes(2));
        }
      }
      case 5 -> site.pass(Duration.ofDays(random.nextInt(1, 12)));
      default -> {}
    }
  }

  @Test
  void whatIsOlderThanTheWindowGoes() throws IOException {
    machines.add(a);
    backUpFor(Duration.ofDays(8), HALF_A_DAY);

    // Three days, the longest step, the chain in which they begin, and the day of grace.
    assertThat(bases(folderAt(a.path()))).hasSizeBetween(8, 11);
  }

  @ParameterizedTest
  @ValueSource(ints = {-400, -2, 2, 400})
  void aClockThatJumpsCostsNothingOfTheWindow(int days) throws IOException {
    machines.add(a);
    backUpFor(Duration.ofDays(4), HALF_A_DAY);
    a.clockError = Duration.ofDays(days);
    backUpFor(Duration.ofDays(2), HALF_A_DAY);
    a.clockError = Duration.ZERO;
    backUpFor(Duration.ofDays(2), HALF_A_DAY);

    assertThat(bases(folderAt(a.path()))).hasSizeGreaterThan(6);
  }

  @Test
  void severalJumpsAheadCostNothingOfTheWindow() throws IOException {
    keep = within(Duration.ofDays(7));
    machines.add(a);
    backUpFor(Duration.ofDays(8), HALF_A_DAY);
    for (int hours : List.of(96, 26, 11, 96, 400, 48)) {
      a.clockError = a.clockError.plusHours(hours);
      backUpFor(DAY, HALF_A_DAY);
    }

    assertThat(bases(folderAt(a.path()))).hasSizeGreaterThan(14);
  }

  @Test
  void weeklyBackupsLeaveTheWindowToo() throws IOException {
    machines.add(a);
    backUpFor(Duration.ofDays(84), Duration.ofDays(7));

    assertThat(bases(folderAt(a.path()))).hasSizeLessThan(9);
  }

  @Test
  void theHistoryBeforeARecoveryLeavesTheWindowDayByDay() throws IOException {
    machines.add(a);
    backUpFor(Duration.ofDays(4), HALF_A_DAY);
    String before = a.path();
    recover();

    backUpFor(Duration.ofDays(3), HALF_A_DAY);
    assertThat(bases(folderAt(before))).hasSizeBetween(3, 7);
    backUpFor(Duration.ofDays(3), HALF_A_DAY);
    assertThat(bases(folderAt(before))).hasSize(1);
  }

  @Test
  void aRetiredMachineKeepsItsPartOfALongWindow() throws IOException {
    keep = within(Duration.ofDays(12));
    machines.add(a);
    backUpFor(Duration.ofDays(6), DAY);
    machines.set(0, site.machine("b", prod));

    backUpFor(Duration.ofDays(10), DAY);
    assertThat(bases(folderAt(a.path()))).hasSizeGreaterThan(2);
    backUpFor(Duration.ofDays(6), DAY);
    assertThat(bases(folderAt(a.path()))).hasSize(1);
  }

  @Test
  void aWipedClusterDoesNotAgeTheBackupsOfTheRealOne() throws IOException {
    machines.add(a);
    backUpFor(Duration.ofDays(3), HALF_A_DAY);
    String real = a.path();
    List<ObjectName> bases = bases(folderAt(real));
    prod = site.write(new ModelCluster(site.fresh()), 100);
    a.cluster = prod;

    backUpFor(Duration.ofDays(7), DAY);

    assertThat(bases(folderAt(real))).isEqualTo(bases);
  }

  private void recover() throws IOException {
    prod = site.restored(point(site.restore(new Moment.Latest(), Optional.empty())), 1_000);
    machines.forEach(machine -> machine.cluster = prod);
  }

  private void backUpFor(Duration time, Duration step) throws IOException {
    for (long i = 0; i < time.dividedBy(step); i++) {
      backUp(step);
    }
  }

  /// Each machine saves a segment and a base, and then expires as its agent does.
  private void backUp(Duration after) throws IOException {
    site.pass(after);
    site.write(prod, 2);
    for (ModelMachine machine : machines) {
      machine.save(ModelMachine.Run.WITH_BASE);
      site.saved.values().stream()
          .flatMap(List::stream)
          .forEach(name -> made.putIfAbsent(name, site.now));
      expireAsAgent(machine);
    }
    prod.compact();
    requireWindow();
  }

  private void expireAsAgent(ModelMachine machine) throws IOException {
    Catalog catalog = Catalog.read(site.writing, "prod/");
    Expiry expiry = new Expiry(catalog, site.now.plus(machine.clockError));
    for (Folder folder : catalog.folders()) {
      if (folder.machine().equals(machine.name)) {
        expiry.apply(expiry.plan(folder, keep));
      }
      if (folder.path().equals(machine.path())) {
        Retirement retirement = new Retirement(catalog, folder);
        for (Folder retired : retirement.folders()) {
          expiry.apply(expiry.planRetired(retired, retirement, keep));
        }
      }
    }
  }

  private void expireAll() throws IOException {
    Catalog catalog = Catalog.read(site.writing, "");
    Expiry expiry = new Expiry(catalog, site.now);
    for (Folder folder : catalog.folders()) {
      expiry.apply(expiry.plan(folder, keep));
    }
  }

  /// Not even `expire --now` may take a backup of the window, or the chain that leads to it.
  private void requireWindow() throws IOException {
    Instant start = site.now.minus(keep.within());
    Catalog catalog = Catalog.read(site.writing, "");
    Expiry expiry = new Expiry(catalog, site.now);
    for (Folder folder : catalog.folders()) {
      List<ObjectName> going = expiry.plan(folder, keep).atOnce().deleted();
      assertThat(new ChainIndex(folder.without(going::contains)).objects())
          .as("%s at %s with %s", folder.path(), site.now, keep)
          .containsAll(
              site.saved.get(folder.path()).stream()
                  .filter(name -> made.get(name).isAfter(start))
                  .toList());
    }
  }

  private Folder folderAt(String path) throws IOException {
    return site.catalog().folders().stream()
        .filter(folder -> folder.path().equals(path))
        .findFirst()
        .orElseThrow();
  }

  private static List<ObjectName> bases(Folder folder) {
    return folder.all(ObjectKind.BASE);
  }
}
