package io.fireweed.it.node.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/// An operator who makes no mistake gets no false alarm, and needs no flag beyond the runbook's.
///
/// One cluster goes through every [Event], in the order of a seed. `-Dordinary.members=GO_NEXT`
/// names its members, and `-Dordinary.events=POWER_CUT,REHEARSAL` only those events.
@Tag("operation")
@Tag("release")
@Isolated
class OrdinaryOperationIT {
  /// Above the size up to which every backup run compares all keys.
  private static final int LARGE_DB_MEBIBYTES = 34;

  private static final Map<Kind, Kind> UPGRADED_FROM =
      Map.of(
          Kind.GO_3_5,
          Kind.GO_3_4,
          Kind.GO_3_6,
          Kind.GO_3_5,
          Kind.GO_3_7,
          Kind.GO_3_6,
          Kind.GO_NEXT,
          Kind.GO_3_7,
          Kind.OURS,
          Kind.GO_3_5);

  @TempDir Path folder;

  private interface Procedure {
    void by(Operator operator) throws IOException;
  }

  private enum Event {
    /// Always the first, so that the others happen to the release under test.
    UPGRADE(Operator::restartOneByOne),
    ROLLING_RESTART(Operator::restartOneByOne),
    DEFRAG(Operator::defragment),
    NOSPACE(Operator::exceedQuota),
    NEW_CERTIFICATES(Operator::renewCertificates),
    AUTH_ENABLE(Operator::enableAuthentication),
    FIVE_MEMBERS(Operator::growAndShrink),
    MEMBER_REPLACED(Operator::replaceMember),
    MACHINE_REPLACED(Operator::replaceMachine),
    MACHINE_AWAY(Operator::missMachine),
    AGENTS_AWAY(Operator::missAgents),
    STORE_AWAY(Operator::missStore),
    POWER_CUT(Operator::cutPower),
    REHEARSAL(Operator::rehearse),
    ONE_DISK_LOST(Operator::loseOneDisk),
    TWO_DISKS_LOST(Operator::loseTwoDisks),
    TWO_DISKS_LOST_WITHOUT_AGENTS(Operator::loseTwoDisksWithoutAgents),
    ALL_DISKS_LOST(Operator::loseAllDisks),
    TWO_MACHINES_GONE(Operator::loseTwoMachines),
    BACK_IN_TIME(Operator::goBackInTime),
    EXTRACT_RESTORED_BY_ETCD(Operator::restoreExtractByEtcd),
    SNAPSHOT_RESTORED_BY_ETCD(Operator::restoreOwnSnapshotByEtcd);

    private final Procedure procedure;

    Event(Procedure procedure) {
      this.procedure = procedure;
    }
  }

  /// A backup and a recovery with each older release.
  @ParameterizedTest
  @EnumSource(names = {"GO_3_4", "GO_3_5", "GO_3_6"})
  void allDisksAreLost(Kind kind) {
    SeededRandom.check(1, random -> play(kind, 1, List.of(Event.ALL_DISKS_LOST), random));
  }

  static List<Kind> releases() {
    String named = System.getProperty("ordinary.members");
    return named == null
        ? TestTier.cases(List.of(Kind.GO_FROM_3_5), List.of(Kind.OURS))
        : List.of(Kind.valueOf(named));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everythingHappensToOneCluster(Kind kind) {
    SeededRandom.check(
        TestTier.rounds(1, 1), random -> play(kind, LARGE_DB_MEBIBYTES, events(random), random));
  }

  private static List<Event> events(Random random) {
    List<Event> all = new ArrayList<>(List.of(Event.values()));
    Collections.shuffle(all.subList(1, all.size()), random);
    String named = System.getProperty("ordinary.events", "");
    return named.isEmpty() ? all : Stream.of(named.split(",")).map(Event::valueOf).toList();
  }

  private void play(Kind kind, int dbMebibytes, List<Event> events, Random random)
      throws IOException {
    List<String> falseAlarms = new ArrayList<>();
    List<Event> begun = new ArrayList<>();
    try (Production prod =
        new Production(Files.createTempDirectory(folder, "site"), kind, random)) {
      Operator operator = new Operator(prod, random);
      prod.begin(events.contains(Event.UPGRADE) ? upgradedFrom(kind) : kind, dbMebibytes);
      prod.awaitBackups(prod.members);
      for (Event event : events) {
        begun.add(event);
        System.out.println(Instant.now() + " " + kind + ": " + event);
        event.procedure.by(operator);
        prod.requireWell(operator.any()).forEach(alarm -> falseAlarms.add(event + ": " + alarm));
      }
      operator.any().fireweed("verify " + prod.site.repository + prod.kit()).ends(0);
    } catch (AssertionError failure) {
      throw new AssertionError(
          "in the last of " + begun + "; false alarms: " + falseAlarms, failure);
    }
    assertThat(falseAlarms).as("false alarms in " + events).isEmpty();
  }

  /// {@return the release before, if that is installed}
  private static Kind upgradedFrom(Kind kind) {
    Kind older = UPGRADED_FROM.getOrDefault(kind, kind);
    try {
      older.programs();
      return older;
    } catch (TestAbortedException missing) {
      return kind;
    }
  }
}
