package io.fireweed.setup.discover;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.text.Json;
import io.fireweed.kubernetes.key.CompactionKey;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import io.fireweed.recovery.kubeadm.KubeadmSettings;
import io.fireweed.settings.KeepSettings;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The part of a new configuration that comes from this machine's etcd.
///
/// @param usualName of the cluster, unless the operator or the repository has another
/// @param place where the member's log can be read
/// @param member the YAML that describes the member; for [Recovery#BY_OTHER_TOOL], at most its
///   directories
/// @param access the YAML below `cluster`, without the name
/// @param mayWait the prefixes for `backup.may-wait`
public record ConfigurationDraft(
    Recovery recovery,
    String usualName,
    MemberDir place,
    String member,
    String access,
    List<Path> files,
    List<String> mayWait) {
  /// What Kubernetes writes even while nothing happens.
  public static final List<String> KUBERNETES_HEARTBEATS =
      List.of(
          "/registry/leases/", "/registry/masterleases/", "/registry/events/", CompactionKey.NAME);

  private static final String KEYS_ELSEWHERE = "  api-server-keys: elsewhere\n";

  private static final String SAME_DISK = "  same-disk: accept\n";

  /// How a lost cluster comes back.
  public enum Recovery {
    BY_COMMANDS,
    BY_STATIC_PODS,
    /// Fireweed cannot stop and start this etcd, and only provides the snapshot.
    BY_OTHER_TOOL
  }

  public ConfigurationDraft {
    files = List.copyOf(files);
    mayWait = List.copyOf(mayWait);
  }

  public static ConfigurationDraft ofKubeadm(KubeadmFolder folder) throws IOException {
    Settings.Member member = KubeadmSettings.describe(folder).member();
    return new ConfigurationDraft(
        Recovery.BY_STATIC_PODS,
        folder
            .find(Component.CONTROLLER_MANAGER)
            .flatMap(pod -> pod.findFlag("cluster-name"))
            .orElse("kubernetes"),
        member
            .walDir()
            .map(wal -> MemberDir.of(member.dataDir(), wal))
            .orElse(MemberDir.of(member.dataDir())),
        line("kubeadm", folder.path()),
        "",
        List.of(),
        KUBERNETES_HEARTBEATS);
  }

  /// {@return this with the setting that the API server's keys are kept outside the backups}
  public ConfigurationDraft withKeysElsewhere() {
    return withAccess(access + KEYS_ELSEWHERE);
  }

  ConfigurationDraft withAccess(String yaml) {
    return new ConfigurationDraft(recovery, usualName, place, member, yaml, files, mayWait);
  }

  /// The part of a new configuration that comes from the command line.
  ///
  /// @param variables for the store
  /// @param acceptsSameDisk whether the repository may be on the device of the only member's data
  public record Destination(
      String repository,
      String cluster,
      Optional<String> machineId,
      Map<String, String> variables,
      boolean acceptsSameDisk) {}

  /// {@return the whole configuration except its keys}
  public String text(Destination destination) {
    StringBuilder yaml = new StringBuilder(comment());
    yaml.append(line("repository", destination.repository())).append(member);
    yaml.append("cluster:\n").append(line("  name", destination.cluster())).append(access);
    yaml.append(backupSections(mayWait, destination.acceptsSameDisk()));
    destination.machineId().ifPresent(id -> yaml.append(line("machine-id", id)));
    yaml.append(files.isEmpty() ? "" : "files:\n" + listItems(files));
    return yaml + environmentSection(destination.variables());
  }

  /// {@return the sections `backup` and `keep`}
  static String backupSections(List<String> mayWait, boolean acceptsSameDisk) {
    String waiting =
        """
          # Writes to these keys are saved within 8 seconds, which spares most requests to the store.
          may-wait: [%s]
        """
            .formatted(String.join(", ", mayWait));
    String backup = (mayWait.isEmpty() ? "" : waiting) + (acceptsSameDisk ? SAME_DISK : "");
    return (backup.isEmpty() ? "" : "backup:\n" + backup) + KeepSettings.USUAL + "\n";
  }

  /// {@return the lines below `files`}
  public static String listItems(List<Path> files) {
    return files.stream().map(file -> "  - " + value(file) + "\n").collect(Collectors.joining());
  }

  /// {@return the section `environment`, or an empty text if there are no variables}
  public static String environmentSection(Map<String, String> variables) {
    StringBuilder yaml = new StringBuilder(variables.isEmpty() ? "" : "environment:\n");
    new TreeMap<>(variables).forEach((name, text) -> yaml.append(line("  " + name, text)));
    return yaml.toString();
  }

  private String comment() {
    return recovery == Recovery.BY_STATIC_PODS
        ? """
        # The same on every machine of the control plane. The member's name, directories, endpoints,
        # certificates and release are read from the manifests at each start, and when they change.
        """
        : """
        # Written for this machine by fireweed init --discover. A change of members needs no edit.
        # Edit it if this machine's etcd gets another name, address, directory or certificate path.
        """;
  }

  /// {@return a setting whose value is read back as it is given}
  public static String line(String key, Object text) {
    return key + ": " + value(text) + "\n";
  }

  /// {@return a setting for a shell command, in which the reader leaves variables alone}
  static String commandLine(String key, String command) {
    return key + ": " + quoted(command) + "\n";
  }

  private static String value(Object text) {
    return quoted(text.toString().replace("${", "$${"));
  }

  private static String quoted(String text) {
    if (text.matches("[a-z/][\\w./: -]*\\w") && !text.contains(": ") && !text.equals("null")) {
      return text;
    }
    return text.chars().anyMatch(Character::isISOControl)
        ? new Json().value(text).toString()
        : "'" + text.replace("'", "''") + "'";
  }
}
