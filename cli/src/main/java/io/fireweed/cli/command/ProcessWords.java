package io.fireweed.cli.command;

import io.fireweed.format.text.RawWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Arguments and environment of this process as [RawWords], where the system tells their bytes.
public final class ProcessWords {
  private ProcessWords() {}

  /// {@return the arguments as they were typed}
  public static String[] typed(String[] words) {
    if (Arrays.stream(words).noneMatch(RawWords::isGarbled)) {
      return words;
    }
    List<String> all = read("cmdline");
    return all.size() < words.length
        ? words
        : all.subList(all.size() - words.length, all.size()).toArray(String[]::new);
  }

  static Map<String, String> environment() {
    Map<String, String> variables = new HashMap<>(System.getenv());
    if (variables.values().stream().anyMatch(RawWords::isGarbled)) {
      for (String variable : read("environ")) {
        String[] parts = variable.split("=", 2);
        variables.replace(parts[0], parts[parts.length - 1]);
      }
    }
    return variables;
  }

  /// Each word ends with a zero byte.
  private static List<String> read(String file) {
    try {
      String all = RawWords.text(Files.readAllBytes(Path.of("/proc/self", file)));
      List<String> words = List.of(all.split("\0", -1));
      return words.subList(0, words.size() - 1);
    } catch (IOException untold) {
      return List.of();
    }
  }
}
