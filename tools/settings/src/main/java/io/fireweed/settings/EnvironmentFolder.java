package io.fireweed.settings;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.RawWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Environment variables from a folder with one file for each, such as a mounted Secret. Unlike the
/// variables of a container, they can change without a restart.
public final class EnvironmentFolder {
  private static final String VARIABLE = "FIREWEED_ENVIRONMENT_DIR";

  private EnvironmentFolder() {}

  /// {@return the variables of the process, overridden by those in the folder that it names}
  static Map<String, String> addTo(Map<String, String> environment) throws IOException {
    Map<String, String> all = new HashMap<>(environment);
    for (Path file : files(environment)) {
      all.put(String.valueOf(file.getFileName()), SettingsText.readWithoutLineEnd(file));
    }
    return all;
  }

  /// {@return the folder and its files, which show when a variable is added or changed}
  public static List<Path> sources(Map<String, String> environment) throws IOException {
    return Stream.concat(findFolder(environment).stream(), files(environment).stream()).toList();
  }

  private static Optional<Path> findFolder(Map<String, String> environment) {
    return Optional.ofNullable(environment.get(VARIABLE))
        .filter(name -> !name.isEmpty())
        .map(RawWords::path);
  }

  private static List<Path> files(Map<String, String> environment) throws IOException {
    Optional<Path> folder = findFolder(environment);
    if (folder.isEmpty()) {
      return List.of();
    }
    if (!Files.isDirectory(folder.get())) {
      throw new RefusedException(
          VARIABLE + " names " + folder.get() + ", which is not a directory");
    }
    try (Stream<Path> entries = Files.list(folder.get())) {
      return entries
          .filter(file -> String.valueOf(file.getFileName()).matches("[A-Za-z_]\\w*"))
          .filter(Files::isRegularFile)
          .toList();
    }
  }
}
