package io.fireweed.recovery.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.client.ClientOptions;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.settings.Settings;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The commands of a cure differ between machines, kubeadm and pods. Voters are written as in
/// [TriageTest].
@Tag("recovery")
class CuresTest {
  private static final String IN_POD = "kubectl exec -n shop %s -c fireweed -- fireweed node ";

  private static Machine machine(Optional<Path> kubeadm, List<Settings.Pod> pods) {
    return new Machine(
        "id",
        new Settings.Cluster("prod", ClientOptions.of("http://127.0.0.1:1")),
        new Settings.Member(
            "m1",
            Path.of("data"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            kubeadm,
            pods),
        Path.of("work"),
        Map.of("POD_NAMESPACE", "shop"));
  }

  private static List<String> commands(Machine machine, Facts.Service service, String voters) {
    Facts facts = new Facts(service, TriageTest.voters(voters), List.of(), List.of(), false);
    Observation seen =
        new Observation(
            facts,
            List.of(),
            List.of(),
            new Diagnosis.Saved.UpTo(9, Instant.EPOCH),
            true,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            List.of("m1", "m2", "m3"),
            Optional.empty(),
            OwnMember.with(Facts.DiskState.UNKNOWN),
            Optional.empty(),
            false);
    return new Cures(machine, seen)
        .of(Triage.decide(facts).orElseThrow()).steps().stream()
            .flatMap(step ->
                step.findCommand().stream()
                    .map(command ->
                        step.kind().word() + " " + step.machines() + " " + command.text()))
            .toList();
  }

  @Test
  void aRecoveryIsTheFirstAdviceOnlyIfTheDisksAreKnownToBeLost() {
    Machine plain = machine(Optional.empty(), List.of());

    assertThat(commands(plain, Facts.Service.NO_QUORUM, "A? Xe Xe"))
        .containsExactly(
            "next [m1, m2, m3] fireweed node recover", "next [m1] fireweed node wait --all");
    assertThat(commands(plain, Facts.Service.NO_QUORUM, "A? X? X?"))
        .containsExactly(
            "next [m2, m3] fireweed node start", "else [m1, m2, m3] fireweed node recover");
    assertThat(commands(plain, Facts.Service.NO_QUORUM, "Xs A? Xe"))
        .containsExactly("next [m1] fireweed node start", "next [m3] fireweed node join");
    assertThat(commands(plain, Facts.Service.NO_QUORUM, "A? Xe -?"))
        .containsExactly(
            "next [m1] fireweed doctor",
            "else [m1, m2] fireweed node recover --lost m3 --without m3");
  }

  @Test
  void aNewMachineDeclaresOnlySilentMembersLost() {
    Machine plain = machine(Optional.empty(), List.of());
    assertThat(commands(plain, Facts.Service.NO_QUORUM, "-m A? -?"))
        .endsWith(
            "else [m2] fireweed node recover --lost m1,m3 --without m1,m3",
            "else [m1, m3] fireweed node join");
    assertThat(commands(plain, Facts.Service.NO_QUORUM, "-m -? -?"))
        .endsWith(
            "else [m1] fireweed recover REPO --members MEMBERS --lost m1,m2,m3",
            "else [m1, m2, m3] fireweed node recover");
  }

  @Test
  void aMachineThatHasLostItsOwnAddressGetsAPlanWithNewOnes() {
    assertThat(commands(machine(Optional.empty(), List.of()), Facts.Service.NO_QUORUM, "-s -? -?"))
        .endsWith(
            "else [m1] fireweed recover REPO --members MEMBERS",
            "else [m1, m2, m3] fireweed node recover");
  }

  @Test
  void membersWhoseDisksMayBeLostTooJoinAtTheSameTime() {
    assertThat(
            commands(machine(Optional.empty(), List.of()), Facts.Service.SERVES, "Xe X? A? A? A?"))
        .containsExactly("next [m1, m2] fireweed node join");
  }

  @Test
  void aClusterWithWrongDataDoesNotSayWhoTheMembersAre() {
    Machine kubeadm = machine(Optional.of(Path.of("kubernetes")), List.of());

    assertThat(commands(kubeadm, Facts.Service.CONTRADICTS_BACKUPS, "A?"))
        .startsWith(
            "next [m1] fireweed node stop",
            "next [m2, m3] fireweed node start",
            "next [m1] fireweed node join",
            "else [m1, m2, m3] fireweed node recover");
    assertThat(commands(kubeadm, Facts.Service.CONTRADICTS_BACKUPS, "A? A?"))
        .startsWith("next [m1, m2] fireweed node stop", "next [m1, m2, m3] fireweed node recover");
  }

  @Test
  void underKubeadmTheRecoveryLetsTheClientsInByItself() {
    assertThat(
            commands(
                machine(Optional.of(Path.of("kubernetes")), List.of()),
                Facts.Service.NO_QUORUM,
                "A? Xe Xe"))
        .containsExactly("next [m1, m2, m3] fireweed node recover");
  }

  @Test
  void podsRecoverWithOneCommandThatNamesThoseWithoutEtcd() {
    Machine pod = machine(Optional.empty(), List.of(new Settings.Pod("m1", "http://m1:2380")));

    assertThat(commands(pod, Facts.Service.NO_QUORUM, "A? Xe Xe"))
        .containsExactly("next [] " + IN_POD.formatted("m1") + "recover --lost m2,m3");
    assertThat(commands(pod, Facts.Service.SERVES, "A? A? X?"))
        .containsExactly("next [] " + IN_POD.formatted("m3") + "start");
    assertThat(commands(pod, Facts.Service.NO_QUORUM, "A? Xe -?"))
        .startsWith("next [] kubectl describe pod -n shop m3")
        .endsWith("else [] " + IN_POD.formatted("m1") + "recover --lost m2,m3 --without m3");
  }
}
