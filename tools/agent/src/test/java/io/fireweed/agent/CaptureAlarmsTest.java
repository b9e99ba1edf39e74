package io.fireweed.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.agent.monitor.AlarmWatch;
import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.backup.ContinuousCapture.Standing;
import io.fireweed.backup.ContinuousCapture.Store;
import io.fireweed.backup.state.agent.DivergedMember;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// When the alarms of a capture begin and end, from failures to events, on a clock that the test
/// moves.
@Tag("backup")
class CaptureAlarmsTest {
  private static final Duration EVERY = Duration.ofSeconds(30);
  private static final Exception NO_QUORUM =
      new UnavailableException(Code.NO_QUORUM, "no member answers", "start one");
  private static final Finding DIFFERS = new Finding(Code.MEMBERS_DIFFER, "m2 differs", "compare");

  private Duration uptime = Duration.ZERO;
  private Duration storedAt = Duration.ZERO;
  private Instant started = Instant.parse("2026-01-01T00:00:00Z");
  private Optional<Duration> tick = Optional.of(Duration.ofMillis(500));
  private Store store = Store.THERE;
  private List<DivergedMember> diverged = List.of();

  private final List<String> log = new ArrayList<>();
  private final FailureTracker stepping =
      new FailureTracker(line -> log.add(line.text()), "the backup", () -> uptime.toNanos());
  private final FailureTracker ticking =
      new FailureTracker(line -> log.add(line.text()), "a tick", () -> uptime.toNanos());
  private final FirstStep firstStep = new FirstStep(() -> uptime.toNanos());
  private final CaptureAlarms alarms =
      new CaptureAlarms(stepping, ticking, firstStep, () -> uptime.toNanos());
  private final AlarmWatch watch = new AlarmWatch();

  @BeforeEach
  void startAndRunForAMinute() {
    firstStep.ended();
    assertThat(storingFor(60_000)).isEmpty();
  }

  @Test
  void aFailureIsAnAlarmAfterTwentySecondsAndOnlyOnce() {
    stepping.failed(NO_QUORUM);
    assertThat(storingFor(19_999)).isEmpty();
    stepping.failed(NO_QUORUM);
    assertThat(storingFor(1)).containsExactly("ALARM failing no-quorum");
    stepping.failed(new IOException("another cause"));
    assertThat(storingFor(3_600_000)).isEmpty();
    stepping.succeeded();
    assertThat(storingFor(1)).containsExactly("RESOLVED failing no-quorum");
  }

  @Test
  void aMissingRepositoryIsKnownAtOnceButNotAnnouncedEarly() {
    stepping.failed(NO_QUORUM);
    assertThat(alarms.findMissingRepository()).isEmpty();
    stepping.failed(new NotFoundException(Code.BACKUPS_NOT_FOUND, "it is gone", "mount it"));
    assertThat(alarms.findMissingRepository()).isPresent();
    assertThat(storingFor(19_999)).isEmpty();
    stepping.succeeded();
    assertThat(alarms.findMissingRepository()).isEmpty();
  }

  @Test
  void repeatedElectionsRaiseNoAlarm() {
    for (int election = 0; election < 10; election++) {
      stepping.failed(NO_QUORUM);
      assertThat(storingNothingFor(15_000)).isEmpty();
      stepping.succeeded();
      assertThat(storingFor(1000)).isEmpty();
    }
  }

  @Test
  void workingStepsDoNotHideFailingTicks() {
    ticking.failed(new IOException("denied"));
    stepping.succeeded();
    assertThat(storingFor(20_000)).containsExactly("ALARM failing backup-failing");
  }

  @ParameterizedTest
  @CsvSource({"PT0.5S, 20500", "PT5M, 50000", ", 50000"})
  void theAgeLimitFollowsTheShorterOfTickAndStep(@Nullable Duration interval, long limitMillis) {
    tick = Optional.ofNullable(interval);
    assertThat(storingNothingFor(limitMillis)).isEmpty();
    assertThat(storingNothingFor(1)).containsExactly("ALARM behind backup-behind");
    assertThat(storingFor(60_000)).containsExactly("RESOLVED behind backup-behind");
  }

