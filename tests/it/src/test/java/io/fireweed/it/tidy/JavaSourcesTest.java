package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What holds for every Java source.
@Tag("rules")
@Tag("gate")
class JavaSourcesTest {
  private static final Pattern LAYOUT_TABLE =
      Pattern.compile("^\\s*/// \\| *offset *\\| *(size|length) *\\|.*\\| *unit *\\|.*");

  private static List<Path> sources() {
    List<Path> sources = ProjectFiles.withExtension("java");
    assertThat(sources).hasSizeGreaterThan(50);
    return sources;
  }

  @Test
  void everyFormatNamesItsSource() {
    List<String> wrong = new ArrayList<>();
    int formats = 0;
    for (Path file : sources()) {
      List<String> lines = ProjectFiles.lines(file);
      boolean format =
          ProjectFiles.name(file).matches("foundation/format/.*Format\\.java")
              || lines.stream().anyMatch(line -> LAYOUT_TABLE.matcher(line).matches());
      if (format) {
        formats++;
        if (lines.stream().noneMatch(line -> line.matches(".*\\bSource:( .*|$)"))) {
          wrong.add(ProjectFiles.name(file));
        }
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(formats).as("formats looked at").isPositive();
  }

  /// The formatter breaks a documentation line that is too long into a plain comment.
  @Test
  void noDocumentationWasBrokenByTheFormatter() {
    List<String> wrong = new ArrayList<>();
    for (Path file : sources()) {
      List<String> lines = ProjectFiles.lines(file);
      for (int i = 1; i < lines.size(); i++) {
        String before = lines.get(i - 1).strip();
        String line = lines.get(i).strip();
        if (before.startsWith("///") && line.startsWith("// ")) {
          wrong.add(ProjectFiles.name(file) + ": " + line);
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void everyPackageHasAMapThatForbidsNull() {
    TreeSet<String> wrong = new TreeSet<>();
    for (Path file : sources()) {
      Path folder = file.getParent();
      Path map = folder.resolve("package-info.java");
      Path mainMap = Path.of(map.toString().replace("/src/test/java/", "/src/main/java/"));
      // A step of the build is one file, in no package.
      if (!folder.endsWith("src/build") && !isMap(map) && !isMap(mainMap)) {
        wrong.add(ProjectFiles.name(folder));
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static boolean isMap(Path file) {
    if (!Files.exists(file)) {
      return false;
    }
    List<String> lines = ProjectFiles.lines(file);
    return lines.contains("@NullMarked") && lines.getFirst().startsWith("///");
  }

  /// The build runs classes by name: tests under another name would never run.
  @Test
  void everyTestIsInAClassThatTheBuildRuns() {
    List<String> wrong = new ArrayList<>();
    for (Path file : sources()) {
      String name = file.getFileName().toString();
      boolean tests =
          ProjectFiles.lines(file).stream()
              .anyMatch(
                  line -> line.strip().matches("@(Test|ParameterizedTest|RepeatedTest)\\b.*"));
      if (tests && !name.matches(".*(Test|IT|Contract)\\.java")) {
        wrong.add(ProjectFiles.name(file));
      }
    }
    assertThat(wrong).isEmpty();
  }
}
