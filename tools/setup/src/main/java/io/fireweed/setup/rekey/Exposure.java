package io.fireweed.setup.rekey;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.ClusterGenerations;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.kubernetes.kubeadm.EncryptionKeys;
import io.fireweed.restore.files.MachineFiles;
import io.fireweed.restore.files.SavedConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;

/// Lists the secrets that the holder of a recovery kit has been able to read, and that a new key
/// for the backups does not change.
final class Exposure {
  private Exposure() {}

  /// {@return the secrets in words} Those in files are taken from the newest files of each machine.
  static List<String> of(Catalog catalog, List<String> locations, Consumer<Finding> warnings)
      throws IOException {
    SequencedSet<String> exposed = new LinkedHashSet<>();
    if (locations.stream().anyMatch(location -> !location.startsWith("file:"))) {
      exposed.add("the storage credentials");
    }
    exposed.add("the link key");
    for (String cluster : catalog.clusters()) {
      Catalog one = catalog.ofCluster(Optional.of(cluster));
      try {
        for (ClusterGeneration generation : new ClusterGenerations(one).current()) {
          for (MachineFiles machine : MachineFiles.all(one, generation)) {
            machine.read(machine.newest()).files().forEach(file -> exposed.addAll(secretsIn(file)));
          }
        }
      } catch (Fault unread) {
        warnings.accept(
            new Finding(
                Code.CHECK_SKIPPED,
                "the list of what the old kit gave access to may lack some files: "
                    + FailureText.of(unread),
                "count every secret in the files that the machines save"));
      }
    }
    exposed.add("every value in the backups so far");
    return exposed.stream().map(text -> Printable.text(Bytes.ofUtf8(text))).toList();
  }

  /// {@return a saved file that holds the secret key of a public key} Every set counts, because
  /// removing a file does not remove it from the backups.
  static Optional<Path> findSavedSecret(Catalog catalog, String publicKey) throws IOException {
    for (Folder folder : catalog.folders()) {
      for (StoredSet set : StoredSet.all(catalog.repository(), folder.path())) {
        try {
          for (SavedFile file : set.read(catalog.repository()).files()) {
            if (Keys.publicKeysOfSecretsIn(file.content().toUtf8()).contains(publicKey)) {
              return Optional.of(file.path());
            }
          }
        } catch (CorruptException | NotFoundException | RefusedException unread) {
          // The holder of the given keys cannot read it either.
        }
      }
    }
    return Optional.empty();
  }

  private static List<String> secretsIn(SavedFile file) {
    String text = file.content().toUtf8();
    String name = String.valueOf(file.path().getFileName());
    if (text.contains("PRIVATE KEY-----")
        || text.contains("client-key-data:")
        || !Keys.publicKeysOfSecretsIn(text).isEmpty()) {
      return List.of(name);
    }
    if (SavedConfiguration.find(file).isPresent()) {
      return text.matches("(?s).*\\bpassword(-file)?:.*")
          ? List.of("the password for etcd")
          : List.of();
    }
    return EncryptionKeys.in(file.content(), file.path()).namesOfSecrets().stream()
        .map(key -> key.told() + " of Secrets")
        .toList();
  }
}
