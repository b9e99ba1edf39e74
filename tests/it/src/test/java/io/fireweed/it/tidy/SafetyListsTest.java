package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The page on safety checks names the same checks as `recovery.safety`, in the same order.
@Tag("rules")
@Tag("gate")
class SafetyListsTest {
  private static final String SOURCES = "tools/recovery/src/main/java/io/fireweed/recovery/safety";
  private static final String PAGE = "docs/internals/safety-checks.md";
  private static final String SECTION = "## Which checks run when";

  /// The formatter indents a method's declaration by two spaces, and its body by more.
  private static final Pattern METHOD_OR_CHECK =
      Pattern.compile(
          "(?m)^  \\w[^=;(\\n]*?(?<method>\\w+)\\("
              + "|\\b(?:CHECKS|checks)\\s*\\.(?:run|ask)\\(\\s*(?:\"(?<name>[^\"]+)\",)?");

  private static final Pattern ROW = Pattern.compile("\\| `(\\w+)` \\| (.*) \\|");

  private record Check(String method, String name) {}

  @Test
  void thePageListsTheChecksOfEachClassInTheirOrder() throws IOException {
    Map<String, List<Check>> inCode = checksInCode();
    Map<String, List<Check>> onPage = checksOnPage();

    assertThat(onPage.keySet()).isNotEmpty().isEqualTo(inCode.keySet());
    inCode.forEach((type, checks) ->
        assertThat(onPage.get(type))
            .as("the table %s in %s", type, PAGE)
            .isNotEmpty()
            .containsExactlyElementsOf(checks));
  }

  private static Map<String, List<Check>> checksInCode() throws IOException {
    Map<String, List<Check>> checks = new TreeMap<>();
    try (Stream<Path> files = Files.list(Checkout.root().resolve(SOURCES))) {
      for (Path file : files.filter(one -> !one.endsWith("package-info.java")).toList()) {
        checks.put(file.getFileName().toString().replace(".java", ""), checksIn(file));
      }
    }
    return checks;
  }

  private static List<Check> checksIn(Path source) throws IOException {
    List<Check> checks = new ArrayList<>();
    String method = "";
    for (Matcher found = METHOD_OR_CHECK.matcher(Files.readString(source)); found.find(); ) {
      if (found.group("method") != null) {
        method = found.group("method");
      } else {
        assertThat(found.group("name"))
            .as("the name of a check in %s, which must be one string literal", method)
            .isNotNull();
        checks.add(new Check(method, found.group("name")));
      }
    }
    return checks;
  }

  /// Each class has a heading and a table, in which semicolons separate the checks of a method.
  private static Map<String, List<Check>> checksOnPage() {
    List<String> section =
        ProjectFiles.lines(Checkout.root().resolve(PAGE)).stream()
            .dropWhile(line -> !line.equals(SECTION))
            .skip(1)
            .takeWhile(line -> !line.startsWith("## "))
            .toList();
    Map<String, List<Check>> checks = new TreeMap<>();
    List<Check> table = new ArrayList<>();
    for (String line : section) {
      Matcher row = ROW.matcher(line);
      if (line.startsWith("### ")) {
        table = checks.computeIfAbsent(line.substring("### ".length()), _ -> new ArrayList<>());
      } else if (row.matches()) {
        for (String name : row.group(2).replace("`", "").split("; ", -1)) {
          table.add(new Check(row.group(1), name));
        }
      }
    }
    return checks;
  }
}
