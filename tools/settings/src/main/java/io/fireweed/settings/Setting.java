package io.fireweed.settings;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.DurationText;
import io.fireweed.format.text.RawWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// One value of the file and its place, checked when it is asked for.
///
/// A scalar is the text that was typed: the password `007` is no number.
///
/// @param name such as `cluster.tls.key`; empty for the whole file
record Setting(Path file, Map<String, String> environment, String name, Node node) {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\$\\{|\\$\\{(?:([A-Za-z_]\\w*)})?");

  private static final Duration SPAN_MAX = Duration.ofDays(3650);

  String where() {
    int line = node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
    return file + ": line " + line + (name.isEmpty() ? "" : ": " + name);
  }

  /// {@return the error for this setting, with its file and line}
  RefusedException invalid(String problem) {
    return new RefusedException(where() + ": " + problem);
  }

  /// {@return the error for a wrong value}
  RefusedException mistake(String expected, String found) {
    return invalid("expected " + expected + ", found " + found);
  }

  /// {@return a mistake that shows a short word as it was typed; not for secrets}
  RefusedException mistake(String expected) {
    return mistake(
        expected, literal().matches("[\\w .,+-]{1,16}") ? "'" + literal() + "'" : "another text");
  }

  Setting at(String otherName, Node other) {
    return new Setting(file, environment, otherName, other);
  }

  boolean isAbsent() {
    return node instanceof ScalarNode scalar
        && (scalar.getValue().isEmpty()
            || (scalar.isPlain() && scalar.getValue().matches("~|null")));
  }

  String kind() {
    return switch (node) {
      case ScalarNode _ -> isAbsent() ? "nothing" : "a text";
      case SequenceNode _ -> "a list";
      default -> "names with values";
    };
  }

  String literal() {
    if (!(node instanceof ScalarNode scalar) || isAbsent()) {
      throw mistake("a text", kind());
    }
    if (scalar.getValue().indexOf(0) >= 0) {
      throw mistake("a text", "a zero byte");
    }
    return scalar.getValue();
  }

  /// {@return the text with its variables filled in}
  String text() {
    return VARIABLE.matcher(literal()).replaceAll(found -> Matcher.quoteReplacement(expand(found)));
  }

  /// {@return the names of the variables in it}
  List<String> variables() {
    return VARIABLE
        .matcher(literal())
        .results()
        .map(found -> found.group(1))
        .filter(Objects::nonNull)
        .toList();
  }

  private String expand(MatchResult found) {
    if (found.group().startsWith("$$")) {
      return "${";
    }
    String variable = found.group(1);
    if (variable == null) {
      throw mistake("${NAME}, or $${ for these two characters themselves", "another ${");
    }
    String value = environment.getOrDefault(variable, "");
    if (value.isEmpty()) {
      throw invalid("the environment variable " + variable + " is unset or empty");
    }
    return value;
  }

  /// {@return the items of a list, or this one value}
  List<Setting> items() {
    if (!(node instanceof SequenceNode list)) {
      return List.of(this);
    }
    if (list.getValue().isEmpty()) {
      throw invalid("the list must not be empty");
    }
    return list.getValue().stream().map(item -> at(name, item)).toList();
  }

  /// {@return what this holds, if it is only `wrapper:` or a list around one value} People copy a
  /// section together with its heading.
  Setting unwrapped(String wrapper) {
    if (node instanceof SequenceNode list && list.getValue().size() == 1) {
      return at(name, list.getValue().getFirst());
    }
    return node instanceof MappingNode mapping
            && mapping.getValue().size() == 1
            && mapping.getValue().getFirst().getKeyNode() instanceof ScalarNode key
            && Section.folded(key.getValue()).equals(wrapper)
        ? at(wrapper, mapping.getValue().getFirst().getValueNode())
        : this;
  }

  /// {@return every value that is a text, at any depth}
  Stream<Setting> texts() {
    return switch (node) {
      case MappingNode mapping ->
          mapping.getValue().stream().flatMap(pair -> at(name, pair.getValueNode()).texts());
      case SequenceNode list -> list.getValue().stream().flatMap(item -> at(name, item).texts());
      default -> isAbsent() ? Stream.empty() : Stream.of(this);
    };
  }

  /// {@return the file of that name, if this is one}
  Optional<Path> findFile() {
    return findPath().filter(Files::isRegularFile);
  }

  Optional<Path> findPath() {
    try {
      return Optional.of(path());
    } catch (RefusedException noPath) {
      return Optional.empty();
    }
  }

  /// {@return the parts between commas or blanks, so that one variable can hold a list}
  List<String> words() {
    List<String> words =
        Pattern.compile("[^,\\s]+").matcher(text()).results().map(word -> word.group()).toList();
    if (words.isEmpty()) {
      throw invalid("the list must not be empty");
    }
    return words;
  }

  int count() {
    if (!text().matches("\\d{1,9}")) {
      throw mistake("a whole number from 0");
    }
    return Integer.parseInt(text());
  }

  Duration duration() {
    Duration span =
        DurationText.parse(text())
            .orElseThrow(() -> mistake("a duration such as 30s, 4m, 1h30m or 2d"));
    if (span.compareTo(Duration.ofMillis(1)) < 0 || span.compareTo(SPAN_MAX) > 0) {
      throw mistake("a duration from 1ms to " + SPAN_MAX.toDays() + "d");
    }
    return span.plusNanos(500_000).truncatedTo(ChronoUnit.MILLIS);
  }

  Path path() {
    return resolve(text());
  }

  /// {@return an absolute path; a relative one starts at the folder of the file}
  Path resolve(String path) {
    String home = environment.get("HOME");
    if (path.startsWith("~/") && home == null) {
      throw invalid("~/ needs the environment variable HOME, which is not set");
    }
    try {
      return file.toAbsolutePath()
          .normalize()
          .resolveSibling(
              RawWords.path(
                  path.startsWith("~/")
                      ? home + path.substring(1)
                      : path.replaceFirst("^\\./+", "")));
    } catch (InvalidPathException e) {
      throw mistake("a path");
    }
  }

  Path readableFile() {
    Path path = path();
    if (Files.isReadable(path) && !Files.isDirectory(path)) {
      return path;
    }
    // People paste a secret where the name of its file belongs.
    boolean isPath = text().matches("[.~]*/.{1,200}|.{1,200}\\.(pem|crt|key|conf|txt)");
    RefusedException unreadable =
        mistake(
            isPath ? "a readable file at " + path : "the name of a readable file in " + resolve(""),
            Files.isDirectory(path)
                ? "a directory"
                : Files.notExists(path) ? "no such file" : "no permission");
    throw isPath && name.startsWith("cluster.") && Files.notExists(path)
        ? new RefusedException(
            String.valueOf(unreadable.getMessage()),
            "if this machine has lost that file, restore it without this configuration, as docs/backup/files.md describes")
        : unreadable;
  }

  /// {@return the text of the file that this names, without the end of its last line}
  String fileText() throws IOException {
    String text = SettingsText.readWithoutLineEnd(readableFile());
    if (text.isEmpty()) {
      throw invalid("the file " + path() + " is empty");
    }
    return text;
  }
}
