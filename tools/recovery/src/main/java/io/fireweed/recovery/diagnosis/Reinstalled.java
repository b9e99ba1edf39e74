package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Errand;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.restore.files.MachineFiles;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Diagnoses a machine that has a recovery kit but no configuration.
///
/// @param configuration the configuration file, which is missing or has no settings
/// @param location the repository's location, as the kit names it
/// @param machineId the id under which this machine has backed up, if the operator has given it
public record Reinstalled(
    Path configuration, String location, Optional<String> machineId, Instant now) {
  private static final Duration LIMIT = Duration.ofSeconds(8);
  private static final List<String> HERE = List.of("this machine");

  /// Opens the repository with the keys of the kit.
  public interface Opener {
    OpenRepository open() throws IOException;
  }

  /// How the saved files get back onto the machine.
  private enum SavedFiles {
    NOT_SAVED,
    BY_INIT,
    BY_KUBEADM_RECOVERY
  }

  /// @param own the name of the member that belongs on this machine, if that is known
  /// @param mayHaveQuorum whether most members accept connections
  private record Found(
      Diagnosis.Saved saved,
      List<String> members,
      Optional<String> own,
      SavedFiles files,
      boolean mayHaveQuorum) {}

  public Diagnosis diagnose(Opener opener) {
    List<String> unknown = new ArrayList<>();
    List<CureStep> steps = new ArrayList<>();
    Found found;
    try {
      found = new Errand<>("reinstalled", LIMIT, () -> look(opener)).await();
    } catch (Fault | IOException unread) {
      steps.add(
          step(
              "mount the repository or export its credentials, and diagnose again",
              Advice.NONE.runAnywhere("fireweed doctor")));
      return diagnosis(
          new Diagnosis.Saved.Unknown("the repository cannot be read: " + FailureText.of(unread)),
          unknown,
          steps);
    }
    switch (found.files()) {
      case BY_KUBEADM_RECOVERY -> addKubeadmSteps(found, unknown, steps);
      case BY_INIT -> {
        if (found.own().isEmpty()) {
          unknown.add(
              "which member this machine is, because its address does not tell; for NAME, put one of "
                  + ListText.of(found.members()));
        }
        steps.add(
            step(
                "get the configuration and the certificates back",
                Advice.NONE.runAnywhere(
                    "fireweed init %s --restore-machine %s"
                        .formatted(
                            ShellWord.of(location),
                            found.own().map(ShellWord::of).orElse("NAME")))));
        steps.add(again());
      }
      case NOT_SAVED -> {
        steps.add(
            step(
                "the backups have no configuration, so follow \"Recover on new machines\" in docs/restore/runbook.md to write one",
                Advice.NONE));
        steps.add(again());
      }
    }
    return diagnosis(found.saved(), unknown, steps);
  }

  private static void addKubeadmSteps(Found found, List<String> unknown, List<CureStep> steps) {
    if (found.mayHaveQuorum()) {
      steps.add(
          step("get the files back, and join the cluster", Advice.toRun("fireweed node join")));
      return;
    }
    unknown.add(
        "whether the other machines have their data, so that starting them would bring the quorum back; ask there first");
    steps.add(
        new CureStep(
            CureStep.Kind.NEXT,
            "get the files back, and recover side by side",
            found.members(),
            Advice.NONE.runAnywhere("fireweed node recover")));
  }

  private static CureStep again() {
    return step(
        "then find out whether to join or to recover", Advice.NONE.runAnywhere("fireweed doctor"));
  }

  private static CureStep step(String action, Advice advice) {
    return new CureStep(CureStep.Kind.NEXT, action, HERE, advice);
  }

  private Diagnosis diagnosis(Diagnosis.Saved saved, List<String> unknown, List<CureStep> steps) {
    return new Diagnosis(
        Situation.REINSTALLED,
        "this machine has no configuration in " + configuration + ", as after a reinstallation",
        saved,
        unknown,
        List.of(
            "the machine needs its old address and host name, and an etcd that is stopped and has no data"),
        steps,
        false,
        false);
  }

  private Found look(Opener opener) throws IOException {
    try (OpenRepository access = opener.open()) {
      return lookAt(access.recentCatalogOfOne());
    }
  }

  private Found lookAt(Catalog catalog) throws IOException {
    Network network = new SocketNetwork();
    Map<String, LastSeenMember> byMachine = LastSeenMember.all(catalog);
    List<Peer> members =
        byMachine.values().stream()
            .map(seen -> new Peer(seen.name(), 0, seen.peerUrls(), List.of()))
            .distinct()
            .sorted(Comparator.comparing(Peer::name))
            .toList();
    List<String> local = Peer.names(members.stream().filter(network::isLocal).toList());
    SavedFiles files = filesIn(catalog);
    return new Found(
        SavedFacts.newestIn(catalog, now),
        Peer.names(members).stream().distinct().toList(),
        machineId
            .map(byMachine::get)
            .map(LastSeenMember::name)
            .or(() -> local.stream().findFirst().filter(_ -> local.size() == 1)),
        files,
        files == SavedFiles.BY_KUBEADM_RECOVERY
            && Collections.frequency(network.probePeers(members).values(), Network.Port.OPEN)
                > members.size() / 2);
  }

  private static SavedFiles filesIn(Catalog catalog) throws IOException {
    for (ClusterGeneration generation : new ClusterGenerations(catalog).current()) {
      Optional<MachineFiles> any = MachineFiles.all(catalog, generation).stream().findFirst();
      if (any.isPresent()) {
        return any.get().read(any.get().newest()).source().kubeadm().isPresent()
            ? SavedFiles.BY_KUBEADM_RECOVERY
            : SavedFiles.BY_INIT;
      }
    }
    return SavedFiles.NOT_SAVED;
  }
}
