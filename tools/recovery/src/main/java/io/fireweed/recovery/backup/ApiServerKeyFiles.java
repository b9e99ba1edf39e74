package io.fireweed.recovery.backup;

import io.fireweed.archive.object.Head;
import io.fireweed.client.AdvertisedUrls;
import io.fireweed.client.Endpoint;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.EncryptionKeys;
import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The files with which this machine's API servers encrypt a cluster's Secrets now. They are saved
/// whether or not `files` lists them, because encryption is often turned on long after `init`.
///
/// @param toSave empty unless the backups are encrypted and may hold this machine's files
/// @param flaws one for each file that cannot be saved
public record ApiServerKeyFiles(List<Path> toSave, List<Finding> flaws) {
  public static final Advice HINT =
      Advice.of(
          "keep that file on the machine, and back up its cluster under cluster: to an encrypted repository, see docs/backup/setup.md#start-again; if you keep the keys yourself, set cluster.api-server-keys: elsewhere");

  /// The note of a head with the files of the last run, for a time when no API server runs.
  private static final String NOTE = "api-server-key-file";

  /// RKE2 keeps a copy of this file inside the db.
  private static final String OF_RKE2 = "server/cred/encryption-config.json";

  public ApiServerKeyFiles {
    toSave = List.copyOf(toSave);
    flaws = List.copyOf(flaws);
  }

  /// @param last this machine's latest head, which has the members' client URLs
  public static ApiServerKeyFiles of(
      Settings settings, Settings.Cluster cluster, Optional<Head> last) {
    return of(settings, cluster, last, LocalApiServer::find);
  }

  /// @param search finds the API servers that use any of the given client URLs
  static ApiServerKeyFiles of(
      Settings settings,
      Settings.Cluster cluster,
      Optional<Head> last,
      Function<List<String>, List<LocalApiServer>> search) {
    // With kubeadm, the files that the manifests name are always selected.
    if (cluster.keysElsewhere() || settings.kubeadm().isPresent()) {
      return new ApiServerKeyFiles(List.of(), List.of());
    }
    List<LocalApiServer> servers = search.apply(clientUrls(cluster, last));
    List<Path> files =
        (servers.isEmpty()
                ? last.stream().flatMap(ApiServerKeyFiles::noted)
                : servers.stream().flatMap(one -> one.findEncryptionConfiguration().stream()))
            .filter(file -> !file.endsWith(OF_RKE2) && mayHoldKeys(file))
            .distinct()
            .toList();
    List<Finding> flaws = new ArrayList<>();
    servers.stream()
        .flatMap(one -> one.findEncryptionConfigurationOnlyInContainer().stream())
        .filter(name -> !name.endsWith(OF_RKE2))
        .forEach(name -> flaws.add(flaw(name, "only its container has that file")));
    Optional<String> obstacle = findObstacle(settings, cluster);
    obstacle.ifPresent(why -> files.forEach(file -> flaws.add(flaw(file.toString(), why))));
    return new ApiServerKeyFiles(obstacle.isEmpty() ? files : List.of(), flaws);
  }

  Head recordIn(Head head) {
    return head.withNotes(
        NOTE, toSave.stream().map(Path::toString).filter(ApiServerKeyFiles::isPlainPath).toList());
  }

  private static List<String> clientUrls(Settings.Cluster cluster, Optional<Head> last) {
    return Stream.concat(
            cluster.client().endpoints().stream().map(Endpoint::toString),
            last.stream()
                .flatMap(head -> head.addresses().keySet().stream())
                .filter(url -> !AdvertisedUrls.isLoopback(url)))
        .toList();
  }

  /// A head comes from the storage, so it can select nothing but a readable file with keys.
  private static Stream<Path> noted(Head head) {
    return head.notes(NOTE).stream()
        .filter(ApiServerKeyFiles::isPlainPath)
        .map(Path::of)
        .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
        .filter(file -> holdsKeys(file).orElse(false));
  }

  private static boolean isPlainPath(String text) {
    return text.matches("/\\P{Cc}+");
  }

  /// A file that cannot be read is more likely to hold keys than not. Its backup then fails, and
  /// raises the alarm about files.
  private static boolean mayHoldKeys(Path file) {
    return !Files.isRegularFile(file) || holdsKeys(file).orElse(true);
  }

  private static Optional<Boolean> holdsKeys(Path file) {
    try {
      return Optional.of(EncryptionKeys.read(file).holdsSecrets());
    } catch (Fault | IOException unread) {
      return Optional.empty();
    }
  }

  private static Optional<String> findObstacle(Settings settings, Settings.Cluster cluster) {
    if (!settings.configured().getsFiles(cluster.name())) {
      return Optional.of("the backups of a tenant get none of this machine's files");
    }
    return settings.keys().hasRecipient()
        ? Optional.empty()
        : Optional.of("the repository is not encrypted");
  }

  private static Finding flaw(String file, String cause) {
    return new Finding(
        Code.API_SERVER_KEY_MISSING,
        "this machine cannot save %s, the encryption configuration of its API server, because %s; without the keys in it, restored Secrets cannot be read"
            .formatted(Bytes.ofUtf8(file), cause),
        HINT);
  }
}
