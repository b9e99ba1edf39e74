package io.fireweed.recovery.control;

import io.fireweed.recovery.process.EtcdFlags;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the scripts that a unit's `Exec*` lines run and that no package owns, and the scripts that
/// those run or source in turn. Nothing is run, so a path that a script computes is not found,
/// unless `dirname` gives its own folder.
///
/// A word names a script if its file begins with `#!`, or is a text that is given to an
/// interpreter.
final class UnitScripts {
  private static final int MAX_SCRIPTS = 100;

  /// A larger file is a program, and would crowd the certificates out of the saved files.
  private static final long MAX_BYTES = 1 << 20;

  private static final int SAMPLE_BYTES = 1024;

  private static final Pattern COMMAND =
      Pattern.compile("(?m)^Exec\\w+=\\{ path=(.*?) ; argv\\[]=(.*?) ; ignore_errors=");
  private static final Pattern FOLDER = Pattern.compile("(?m)^WorkingDirectory=[-!]?(/.*)");
  private static final Pattern OWN_FOLDER = Pattern.compile("\\$\\(dirname [^()]*\\)\"?");
  private static final Pattern WORD = Pattern.compile("[^\\s;&|()<>'\"`=]+");
  private static final Pattern INTERPRETER =
      Pattern.compile("\\.|source|(.*/)?((ba|da|a|k|z)?sh|python[\\d.]*|perl|ruby)");

  /// Packages install files there for the operator to edit.
  private static final List<Path> SETTINGS =
      List.of(Path.of("/etc/default"), Path.of("/etc/sysconfig"));

  private final String shown;
  private final Packages packages;
  private final Path folder;
  private final SequencedSet<Path> found = new LinkedHashSet<>();

  interface Packages {
    boolean own(Path file) throws IOException;
  }

  /// @param shown what `systemctl show` prints
  UnitScripts(String shown, Packages packages) {
    this.shown = shown;
    this.packages = packages;
    this.folder =
        Path.of(FOLDER.matcher(shown).results().findFirst().map(one -> one.group(1)).orElse("/"));
  }

  List<Path> find() throws IOException {
    for (MatchResult command : COMMAND.matcher(shown).results().toList()) {
      // Only this field shows where a path with blanks ends.
      consider(command.group(1), false);
      readCommand(command.group(2));
    }
    return List.copyOf(found);
  }

  private void readCommand(String line) throws IOException {
    boolean isInterpreted = false;
    for (MatchResult match : WORD.matcher(UnitSettings.expand(line, shown)).results().toList()) {
      String word = match.group();
      if (!word.startsWith("-")) {
        consider(word, isInterpreted);
        isInterpreted = INTERPRETER.matcher(word).matches();
      }
    }
  }

  private void consider(String word, boolean isInterpreted) throws IOException {
    Optional<Path> script =
        findPath(word)
            .filter(_ -> found.size() < MAX_SCRIPTS && (isInterpreted || word.contains("/")))
            .filter(file -> !found.contains(file) && isScript(file, isInterpreted))
            .filter(file -> !isOfFireweed(file));
    if (script.isEmpty()
        || (SETTINGS.stream().noneMatch(script.get()::startsWith) && packages.own(script.get()))) {
      return;
    }
    found.add(script.get());
    String own = Matcher.quoteReplacement(String.valueOf(script.get().getParent()));
    for (String line : EtcdFlags.text(script.get()).lines().toList()) {
      if (!line.strip().startsWith("#")) {
        readCommand(OWN_FOLDER.matcher(line).replaceAll(own));
      }
    }
  }

  private Optional<Path> findPath(String word) {
    try {
      return Optional.of(folder.resolve(word).normalize());
    } catch (InvalidPathException noPath) {
      return Optional.empty();
    }
  }

  private static boolean isScript(Path file, boolean isInterpreted) {
    // Reading a file of the kernel may block or have an effect.
    if (Stream.of("/proc", "/sys", "/dev").anyMatch(file::startsWith)
        || !Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(SAMPLE_BYTES), StandardCharsets.ISO_8859_1);
      return Files.size(file) <= MAX_BYTES
          && (start.startsWith("#!") || (isInterpreted && start.indexOf(0) < 0));
    } catch (IOException unreadable) {
      return false;
    }
  }

  /// A new machine installs Fireweed before it restores files, maybe in a later release.
  private static boolean isOfFireweed(Path file) {
    try {
      Path real = file.toRealPath();
      return file.endsWith("fireweed")
          || (Files.exists(real.resolveSibling("fireweed"))
              && Files.exists(real.resolveSibling("launch.sh")));
    } catch (IOException gone) {
      return false;
    }
  }
}
