package io.fireweed.recovery.diagnosis;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.ListText;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Errand;
import io.fireweed.host.Reminder;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.probe.Network;
import io.fireweed.recovery.probe.SocketNetwork;
import io.fireweed.recovery.settings.PortCensus;
import io.fireweed.restore.files.MachineFiles;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Plans;
import io.fireweed.restore.repository.OpenRepository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Diagnoses a machine that has a recovery kit but no configuration.
///
/// @param configuration the configuration file, which is missing or has no settings
/// @param location the repository's location, as the kit names it
/// @param machineId the id under which this machine has backed up, if the operator has given it
public record Reinstalled(
    Path configuration, String location, Optional<String> machineId, Instant now) {
  private static final List<String> HERE = List.of("this machine");
  private static final Advice JOIN = Advice.toRun("fireweed node join");
  private static final Advice DOCTOR = Advice.NONE.runAnywhere("fireweed doctor");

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
  /// @param hasOldAddress whether this machine has the address of some member
  private record Found(
      Diagnosis.Saved saved,
      PortCensus census,
      Optional<String> own,
      boolean hasOldAddress,
      SavedFiles files) {
    List<String> members() {
      return Peer.names(census.members());
    }

    List<String> down() {
      return members().stream()
          .filter(name -> !census.names(Network.Port.OPEN).contains(name))
          .toList();
    }
  }

  /// @param say takes the lines that say what this waits for
  public Diagnosis diagnose(Opener opener, Consumer<String> say) {
    List<String> unknown = new ArrayList<>();
    List<CureStep> steps = new ArrayList<>();
    Errand<Found> looking =
        new Errand<>("reinstalled", Patience.forRepositoryAlone(), () -> look(opener));
    Found found;
    try (Reminder _ = new Reminder(say, "for the repository")) {
      found = looking.await();
    } catch (Fault | IOException unread) {
      steps.add(
          step(
              looking.isOverdue()
                  ? "check the network to the repository, and diagnose again"
                  : "mount the repository or export its credentials, and diagnose again",
              DOCTOR));
      return diagnosis(SavedFacts.unknown(looking, unread), unknown, List.of(), steps);
    }
    switch (found.files()) {
      case BY_KUBEADM_RECOVERY -> addKubeadmSteps(found, unknown, steps);
      case BY_INIT -> {
        if (found.own().isEmpty()) {
          unknown.add(
              "which member this machine replaces, because its address does not tell; for NAME, put one of "
                  + ListText.of(found.down().isEmpty() ? found.members() : found.down()));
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
    return diagnosis(found.saved(), unknown, List.of(needs(found)), steps);
  }

  private static String needs(Found found) {
    if (found.files() == SavedFiles.BY_KUBEADM_RECOVERY) {
      return "the machine needs the host name of the one that it replaces, and no data of etcd";
    }
    return found.hasOldAddress()
        ? "the machine needs its old host name, and an etcd that is stopped and has no data"
        : "this machine has a new address. Its etcd must be stopped and have no data. After the first step, put the new address into cluster.endpoints, etcd's four URL settings and its certificates";
  }

  private static void addKubeadmSteps(Found found, List<String> unknown, List<CureStep> steps) {
    PortCensus census = found.census();
    List<String> left = census.votersInReach();
    if (found.own().isEmpty()) {
      steps.add(
          step(
              "take the host name of the machine that is gone, which is one of "
                  + ListText.of(found.down().isEmpty() ? found.members() : found.down())
                  + ",",
              Advice.toRun("hostnamectl set-hostname NAME")));
    }
    if (census.mayHaveQuorum()) {
      steps.add(step("get the files back, and join the cluster", JOIN));
    } else if (found.hasOldAddress()) {
      unknown.add(
          "whether the other machines have their data, so that starting them would bring the quorum back; first run doctor on them");
      steps.add(
          new CureStep(
              CureStep.Kind.NEXT,
              "get the files back, and recover from the backups" + Cures.together(census.voters()),
              census.voters(),
              Advice.NONE.runAnywhere("fireweed node recover")));
    } else {
      if (!left.isEmpty()) {
        steps.add(
            new CureStep(
                CureStep.Kind.NEXT,
                "bring the quorum back with the machines that are left, by the steps that this prints",
                List.of(left.getFirst()),
                DOCTOR));
        steps.add(step("when the cluster serves, get the files back, and join it", JOIN));
      }
      // An address that refuses connections may have been given to an unrelated machine.
      if (census.names(Network.Port.OPEN).stream().noneMatch(left::contains)) {
        Cures.recoverOnNewMachines(
            (action, machines, advice) ->
                steps.add(new CureStep(CureStep.Kind.ELSE, action, machines, advice)),
            HERE,
            census.voters());
      }
    }
  }

  private static CureStep again() {
    return step("then find out whether to join or to recover", DOCTOR);
  }

  private static CureStep step(String action, Advice advice) {
    return new CureStep(CureStep.Kind.NEXT, action, HERE, advice);
  }

  private Diagnosis diagnosis(
      Diagnosis.Saved saved, List<String> unknown, List<String> cautions, List<CureStep> steps) {
    return new Diagnosis(
        Situation.REINSTALLED,
        "this machine has no configuration in " + configuration + ", as after a reinstallation",
        saved,
        unknown,
        cautions,
        steps,
        false,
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
    PortCensus census =
        PortCensus.take(
            catalog, new Plans(catalog.repository(), catalog.clusters().getFirst()), network);
    List<String> local = Peer.names(census.members().stream().filter(network::isLocal).toList());
    Optional<String> namesake = census.findVacancy(PortCensus.hostName()).map(Peer::name);
    return new Found(
        SavedFacts.newestIn(catalog, now),
        census,
        machineId
            .map(id -> LastSeenMember.all(catalog).get(id))
            .map(LastSeenMember::name)
            .or(() -> local.size() == 1 ? Optional.of(local.getFirst()) : namesake),
        !local.isEmpty(),
        filesIn(catalog));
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
