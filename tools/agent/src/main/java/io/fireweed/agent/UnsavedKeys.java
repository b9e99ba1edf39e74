package io.fireweed.agent;

import io.fireweed.agent.status.Coverage;
import io.fireweed.archive.files.FileSet;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.object.EtcdWarning;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.EncryptionKeys;
import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Warns while a Kubernetes API server on this machine has encryption keys that the agent does not
/// save. One thread calls [#lookIfDue], and any thread may ask for the result.
final class UnsavedKeys {
  static final Duration BETWEEN_LOOKS = Duration.ofMinutes(2);

  /// This file needs no warning, because RKE2 keeps a copy of it inside the db.
  private static final String OF_RKE2 = "server/cred/encryption-config.json";

  private final Function<List<String>, List<LocalApiServer>> servers;
  private final LongSupplier nanoTime;
  private volatile Optional<Look> last = Optional.empty();

  private record Look(
      Settings settings, List<String> urls, long nanos, Optional<EtcdWarning> warning) {}

  /// @param servers finds the API servers that use any of the given client URLs
  UnsavedKeys(Function<List<String>, List<LocalApiServer>> servers, LongSupplier nanoTime) {
    this.servers = servers;
    this.nanoTime = nanoTime;
  }

  /// @param advertised the client URLs of the cluster's members
  void lookIfDue(Settings settings, Settings.Cluster cluster, Collection<String> advertised) {
    List<String> urls =
        Stream.concat(
                cluster.client().endpoints().stream().map(Endpoint::toString),
                advertised.stream().filter(url -> !AdvertisedUrls.isLoopback(url)))
            .toList();
    long now = nanoTime.getAsLong();
    if (last.filter(look -> look.settings().equals(settings) && look.urls().equals(urls))
        .filter(look -> now - look.nanos() < BETWEEN_LOOKS.toNanos())
        .isEmpty()) {
      last = Optional.of(new Look(settings, urls, now, findWarning(settings, cluster, urls)));
    }
  }

  Coverage into(Coverage coverage) {
    return coverage.withFindings(
        Stream.concat(coverage.warnings().stream(), last.flatMap(Look::warning).stream()).toList(),
        coverage.alarms());
  }

  /// With `kubeadm` there is no warning, because the file that the API server's manifest names is
  /// always saved.
  private Optional<EtcdWarning> findWarning(
      Settings settings, Settings.Cluster cluster, List<String> urls) {
    if (cluster.keysElsewhere()
        || settings.configured().isTenant(cluster.name())
        || settings.kubeadm().isPresent()) {
      return Optional.empty();
    }
    return servers.apply(urls).stream()
        .flatMap(server -> server.findEncryptionConfiguration().stream())
        .filter(file -> !file.endsWith(OF_RKE2) && mayHoldKeys(file) && !isSaved(file, settings))
        .findFirst()
        .map(file -> warning(file, settings));
  }

  /// A file that cannot be read is more likely to hold keys than not.
  private static boolean mayHoldKeys(Path file) {
    try {
      return !Files.isRegularFile(file) || EncryptionKeys.read(file).holdsSecrets();
    } catch (Fault | IOException unread) {
      return true;
    }
  }

  /// A file that `files` lists counts as saved, because it raises another alarm if it cannot be
  /// read. Any other file is compared by content, since it may be saved under another name through
  /// a link.
  private static boolean isSaved(Path file, Settings settings) {
    if (!settings.keys().hasRecipient()) {
      return false;
    }
    if (settings.files().needed().stream().anyMatch(file::startsWith)) {
      return true;
    }
    try {
      long sizeBytes = Files.size(file);
      List<Bytes> alike =
          FileSet.of(settings.files()).files().stream()
              .map(SavedFile::content)
              .filter(content -> content.length() == sizeBytes && sizeBytes > 0)
              .toList();
      return !alike.isEmpty() && alike.contains(Bytes.of(Files.readAllBytes(file)));
    } catch (IOException unread) {
      return false;
    }
  }

  private static EtcdWarning warning(Path file, Settings settings) {
    Bytes shown = Bytes.ofUtf8(file.toString());
    return new EtcdWarning(
        EtcdWarning.Kind.UNSAVED_KEYS,
        "this machine does not save %s, the encryption configuration of its API server; without the keys in it, restored Secrets cannot be read"
            .formatted(shown),
        Advice.of(
            (settings.keys().hasRecipient()
                    ? "add it to files in the configuration"
                    : "start an encrypted repository, and list it in files")
                + "; if you keep the keys yourself, set cluster.api-server-keys: elsewhere"));
  }
}
