package io.fireweed.setup.discover;

import io.fireweed.kubernetes.kubeadm.LocalApiServer;
import io.fireweed.recovery.control.LastingFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What `files` must list for this machine's API servers.
///
/// @param unsaved each file that they name and that cannot be listed, with the reason
public record ApiServerFiles(List<Path> listed, List<String> unsaved) {
  /// kubeadm advises moving it off the machine, and a listed file that is gone raises an alarm.
  private static final String SUPER_ADMIN = "super-admin.conf";

  public ApiServerFiles {
    listed = List.copyOf(listed);
    unsaved = List.copyOf(unsaved);
  }

  /// @param environment for `systemctl`
  public static ApiServerFiles of(List<LocalApiServer> servers, Map<String, String> environment)
      throws IOException {
    List<Path> named = new ArrayList<>();
    List<Path> keys = new ArrayList<>();
    List<String> unsaved = new ArrayList<>();
    for (LocalApiServer server : servers) {
      named.addAll(server.files());
      Optional<ServiceUnit> unit = findUnit(server, environment);
      if (unit.isPresent()) {
        named.addAll(unit.get().files());
      }
      server.findEncryptionConfiguration().ifPresent(keys::add);
      server
          .filesOnlyInContainer()
          .forEach(name -> unsaved.add(name + ", which only its container has"));
    }
    List<Path> lasting =
        named.stream()
            .filter(path -> !path.endsWith(SUPER_ADMIN) && LastingFiles.isListable(path))
            .distinct()
            .toList();
    keys.stream()
        .filter(file -> !lasting.contains(file))
        .forEach(file -> unsaved.add(file + ", which is missing, unreadable or in /run"));
    // The keys are listed by themselves, so that their loss raises an alarm.
    return new ApiServerFiles(
        lasting.stream()
            .filter(path -> keys.contains(path) || !isCovered(path, lasting))
            .sorted()
            .toList(),
        unsaved);
  }

  private static Optional<ServiceUnit> findUnit(
      LocalApiServer server, Map<String, String> environment) throws IOException {
    Optional<Path> process = server.findProcess();
    return process.isPresent() ? ServiceUnit.findOf(process.get(), environment) : Optional.empty();
  }

  /// A link to a listed folder, such as kubespray's `pki`, would come back as a second copy.
  private static boolean isCovered(Path path, List<Path> all) {
    List<Path> folders =
        all.stream()
            .filter(one -> !one.equals(path) && Files.isDirectory(one) && !isLinkTo(one, all))
            .toList();
    return isLinkTo(path, all) || folders.stream().anyMatch(path::startsWith);
  }

  private static boolean isLinkTo(Path path, List<Path> all) {
    try {
      return Files.isSymbolicLink(path)
          && Files.isDirectory(path)
          && all.contains(path.toRealPath());
    } catch (IOException gone) {
      return false;
    }
  }
}