  @Test
  void anAgentThatBarelyKeepsUpPostsOneAlarmAndOneEnd() {
    assertThat(storingNothingFor(25_000)).containsExactly("ALARM behind backup-behind");
    for (int upload = 0; upload < 10; upload++) {
      assertThat(storingFor(1000)).isEmpty();
      assertThat(coverage().alarms()).isEmpty();
      assertThat(storingNothingFor(25_000)).isEmpty();
    }
    assertThat(storingFor(59_999)).isEmpty();
    assertThat(storingFor(1)).containsExactly("RESOLVED behind backup-behind");
  }

  @Test
  void settingTheClockNeitherRaisesNorEndsAnAlarm() {
    started = started.plus(Duration.ofDays(1));
    assertThat(storingNothingFor(1000)).isEmpty();
    assertThat(storingNothingFor(20_000)).containsExactly("ALARM behind backup-behind");
    started = started.minus(Duration.ofDays(2));
    assertThat(storingNothingFor(1000)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"SPOOLING", "AWAY"})
  void anOutageOfTheStorageIsAnAlarmOnlyIfItLasts(Store outage) {
    store = outage;
    stepping.failed(new IOException("timeout"));
    assertThat(storingNothingFor(19_999)).isEmpty();
    assertThat(storingNothingFor(1)).contains("ALARM spool storage-unreachable");
    store = Store.THERE;
    assertThat(storingFor(1)).containsExactly("RESOLVED spool storage-unreachable");
  }

  @Test
  void onlyAWitnessEndsTheAlarmAboutDifferingMembers() {
    alarms.noteStepWithWitness(List.of(DIFFERS));
    assertThat(storingFor(0)).containsExactly("ALARM members_differ members-differ");
    alarms.noteStep(List.of());
    assertThat(storingFor(30_000)).isEmpty();
    alarms.noteStepWithWitness(List.of());
    assertThat(storingFor(0)).containsExactly("RESOLVED members_differ members-differ");
  }

  @Test
  void theCodeChoosesTheAlarmWhateverTheWords() {
    Finding split = new Finding(Code.CLUSTER_SPLIT, DIFFERS.message(), DIFFERS.hint());
    alarms.noteStep(List.of(split, split.withMessage("m3 too")));
    assertThat(storingFor(0)).containsExactly("ALARM cluster cluster-split");
    alarms.noteStep(List.of());
    assertThat(storingFor(0)).containsExactly("RESOLVED cluster cluster-split");
  }

  @Test
  void oneCauseGivesOneAlarm() {
    Finding spool = new Finding(Code.SPOOL_SET_ASIDE, "kept", "read it");
    diverged = List.of(new DivergedMember(new MemberId(2), "m2", "m1", 7, false, List.of()));
    alarms.noteStepWithWitness(List.of(DIFFERS, spool));
    alarms.noteSpoolsSetAside(List.of(spool));
    assertThat(coverage().alarms())
        .map(AgentAlarm::kind)
        .containsExactly(AgentAlarm.Kind.SPOOL_ASIDE, AgentAlarm.Kind.MEMBERS_DIFFER);
  }

  @Test
  void theLogRepeatsAFailureOnceAMinute() {
    for (int second = 0; second <= 150; second++) {
      stepping.failed(NO_QUORUM);
      uptime = uptime.plusSeconds(1);
    }
    assertThat(log).hasSize(3).allMatch(line -> line.contains(Code.NO_QUORUM.tag()));
  }

  @Test
  void alternatingFailuresDoNotFloodTheLog() {
    for (int round = 0; round < 10; round++) {
      stepping.failed(NO_QUORUM);
      stepping.failed(new IOException("no such file"));
    }
    assertThat(log).hasSize(2);
  }

  private List<String> storingFor(long millis) {
    storedAt = uptime.plusMillis(millis);
    return storingNothingFor(millis);
  }

  /// {@return the events after that time}
  private List<String> storingNothingFor(long millis) {
    uptime = uptime.plusMillis(millis);
    return watch.changes(coverage(), started.plus(uptime)).stream()
        .map(event -> event.change() + " " + event.kind() + " " + event.code().orElseThrow().word())
        .toList();
  }

  private Coverage coverage() {
    Standing standing =
        new Standing(
            7,
            Optional.of(storedAt.toNanos()),
            7,
            true,
            true,
            store,
            0,
            Optional.empty(),
            diverged);
    return alarms
        .facts(Optional.of(standing), EVERY, tick)
        .over(RepositoryFacts.nothing("prod", "file:repo"), started.plus(uptime));
  }
}
