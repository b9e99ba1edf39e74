package io.fireweed.setup.init;

import io.fireweed.archive.object.Repository;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.recovery.saved.SavedName;
import io.fireweed.recovery.saved.SavedRecipients;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.discover.ConfigurationDraft;
import io.fireweed.setup.discover.StoreVariables;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Writes the configuration of a member's machine. The first machine also makes the repository and
/// its recovery kit, and the other machines take their keys from that kit.
///
/// The configuration is written before the repository is marked, so that a repeated call can go on
/// with the keys in the configuration.
public final class MachineSetup {
  /// The configuration to write.
  ///
  /// @param repository as the operator gave it
  /// @param copiesVariables whether the configuration gets the shell's credentials for the store
  public record Request(
      String repository,
      ConfigurationDraft draft,
      Optional<String> cluster,
      Optional<String> machineId,
      boolean copiesVariables,
      boolean acceptsSameDisk) {}

  private final InitContext context;
  private final Request request;
  private final RepositorySteps steps;

  public MachineSetup(InitContext context, Request request) {
    this.context = context;
    this.request = request;
    this.steps = new RepositorySteps(context);
  }

  /// {@return the configuration without its keys and secrets} The repository is not opened.
  public String preview() {
    ConfigurationText parts = ConfigurationText.forPreview(context);
    Map<String, String> variables = variables(parts);
    return text(parts.location(location()), wantedName(), variables);
  }

  /// {@return the recovery kit} The receiver gets it only if its keys are new.
  ///
  /// @param earlierKits the files with the keys of the first machine; none on the first machine
  /// @param choice must encrypt, because the backups will hold the machine's secrets
  public RecoveryKit run(List<KitText> earlierKits, KeyChoice choice, KitReceiver receiver)
      throws IOException {
    Optional<WritingKeys> given =
        earlierKits.isEmpty() ? Optional.empty() : Optional.of(RecoveryKit.keysIn(earlierKits));
    try (ObjectStore store = Stores.open(request.repository(), context.shell())) {
      RecoveryKit kit = RepositorySteps.kit(List.of(store.location()), given, choice, kitSetup());
      Repository repository = new Repository(store, steps.keys(kit));
      RepositoryPlace place =
          given.isEmpty() ? requireNew(repository) : requireExisting(repository);
      String text = textWithKeys(repository, kit.keys().orElseThrow());
      steps.probe(store);
      // No kit goes out unless the configuration can be written.
      try (AtomicFile configuration = context.configuration().stage(text)) {
        if (given.isEmpty()) {
          receiver.receive(kit, List.of(place));
        }
        configuration.publish();
      }
      context.report(new InitRemark.ConfigurationWritten());
      steps.initialize(place, kit);
      steps.noteCost(store, Optional.of(context.caller().readSettings()));
      return kit;
    }
  }

  private static RepositoryPlace requireNew(Repository repository) throws IOException {
    ObjectStore store = repository.store();
    if (store.exists(Repository.MARK)) {
      throw new RefusedException(
          store.location()
              + " already has a repository, which cannot get new keys; it stays as it is",
          "if another machine of this cluster has made it, add --identity with its recovery kit; else name another place");
    }
    RepositorySteps.requireUnused(store);
    return RepositoryPlace.of(repository);
  }

  private static RepositoryPlace requireExisting(Repository repository) throws IOException {
    RepositoryPlace place = RepositoryPlace.of(repository);
    if (place.isNew()) {
      throw new NotFoundException(
          Code.BACKUPS_NOT_FOUND,
          place.location()
              + ": the repository of that recovery kit is not there; nothing was written",
          "compare this with the line Repository: in the kit, and check that this machine has mounted it. If the first init went wrong, see docs/backup/setup.md#start-again");
    }
    return place;
  }

  private RecoveryKit.Setup kitSetup() {
    return switch (request.draft().recovery()) {
      case BY_COMMANDS -> RecoveryKit.Setup.DISCOVERED;
      case BY_STATIC_PODS -> RecoveryKit.Setup.KUBEADM;
      case BY_OTHER_TOOL -> RecoveryKit.Setup.BACKUP_ONLY;
    };
  }

  private String textWithKeys(Repository repository, WritingKeys keys) throws IOException {
    String name = SavedName.choose(repository, request.draft().place(), wantedName());
    SavedRecipients.findOther(repository, name).ifPresent(this::warnOfOtherRecipients);
    return text(location(), name, variables(ConfigurationText.forFile(context))) + keys.yaml();
  }

  private void warnOfOtherRecipients(String machine) {
    Finding warning =
        new Finding(
            Code.WRONG_SETTING,
            "the newest full snapshot, by the machine %s, is encrypted to other recipients than this recovery kit names. If the kit is from before a change of keys, this machine encrypts to the old key again, and the new identity cannot open its backups"
                .formatted(Printable.text(Bytes.ofUtf8(machine))),
            "put the present public keys into encryption.recipients in %s, for example with fireweed rekey --identity and the newest kit"
                .formatted(context.configuration().path()));
    context.warn(warning);
  }

  private String text(String repository, String cluster, Map<String, String> variables) {
    Optional<String> id = request.machineId().map(ConfigurationText::requireMachineId);
    return request
        .draft()
        .text(
            new ConfigurationDraft.Destination(
                repository, cluster, id, variables, request.acceptsSameDisk()));
  }

  private String wantedName() {
    return ConfigurationText.requireClusterName(
        request.cluster().orElse(request.draft().usualName()));
  }

  private Map<String, String> variables(ConfigurationText parts) {
    if (request.copiesVariables()) {
      return parts.chooseVariables(List.of(location()));
    }
    Set<String> needed =
        StoreVariables.choose(
                location(), context.shell(), StoreVariables.OF_THE_UNITS, context::warn)
            .keySet();
    if (!needed.isEmpty()) {
      context.note(
          "without --enable, the configuration does not get this shell's %s; before you start the agent, put what it needs to reach the storage into %s"
              .formatted(String.join(", ", needed), StoreVariables.OF_THE_UNITS));
    }
    return Map.of();
  }

  private String location() {
    return RepositoryPlace.absolute(request.repository());
  }
}
