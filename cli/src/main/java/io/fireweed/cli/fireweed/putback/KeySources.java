package io.fireweed.cli.fireweed.putback;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Fault;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.restore.secrets.LocalKeys;
import io.fireweed.restore.secrets.SavedKeys;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import io.fireweed.undo.putback.KeyEvidence;
import java.io.IOException;
import java.util.Optional;

/// The encryption keys that a call of `put-back` can find: those of this machine's API server, and
/// the saved ones. Nothing is read before it is needed.
final class KeySources implements AutoCloseable {
  private final Invocation call;
  private final ClientOptions cluster;
  private final Optional<Settings> settings;
  private Optional<OpenRepository> repository = Optional.empty();
  private Optional<SavedKeys> saved = Optional.empty();

  /// @param settings the configuration that names the cluster, if one does
  KeySources(Invocation call, ClientOptions cluster, Optional<Settings> settings) {
    this.call = call;
    this.cluster = cluster;
    this.settings = settings;
  }

  KeyEvidence evidence() {
    return new KeyEvidence(
        this::findLocal, this::saved, call.now(), text -> RemarkPrinter.note(call, text));
  }

  private Optional<LocalKeys> findLocal() {
    return LocalKeys.find(
        settings
            .filter(_ -> !call.isGiven("endpoints"))
            .flatMap(Settings::kubeadm)
            .map(KubeadmFolder::new),
        cluster);
  }

  private SavedKeys saved() {
    if (saved.isEmpty()) {
      saved = Optional.of(findSaved().orElse(SavedKeys.none()));
    }
    return saved.get();
  }

  /// The repository is that of the point. For a snapshot or a plan, it is the configured one.
  private Optional<SavedKeys> findSaved() {
    try {
      Optional<String> location =
          !call.arguments().isEmpty()
                  && PointFlags.findStored(call, 0).orElse(null)
                      instanceof PointName.InRepository point
              ? point.location()
              : Optional.empty();
      if (location.isEmpty() && settings.filter(own -> own.agent().watch().isEmpty()).isEmpty()) {
        return Optional.empty();
      }
      repository = Optional.of(RepositoryFlags.open(call, location, Persistence.NONE));
      return Optional.of(
          SavedKeys.of(repository.get().recentCatalogOfOne(), Settings.ApiServerKeys.SAVED));
    } catch (IOException | Fault | CommandFailure unread) {
      // The values are then noted as not checked.
      return Optional.empty();
    }
  }

  @Override
  public void close() throws IOException {
    if (repository.isPresent()) {
      repository.get().close();
    }
  }
}
