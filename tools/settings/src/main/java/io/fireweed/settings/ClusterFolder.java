package io.fireweed.settings;

import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The folder `clusters-dir`, in which `NAME.yaml` has the settings of the cluster NAME.
///
/// The name comes from the file's name, so that a file which cannot be read still belongs to a
/// cluster. Files with other endings are ignored, such as certificates and the backups of editors.
/// So are hidden files, such as `..data` in a mounted ConfigMap. Symbolic links are followed.
public final class ClusterFolder {
  private static final Pattern FILE_NAME = Pattern.compile("(?is)([^.#~].*)\\.ya?ml");

  private final Path path;
  private final Map<String, String> environment;
  private final Set<String> listed;
  private final Optional<ClientOptions> usual;

  /// @param listed the names that the configuration itself has
  /// @param usual how a cluster is reached whose file has no endpoints
  ClusterFolder(Setting setting, Set<String> listed, Optional<ClientOptions> usual) {
    this.path = setting.path().normalize();
    this.environment = setting.environment();
    this.listed = Set.copyOf(listed);
    this.usual = usual;
    if (!Files.isDirectory(path)) {
      throw setting.mistake(
          "a directory at " + path, Files.exists(path) ? "a file" : "no such directory");
    }
  }

  public Path path() {
    return path;
  }

  /// {@return what each file says now, in the order of the names}
  public List<ClusterFile> readAll() throws IOException {
    return list().entrySet().stream().map(one -> read(one.getKey(), one.getValue())).toList();
  }

  /// {@return the files by the names of their clusters} Two files may claim one name.
  public SortedMap<String, List<Path>> list() throws IOException {
    SortedMap<String, List<Path>> files = new TreeMap<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
      for (Path file : entries) {
        findStem(file)
            .ifPresent(
                stem -> files.computeIfAbsent(printable(stem), _ -> new ArrayList<>()).add(file));
      }
    } catch (DirectoryIteratorException failure) {
      throw new IOException(path + ": " + failure.getMessage(), failure);
    }
    files.values().forEach(twins -> twins.sort(null));
    return files;
  }

  /// {@return the visible files that are neither a cluster's nor named by one}
  public List<Path> ignored(List<ClusterFile> read) throws IOException {
    Set<Path> named =
        read.stream()
            .filter(ClusterFile.Usable.class::isInstance)
            .flatMap(file -> ((ClusterFile.Usable) file).named().stream())
            .collect(Collectors.toSet());
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .filter(file -> findStem(file).isEmpty() && !named.contains(file))
          .filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    }
  }

  /// {@return what the files of one name in [#list] say}
  public ClusterFile read(String name, List<Path> files) {
    try {
      return parse(name, files);
    } catch (Fault | IOException mistake) {
      return new ClusterFile.Broken(
          name,
          Finding.of(
              mistake,
              Code.WRONG_SETTING,
              "correct or remove the file; a running agent reads it again by itself"));
    }
  }

  private ClusterFile parse(String name, List<Path> files) throws IOException {
    Path file = files.getFirst();
    String _ = Settings.folderName(findStem(file).orElseThrow(), file + ": the name");
    if (files.size() > 1 || listed.contains(name)) {
      throw new RefusedException(
          "%s: the name '%s' is also used by %s"
              .formatted(
                  file, name, files.size() > 1 ? files.getLast() : "the configuration itself"),
          "remove or rename one of the two");
    }
    // Opening a pipe would wait for its writer.
    if (!Files.isRegularFile(file)) {
      throw new RefusedException(
          file + (Files.exists(file) ? " is not a regular file" : " leads to no file"));
    }
    Setting whole =
        new Setting(file, environment, "", SettingsText.parseCluster(file)).unwrapped("cluster");
    return new ClusterFile.Usable(
        ClusterSection.readAs(name, whole, usual), SettingsFile.filesIn(whole).toList());
  }

  private static Optional<String> findStem(Path file) {
    Matcher name = FILE_NAME.matcher(String.valueOf(file.getFileName()));
    return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
  }

  /// A file whose name no cluster can have needs a name for its alarm.
  private static String printable(String stem) {
    return stem.strip().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9._-]", "_");
  }
}
