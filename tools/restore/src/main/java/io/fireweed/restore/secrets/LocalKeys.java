package io.fireweed.restore.secrets;

import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.kubernetes.cipher.EncryptedValue;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.EncryptionKeys;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import io.fireweed.kubernetes.kubeadm.StaticPod;
import io.fireweed.kubernetes.meta.Encryption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The keys that this machine's API server gets at its next start.
///
/// @param file empty if it runs without an encryption configuration
public record LocalKeys(Optional<Path> file, EncryptionKeys keys) {
  /// Values that these keys cannot read.
  ///
  /// @param source a saved file that has the key of at least the first of them
  public record Misfit(String statement, Optional<KeyFile> source, Advice remedy) {}

  /// {@return nothing if the cluster has no API server here, or if its file is out of reach}
  ///
  /// @param kubeadm the folder of the configuration, whose API server belongs to its cluster
  public static Optional<LocalKeys> find(Optional<KubeadmFolder> kubeadm, ClientOptions client) {
    try {
      if (kubeadm.isPresent()) {
        return findOfKubeadm(kubeadm.get());
      }
      List<LocalApiServer> servers =
          LocalApiServer.find(client.endpoints().stream().map(Endpoint::toString).toList());
      if (servers.size() != 1) {
        return Optional.empty();
      }
      Optional<Path> file = servers.getFirst().findEncryptionConfiguration();
      return file.isEmpty() && !servers.getFirst().filesOnlyInContainer().isEmpty()
          ? Optional.empty()
          : Optional.of(read(file));
    } catch (IOException | RefusedException unread) {
      return Optional.empty();
    }
  }

  private static Optional<LocalKeys> findOfKubeadm(KubeadmFolder folder) throws IOException {
    Optional<StaticPod> server = folder.find(Component.API_SERVER);
    Optional<Path> file = folder.findEncryptionConfiguration();
    return server.isEmpty()
            || (file.isEmpty() && server.get().findFlag("encryption-provider-config").isPresent())
        ? Optional.empty()
        : Optional.of(read(file));
  }

  private static LocalKeys read(Optional<Path> file) throws IOException {
    return new LocalKeys(
        file, file.isPresent() ? EncryptionKeys.read(file.get()) : EncryptionKeys.NONE);
  }

  /// {@return what this API server could not read of a point, and how it gets the key}
  public Optional<Misfit> findMisfit(PointSecrets point, SavedKeys saved) throws IOException {
    List<EncryptedValue> own =
        point.sample().stream().filter(EncryptedValue::hasDefaultRoot).toList();
    List<EncryptedValue> unread = own.stream().filter(value -> !keys.canRead(value)).toList();
    if (unread.isEmpty() || point.hasKeysInside()) {
      return Optional.empty();
    }
    try {
      Optional<KeyFile> whole =
          saved.findReader(own).filter(found -> file.equals(Optional.of(found.path())));
      Optional<KeyFile> source = whole.or(() -> saved.findReader(unread.subList(0, 1)));
      return Optional.of(
          new Misfit(
              whyNot(unread),
              source,
              whole
                  .map(found -> Advice.of("get that file back: ").and(found.restoring()))
                  .or(() -> source.map(KeyFile::adding))
                  .orElse(Advice.of("add the key to its encryption configuration"))));
    } catch (UncheckedIOException ofStore) {
      throw ofStore.getCause();
    }
  }

  /// {@return a sentence about values that these keys cannot read}
  public String whyNot(List<EncryptedValue> unread) {
    return "this machine's API server cannot decrypt %s: %s"
        .formatted(
            SecretsReport.describe(unread),
            file.map(path -> path + describeLack(unread.getFirst().encryption()))
                .orElse("it has no --encryption-provider-config"));
  }

  private String describeLack(Encryption needed) {
    return keys.findRejected()
        .map(key -> " keeps it from starting, because " + key.told() + " has a wrong length")
        .orElse(keys.has(needed) ? " has another key of that name" : " lacks that key");
  }
}
