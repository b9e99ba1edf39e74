package io.fireweed.agent;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.text.RawWords;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.EnvironmentFolder;
import io.fireweed.settings.Settings;
import io.fireweed.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;

/// Notices when the configuration, or a file that it names, has changed. It is not thread-safe.
final class ConfigurationWatch {
  private final Path file;
  private final Map<String, String> environment;
  private final FileWatch watch = new FileWatch();
  private List<Path> named = List.of();

  ConfigurationWatch(Path file, Map<String, String> environment) {
    this.file = file;
    this.environment = environment;
  }

  boolean hasChanged() {
    watch.look(named);
    return watch.hasChanged();
  }

  /// Like [#hasChanged], but does not wait until the files are steady.
  boolean differsNow() {
    return watch.differsNow(named);
  }

  /// Records the present state of the files, so that only later changes count. Returns the contents
  /// of the files that concern all clusters.
  FileContents noteReading() {
    SequencedSet<Path> shared = sharedFiles();
    // Keep watching the files that were named before, since one may be missing only for a moment.
    SequencedSet<Path> all = new LinkedHashSet<>(named);
    all.addAll(shared);
    try {
      all.addAll(SettingsFile.namedFiles(file, environment));
    } catch (Fault | IOException unread) {
      // The mistake is reported when the agent reads the settings.
    }
    named = List.copyOf(all);
    watch.look(named);
    watch.noteReading();
    return FileContents.of(shared);
  }

  /// {@return the settings that the file has now}
  Settings read() throws IOException {
    return KubeadmSettings.requireManifest(KubeadmSettings.read(file, environment));
  }

  boolean isUsableByGuard() {
    try {
      return KubeadmSettings.readOwn(file, environment).member().isPresent();
    } catch (Fault | IOException unusable) {
      return false;
    }
  }

  private SequencedSet<Path> sharedFiles() {
    SequencedSet<Path> all = new LinkedHashSet<>(List.of(file));
    Stream.of("AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE", "SSL_CERT_FILE")
        .map(environment::get)
        .filter(Objects::nonNull)
        .map(RawWords::path)
        .forEach(all::add);
    Optional.ofNullable(environment.get("HOME"))
        .ifPresent(home -> all.add(RawWords.path(home + "/.aws/credentials")));
    try {
      all.addAll(EnvironmentFolder.sources(environment));
      all.addAll(SettingsFile.sharedFiles(file, environment));
      all.addAll(KubeadmSettings.sources(KubeadmSettings.read(file, environment)));
    } catch (Fault | IOException unread) {
      // The mistake is reported when the agent reads the settings.
    }
    return all;
  }
}
