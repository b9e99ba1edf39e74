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
import java.util.stream.IntStream;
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

  private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da)?sh");

  private EtcdProgram() {}

  /// {@return the release, if `member.start`, its units and the scripts that they run have exactly
  /// one program that is called `etcd`} That program is run with `--version`.
  static Optional<EtcdRelease> findRelease(
      String start, List<EtcdFlags> commands, Map<String, String> environment) throws IOException {
    List<String> programs =
        Stream.concat(onThePath(start), commands.stream().flatMap(EtcdProgram::programsOf))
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

  /// Files that are not run are not read, because a log may quote etcd's usage.
  private static Stream<String> programsOf(EtcdFlags command) {
    List<String> words = command.words();
    return IntStream.range(0, words.size())
        .filter(i -> isProgram(words.get(i)) || (i > 0 && isScript(words.get(i - 1), words.get(i))))
        .mapToObj(words::get)
        .flatMap(file -> file.endsWith("/etcd") ? Stream.of(file) : programsIn(file));
  }

  private static boolean isProgram(String word) {
    return isFile(word) && Files.isExecutable(RawWords.path(word));
  }

  private static boolean isScript(String before, String word) {
    return isFile(word) && (SHELL.matcher(before).matches() || word.endsWith(".sh"));
  }

  private static boolean isFile(String word) {
    return word.startsWith("/") && Files.isRegularFile(RawWords.path(word));
  }

  private static Stream<String> onThePath(String script) {
    return Stream.of("etcd").filter(_ -> ON_THE_PATH.matcher(script).find());
  }

  private static Stream<String> programsIn(String file) {
    String script = EtcdFlags.text(RawWords.path(file)).replaceAll("(?m)^\\s*#.*", "");
    if (script.indexOf(0) >= 0) {
      return Stream.empty();
    }
    return Stream.concat(
        PATH.matcher(script).results().map(MatchResult::group).filter(EtcdProgram::isProgram),
        onThePath(script));
  }
}
