package io.fireweed.recovery.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.probe.Network;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a pod tells its operator while it waits.
@Tag("recovery")
class WaitReasonsTest {
  private final List<String> log = new ArrayList<>();
  private long nanos;
  private long freeBytes;
  private Settings settings;
  private Machine machine;
  private PodReporter reporter;

  @BeforeEach
  void configure(@TempDir Path volume) throws IOException {
    String text =
        """
        repository: backups
        cluster: {name: prod, endpoints: ['http://etcd-0:2379']}
        backup: {work-dir: .}
        member: {name: etcd-0, data-dir: data, pods: ['etcd-0=http://etcd-0:2380', 'etcd-1=http://etcd-1:2380']}
        """;
    settings =
        SettingsFile.read(
            Files.writeString(volume.resolve("fireweed.yaml"), text),
            Map.of(),
            _ -> Optional.empty());
    machine =
        new Machine(
            "id",
            settings.clusters().getFirst(),
            settings.member().orElseThrow(),
            volume,
            Map.of());
    reporter = new PodReporter(machine, () -> nanos, () -> freeBytes, line -> log.add(line.text()));
  }

  @Test
  void aFullVolumeIsNamedInsteadOfItsSymptoms() {
    Finding noQuorum = reason(PodAction.Wait.QUORUM, Network.Port.CLOSED);
    reporter.waiting(noQuorum);
    assertThat(alarmsAfterAMinute()).containsExactly(Code.NOT_ENOUGH_SPACE);
    reporter.waiting(reason(PodAction.Wait.QUORUM, Network.Port.CLOSED, "a handshake has failed"));
    assertThat(alarmsAfterAMinute()).containsExactly(Code.NOT_ENOUGH_SPACE);
    assertThat(log).singleElement().asString().contains("the volume of etcd-0 is full");
    reporter.failed(new IOException("No space left on device"));
    assertThat(alarmsAfterAMinute()).containsExactly(Code.NOT_ENOUGH_SPACE);
    reporter.serving(Optional.empty());
    assertThat(reporter.alarms().getFirst().hint().text())
        .contains("data-etcd-0", "Enlarge the volumes");

    freeBytes = Long.MAX_VALUE;
    reporter.waiting(noQuorum);
    assertThat(alarmsAfterAMinute()).containsExactly(Code.RECOVERY_NEEDED);
  }

  @Test
  void aMemberThatStillServesNeedsRoomForOneSegment() {
    freeBytes = 63_999_999;
    reporter.serving(Optional.empty());
    assertThat(alarmsAfterAMinute()).containsExactly(Code.NOT_ENOUGH_SPACE);
    freeBytes++;
    reporter.serving(Optional.empty());
    assertThat(alarmsAfterAMinute()).isEmpty();
  }

  @Test
  void anOpenPortOfAPodWithoutEtcdShowsAMesh() {
    for (PodAction.Wait wait : List.of(PodAction.Wait.FOUNDER, PodAction.Wait.QUORUM)) {
      assertThat(reason(wait, Network.Port.OPEN, "a handshake has failed").printed().text())
          .contains(Code.WRONG_SETTING.tag(), "etcd-0:2380", "etcd-1:2380", "service mesh");
      assertThat(reason(wait, Network.Port.CLOSED).printed().text())
          .contains("accepted at http://etcd-1:2380")
          .doesNotContain(Code.WRONG_SETTING.tag(), "etcd-0:2380");
    }
  }

  private List<Code> alarmsAfterAMinute() {
    nanos += Duration.ofMinutes(1).toNanos();
    return reporter.alarms().stream().map(Finding::code).toList();
  }

  /// {@return why a blank pod waits while the port of the other pod is open}
  private Finding reason(PodAction.Wait wait, Network.Port ownPort, String... tlsFailures) {
    PodSurvey survey =
        new PodSurvey(
            new PodFacts(
                PodFacts.Volume.BLANK,
                PodFacts.Permit.NONE,
                PodFacts.Quorum.NONE,
                PodFacts.Stored.OWN_BACKUPS,
                PodFacts.Recovery.NONE,
                PodFacts.Role.ORDINARY),
            Map.of(machine.ownPod(), ownPort, machine.pods().getLast(), Network.Port.OPEN),
            List.of(),
            Optional.empty(),
            Optional.empty());
    return new WaitReasons(
            machine,
            survey,
            Optional.empty(),
            new RepositoryReader(settings, InstantSource.system()),
            new CrashLoop(),
            List.of(tlsFailures))
        .of(wait);
  }
}
