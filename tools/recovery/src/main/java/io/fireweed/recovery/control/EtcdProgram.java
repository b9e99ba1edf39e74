package io.fireweed.recovery.control;

import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.process.EtcdFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the release of the etcd program that a start would run.
final class EtcdProgram {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Pattern VERSION = Pattern.compile("etcd Version: (\\d+\\.\\d+)");
  private static final Pattern PATH =
      Pattern.compile("(?<![^\\s'\"])/[^\\s'\"]*/etcd(?![^\\s'\"])");

  /// Elsewhere in a line, the word may be an argument of a container runtime.
  private static final Pattern ON_THE_PATH =
      Pattern.compile("(?m)^[ \\t]*(?:(?:exec|nohup|setsid) +)*etcd\\s");

  private EtcdProgram() {}

  /// {@return the release, if the start commands and the scripts that they name have exactly one
  /// program that is called `etcd`} That program is run with `--version`.
  static Optional<EtcdRelease> findRelease(
      List<EtcdFlags> commands, Map<String, String> environment) throws IOException {
    List<String> programs =
        commands.stream()
            .flatMap(command -> command.words().stream())
            .filter(word -> word.startsWith("/") && Files.isRegularFile(RawWords.path(word)))
            .flatMap(file -> file.endsWith("/etcd") ? Stream.of(file) : programsIn(file))
            .distinct()
            .toList();
    if (programs.size() != 1) {
      return Optional.empty();
    }
    return VERSION
        .matcher(
            new SystemQuery(environment, LIMIT)
                .ask(ShellWord.of(programs.getFirst()), "--version")
                .text())
        .results()
        .findFirst()
        .flatMap(found -> EtcdRelease.find(found.group(1)));
  }

  private static Stream<String> programsIn(String file) {
    String script = EtcdFlags.text(RawWords.path(file)).replaceAll("(?m)^\\s*#.*", "");
    if (script.indexOf(0) >= 0) {
      return Stream.empty();
    }
    return Stream.concat(
        PATH.matcher(script)
            .results()
            .map(MatchResult::group)
            .filter(path -> Files.isRegularFile(RawWords.path(path)))
            .filter(path -> Files.isExecutable(RawWords.path(path))),
        Stream.of("etcd").filter(_ -> ON_THE_PATH.matcher(script).find()));
  }
}
