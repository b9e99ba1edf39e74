package io.fireweed.it.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The texts that spell out the version agree with the build.
@Tag("rules")
@Tag("gate")
class VersionTest {
  private static final Map<String, String> VERSION_IN_FILE =
      Map.of(
          ".mvn/maven.config", "-Drevision=(.*)",
          "CHANGELOG.md", "^# Changelog\\s+## (.*)",
          "foundation/host/src/main/java/io/fireweed/host/FireweedRelease.java", "return \"(.*)\";",
          "docs/server/embedded.md", "(?:<version>|fireweed-embedded[:-])(.+?)(?:[<\"]|\\.jar)",
          "packaging/kubernetes/agent/kustomization.yaml", "newTag: (.*)");

  @Test
  void everyTextNamesTheVersionOfTheBuild() throws IOException {
    assertAllName(Checkout.root(), Checkout.version());
  }

  @Test
  @Tag("release")
  void oneCommandChangesThemAllAndOnlyReleasesKeepTheirNotes(@TempDir Path copy)
      throws IOException {
    for (String name : VERSION_IN_FILE.keySet()) {
      copyInto(copy, name);
    }
    Path script = copyInto(copy, "packaging/version");

    for (String version : List.of("90.0.0-rc1", "90.0.0", "90.0.0", "90.1.0-SNAPSHOT")) {
      run(script, version).requireSuccess();
      assertAllName(copy, version);
    }
    for (String wrong : List.of("", "v1.0.0", "1.0", "1.0.0/", "1.0.0\n2")) {
      assertThat(run(script, wrong).exitCode()).as(wrong).isEqualTo(2);
    }
    assertThat(Files.readAllLines(copy.resolve("CHANGELOG.md")))
        .filteredOn(line -> line.startsWith("## 90."))
        .containsExactly("## 90.1.0-SNAPSHOT", "## 90.0.0");
  }

  private static void assertAllName(Path root, String version) throws IOException {
    for (Map.Entry<String, String> file : VERSION_IN_FILE.entrySet()) {
      String text = Files.readString(root.resolve(file.getKey()));
      assertThat(
              Pattern.compile(file.getValue()).matcher(text).results().map(found -> found.group(1)))
          .as("the version in %s, which ./dev version changes", file.getKey())
          .containsOnly(version);
    }
  }

  private static Path copyInto(Path folder, String name) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.copy(Checkout.root().resolve(name), folder.resolve(name));
  }

  private static ProgramRun run(Path script, String version) {
    return ProgramRun.of(
        List.of("sh", script.toString(), version), Map.of(), Duration.ofMinutes(3));
  }
}
