package io.fireweed.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.Position;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.object.StoredObject;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The alarms that follow from a repository as time passes. Only names and labels are read, so the
/// bases hold no db.
@Tag("backup")
class RepositoryFactsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration EVERY = Duration.ofSeconds(30);

  @TempDir Path folder;
  private Repository repository;
  private Head head;

  @BeforeEach
  void backUpOnce() throws IOException {
    repository = new Repository(Stores.openDisposable(folder.resolve("repo")), Keys.NONE);
    repository.initialize(START);
    head = withBase("m1", Head.begin("00000000000000aa", 1), 5);
    assertThat(alarmsAfterRunAt(0)).isEmpty();
  }

  @Test
  void backupsAreBehindAfterTwoRunsAndAMinute() throws IOException {
    assertThat(alarmsAt(120)).isEmpty();
    assertThat(alarmsAt(121)).containsExactly("behind backup-behind");
    assertThat(alarmsAfterRunAt(122)).isEmpty();
  }

  @Test
  void aBackupFromTheFutureBlamesTheClock() throws IOException {
    assertThat(alarmsAt(-60)).isEmpty();
    assertThat(alarmsAt(-61)).containsExactly("behind clocks-differ");
  }

  @Test
  void aChangeOfUsersMayWaitTenMinutesForItsBase() throws IOException {
    head = head.seeing(5, 6, "changed").needingBase(List.of("any words"), START);
    assertThat(alarmsAfterRunAt(599)).isEmpty();
    assertThat(alarmsAfterRunAt(600)).containsOnly("repository backup-behind");
  }

  @Test
  void unsavedRevisionsAreAnAlarmOnceTheRunHasFailed() throws IOException {
    head = head.seeing(9, 9, "none");
    assertThat(alarmsAfterRunAt(30)).isEmpty();
    publish("m1", head, 31, "the upload failed");
    assertThat(alarmsAt(31)).containsExactly("repository backup-behind");
  }

  @Test
  void anAlarmInAHeadEndsTenMinutesAfterItsMachineHasStopped() throws IOException {
    head = head.withAlarms(Alarm.Kind.SETTING, List.of("any words"));
    assertThat(alarmsAfterRunAt(0)).containsExactly("repository wrong-setting");
    assertThat(alarmsAt(599)).contains("repository wrong-setting");
    assertThat(alarmsAt(600)).containsExactly("behind backup-behind");
  }

  @Test
  void aWrongSettingLeadsToTheCommandThatExplainsIt() throws IOException {
    publish("m1", head.withAlarms(Alarm.Kind.SETTING, List.of("any words")), 0, "");
    assertThat(RepositoryFacts.read(repository, "prod", START).alarms())
        .extracting(one -> one.hint().text())
        .containsExactly("on that machine, run: fireweed doctor");
  }

  @Test
  void aGapIsAnAlarmForAnHour() throws IOException {
    repository.put(
        "prod/m1/" + head.history() + "/",
        Label.of(ObjectKind.HOLE, 5, 9, 5, START).with("cause", "compacted"));
    head = withBase("m1", head, 9);
    assertThat(alarmsAfterRunAt(3599)).containsExactly("hole backup-gap");
    assertThat(alarmsAfterRunAt(3600)).isEmpty();
  }

  @Test
  void aContradictionDoesNotEndWithTime() throws IOException {
    publish("m2", withBase("m2", Head.begin("00000000000000bb", 2), 3), 0, "");
    assertThat(alarmsAt(0)).containsExactly("contradiction several-histories");
    assertThat(alarmsAfterRunAt(30 * 86_400)).containsExactly("contradiction several-histories");
  }

  @Test
  void aDrillIsOverdueAfterOneAndAHalfIntervalsAndThreeDurations() throws IOException {
    drillAt(0, Optional.empty());
    assertThat(alarmsAfterRunAt(5430)).isEmpty();
    assertThat(alarmsAfterRunAt(5431)).containsExactly("drill_overdue drill-not-passed");
  }

  @Test
  void aFailedDrillIsAnAlarmUntilOnePasses() throws IOException {
    drillAt(0, Optional.of("the member did not start"));
    assertThat(alarmsAfterRunAt(9000)).containsExactly("drill_failed drill-not-passed");
    drillAt(9000, Optional.empty());
    assertThat(alarmsAt(9010)).isEmpty();
  }

  @Test
  void theAlarmsOfADrillNameTheMemberOfItsMachine() throws IOException {
    publish("m1", head.withNotes(Head.MEMBER, List.of("etcd-a")), 0, "");
    drillAt(0, Optional.of("the member did not start"));
    Coverage coverage = RepositoryFacts.read(repository, "prod", START);
    assertThat(coverage.alarms())
        .map(AgentAlarm::text)
        .containsExactly("the last drill, on etcd-a (m1), failed: the member did not start");
    assertThat(coverage.drill().orElseThrow().machine()).isEqualTo("m1");
  }

  @Test
  void theAlarmOfAMachineNamesItsMember() throws IOException {
    String id = "6298206b55f14c0f9d3a7e2b1c4d5e6f";
    Head other = withBase(id, Head.begin("00000000000000bb", 1), 5);
    publish(id, other.withNotes(Head.MEMBER, List.of("etcd-b")), 0, "");
    assertThat(Catalog.read(repository, "").folders())
        .map(Folder::told)
        .containsExactlyInAnyOrder("machine m1", "machine etcd-b (6298206b)");
  }

  /// Records an hourly drill that took ten seconds.
  private void drillAt(long second, Optional<String> failure) throws IOException {
    Duration took = Duration.ofSeconds(10);
    new Drills(repository, "prod")
        .add(
            new DrillRecord(
                "m1",
                START.plusSeconds(second),
                Duration.ofHours(1),
                5,
                EVERY,
                took,
                took,
                failure));
  }

  private Head withBase(String machine, Head before, long revision) throws IOException {
    Bytes digest = Keys.NONE.digest("base", Bytes.ofLong(revision));
    Label label =
        new Position(revision, digest, digest, digest)
            .into(Label.of(ObjectKind.BASE, revision, revision, revision, START))
            .with("history", before.history())
            .with("member", 1)
            .with("accounts", "none")
            .with("content", digest)
            .with("bytes", 0);
    StoredObject base =
        repository.put(
            "prod/" + machine + "/" + before.history() + "/",
            label,
            InputStream.nullInputStream(),
            folder);
    return before.after(base.name(), label).seeing(revision, revision, "none");
  }

  private void publish(String machine, Head saved, long second, String failure) throws IOException {
    Instant now = START.plusSeconds(second);
    repository
        .store()
        .put(
            "prod/" + machine + "/head",
            saved.reaching(now, now, EVERY).label(now, failure).encode(Keys.NONE));
  }

  private List<String> alarmsAfterRunAt(long second) throws IOException {
    publish("m1", head, second, "");
    return alarmsAt(second);
  }

  private List<String> alarmsAt(long second) throws IOException {
    return RepositoryFacts.read(repository, "prod", START.plusSeconds(second)).alarms().stream()
        .map(alarm -> alarm.kind().word() + " " + alarm.code().word())
        .toList();
  }
}
