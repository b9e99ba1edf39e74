package io.fireweed.agent;

import io.fireweed.archive.settings.EnvironmentFolder;
import io.fireweed.archive.settings.Settings;
import io.fireweed.archive.settings.SettingsFile;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.RawWords;
import io.fireweed.net.tls.FileStamp;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;

/// Notices when the configuration, or a file that it names, has changed. For one thread.
final class Reloading {
  private final Path file;
  private final Map<String, String> environment;
  private List<Path> named;
  private List<FileStamp> read;
  private List<FileStamp> last;

  Reloading(Path file, Map<String, String> environment) {
    this.file = file;
    this.environment = environment;
    this.named = files(List.of(file));
    this.read = FileStamp.of(named);
    this.last = read;
  }

  /// A certificate and its key are not replaced at one instant: a change counts when it has stood
  /// from one call to the next.
  boolean hasChanged() {
    List<FileStamp> before = last;
    last = FileStamp.of(named);
    return !last.equals(read) && last.equals(before);
  }

  /// {@return what the file says now}
  Settings read() throws IOException {
    // A file that is missing for a moment is still looked at.
    named = files(named);
    read = FileStamp.of(named);
    last = read;
    return KubeadmSettings.requireManifest(KubeadmSettings.read(file, environment));
  }

  private List<Path> files(List<Path> known) {
    SequencedSet<Path> all = new LinkedHashSet<>(known);
    Stream.of("AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE", "SSL_CERT_FILE")
        .map(environment::get)
        .filter(Objects::nonNull)
        .map(RawWords::path)
        .forEach(all::add);
    Optional.ofNullable(environment.get("HOME"))
        .ifPresent(home -> all.add(RawWords.path(home + "/.aws/credentials")));
    try {
      all.addAll(EnvironmentFolder.sources(environment));
      all.addAll(SettingsFile.namedFiles(file, environment));
      all.addAll(KubeadmSettings.sources(KubeadmSettings.read(file, environment)));
    } catch (Fault | IOException unread) {
      // Reading it tells what is wrong.
    }
    return List.copyOf(all);
  }
}
