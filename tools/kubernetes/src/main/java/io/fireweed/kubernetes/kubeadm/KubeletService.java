package io.fireweed.kubernetes.kubeadm;

import io.fireweed.format.text.HumanText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// How systemd starts the kubelet, and so which files the kubelet needs.
///
/// It reads the unit's files, because a pod can neither ask systemd nor see the kubelet's process.
/// Without a unit, kubeadm's usual files are assumed.
public final class KubeletService {
  private static final String UNIT = "kubelet.service";

  /// A file in an earlier folder hides one of the same name in a later folder.
  private static final List<String> UNIT_FOLDERS =
      List.of("/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system");

  private static final List<String> FILE_FLAGS =
      List.of(
          "config",
          "config-dir",
          "kubeconfig",
          "cert-dir",
          "client-ca-file",
          "tls-cert-file",
          "tls-private-key-file",
          "image-credential-provider-config");

  private static final Pattern SETTING = Pattern.compile("(?m)^[ \\t]*(\\w+)[ \\t]*=(.*)");
  private static final Pattern VARIABLE =
      Pattern.compile("(?m)^[ \\t]*(\\w+)[ \\t]*=[ \\t]*(\"[^\"]*\"|'[^']*'|.*)");
  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"']++)++");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(\\w+)}?");

  private final KubeadmFolder folder;
  private final List<Path> unitFiles;
  private final List<Path> environmentFiles;
  private final String command;

  public KubeletService(KubeadmFolder folder) throws IOException {
    this.folder = folder;
    this.unitFiles = findUnitFiles(folder);
    String unit = read(unitFiles);
    this.environmentFiles =
        values(unit, "EnvironmentFile").stream()
            .flatMap(name -> findPath(folder, name.replaceFirst("^-", "")).stream())
            .toList();
    this.command = commandOf(unit, read(environmentFiles));
  }

  /// {@return the folders in which the unit is looked for}
  public static List<Path> unitFolders(KubeadmFolder folder) {
    return UNIT_FOLDERS.stream().map(Path::of).map(folder::resolve).toList();
  }

  /// {@return the file without which the kubelet does not start}
  public Path configuration() {
    return findFlagPath("config").orElse(folder.resolve(Path.of("/var/lib/kubelet/config.yaml")));
  }

  /// {@return what a new machine needs besides the kubelet's package; some of it may be absent}
  public List<Path> files() throws IOException {
    return Stream.of(
            localUnit(),
            environmentFiles,
            FILE_FLAGS.stream().flatMap(flag -> findFlagPath(flag).stream()).toList(),
            configuredFiles())
        .flatMap(List::stream)
        .toList();
  }

  /// {@return the files and folders whose change may change [#files]}
  public List<Path> sources() {
    return Stream.of(localUnit(), unitFiles, environmentFiles, List.of(configuration()))
        .flatMap(List::stream)
        .toList();
  }

  private List<Path> localUnit() {
    return Stream.of(UNIT, UNIT + ".d").map(unitFolders(folder).getFirst()::resolve).toList();
  }

  private List<Path> configuredFiles() throws IOException {
    if (!Files.isRegularFile(configuration())) {
      return List.of();
    }
    YamlPart settings = YamlPart.parse(YamlPart.read(configuration()), configuration());
    return Stream.of(
            settings.at("tlsCertFile"),
            settings.at("tlsPrivateKeyFile"),
            settings.at("authentication", "x509", "clientCAFile"))
        .flatMap(name -> findPath(folder, name.text()).stream())
        .toList();
  }

  private Optional<Path> findFlagPath(String flag) {
    return Pattern.compile("\\s--" + flag + "(?:=|\\s+)(\\S*)")
        .matcher(command)
        .results()
        .reduce((_, later) -> later)
        .flatMap(found -> findPath(folder, found.group(1)));
  }

  private static Optional<Path> findPath(KubeadmFolder folder, String name) {
    return name.startsWith("/") && name.indexOf(0) < 0
        ? Optional.of(folder.resolve(Path.of(name).normalize()))
        : Optional.empty();
  }

  /// {@return the unit, and then its drop-ins in the order of their names}
  private static List<Path> findUnitFiles(KubeadmFolder folder) throws IOException {
    SortedMap<String, Path> dropIns = new TreeMap<>();
    for (Path units : unitFolders(folder)) {
      KubeadmFolder.entries(units.resolve(UNIT + ".d")).stream()
          .filter(file -> file.toString().endsWith(".conf"))
          .forEach(file -> dropIns.putIfAbsent(String.valueOf(file.getFileName()), file));
    }
    return Stream.concat(
            unitFolders(folder).stream()
                .map(units -> units.resolve(UNIT))
                .filter(Files::isRegularFile)
                .limit(1),
            dropIns.values().stream())
        .toList();
  }

  /// {@return the text of those files that exist, without comments and with continued lines joined}
  private static String read(List<Path> files) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path file : files.stream().filter(Files::isRegularFile).toList()) {
      text.append(HumanText.decodeLeniently(YamlPart.readBytes(file))).append("\n\n");
    }
    return text.toString().replaceAll("(?m)^[ \\t]*[#;].*\\R", "").replaceAll("\\\\\\R", " ");
  }

  /// An empty value makes systemd forget the values before it.
  private static List<String> values(String unit, String name) {
    List<String> values =
        SETTING
            .matcher(unit)
            .results()
            .filter(line -> line.group(1).equals(name))
            .map(line -> line.group(2).strip())
            .toList();
    return values.subList(values.lastIndexOf("") + 1, values.size());
  }

  private static String commandOf(String unit, String environment) {
    Map<String, String> variables = new HashMap<>();
    WORD.matcher(String.join(" ", values(unit, "Environment")))
        .results()
        .map(word -> unquoted(word.group()).split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> variables.put(parts[0], parts[1]));
    VARIABLE
        .matcher(environment)
        .results()
        .forEach(line -> variables.put(line.group(1), line.group(2)));
    return unquoted(
        REFERENCE
            .matcher(String.join(" ", values(unit, "ExecStart")))
            .replaceAll(
                name -> Matcher.quoteReplacement(variables.getOrDefault(name.group(1), ""))));
  }

  private static String unquoted(String text) {
    return text.replaceAll("[\"']", "");
  }
}
