package io.fireweed.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `./dev install`, then projects outside the checkout with the lines of the manual. Their
/// libraries come from Maven Central.
@Tag("packages")
@Tag("release")
class OutsideProjectsIT {
  private static final Path ROOT = Path.of(System.getProperty("fireweed.root", "../.."));
  private static final Path SOURCES = ROOT.resolve("member/embedded/src/test/resources/outside");
  private static final String JDK = System.getProperty("java.home");
  private static final String JETCD = "io.etcd:jetcd-core:0.8.6";
  private static final String JUNIT_5 = "org.junit.jupiter:junit-jupiter:5.13.4";
  private static final String JUNIT_6 = "org.junit.jupiter:junit-jupiter:6.1.3";
  private static final String MEMBER_LOG = "INFO io.fireweed.server.";

  @TempDir static Path repository;
  @TempDir Path project;

  /// Into a repository that shares all with the developer's, except what is ours.
  @BeforeAll
  static void install() throws IOException {
    Path usual = Path.of(System.getProperty("user.home"), ".m2/repository");
    linkAllBut("io", usual, repository);
    linkAllBut("fireweed", usual.resolve("io"), Files.createDirectory(repository.resolve("io")));
    run(ROOT + "/dev", "install", local());
  }

  /// JUnit would warn of each link that it removes.
  @AfterAll
  static void unlink() throws IOException {
    try (Stream<Path> entries = Files.walk(repository, 2)) {
      for (Path link : entries.filter(Files::isSymbolicLink).toList()) {
        Files.delete(link);
      }
    }
  }

  @Test
  void theJarHoldsNothingThatCanClashAndNamesWhatItHolds() throws IOException {
    String credits =
        Files.readString(
            ROOT.resolve("member/embedded/src/main/resources/META-INF/THIRD-PARTY.txt"));
    try (ZipFile jar = new ZipFile(jar())) {
      List<String> files =
          jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();

      assertThat(
              files.stream()
                  .filter(name ->
                      !name.matches(
                          "io/fireweed/(shaded|embedded|testkit/embedded|format/fault|server/config)/.*"
                              + "|META-INF/(services/|native/lib)io.fireweed.shaded.*|META-INF/.*LICENSE.*")))
          .containsOnly(
              "META-INF/MANIFEST.MF",
              "META-INF/NOTICE",
              "META-INF/NOTICE.txt",
              "META-INF/THIRD-PARTY.txt");
      assertThat(files.stream().filter(name -> name.matches(".*/(testkit/sim|fixtures|junit)/.*")))
          .isEmpty();
      assertThat(credits)
          .contains(
              files.stream()
                  .filter(name -> name.startsWith("io/fireweed/shaded/"))
                  .map(name -> String.join(".", List.of(name.split("/")).subList(3, 5)))
                  .distinct()
                  .toList());
    }
  }

  @Test
  void itRunsAloneAndPrintsOnlyWarnings() throws IOException {
    String said = run(JDK + "/bin/java", "-cp", jar(), SOURCES + "/Starts.java", "member");

    assertThat(said).containsPattern("^(\\d+\\n){6}").doesNotContain("SLF4J", "INFO");
  }

  @Test
  void itStandsAfterJetcdAndJUnit6AndLogsToSlf4j2() throws IOException {
    String theirs = xml(JETCD, JUNIT_6, "org.slf4j:slf4j-simple:2.0.20");

    assertThat(maven("JetcdTest", "", theirs + ours())).contains(MEMBER_LOG);
  }

  @Test
  @Tag("soak")
  void itStandsBeforeJUnit5AndJetcd() throws IOException {
    maven("JetcdTest", "", ours() + xml(JUNIT_5, JETCD));
  }

  @Test
  @Tag("soak")
  void itsBomLeavesAnOlderGrpcAndNettyAlone() throws IOException {
    String processor = System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64";
    String epoll =
        xml("io.netty:netty-transport-native-epoll:4.1.100.Final")
            .replace("</version>", "</version><classifier>linux-" + processor + "</classifier>");
    String theirs = xml(JUNIT_5, "io.grpc:grpc-netty:1.60.0", "io.grpc:grpc-services:1.60.0");

    maven(
        "GrpcTest",
        manual("fireweed-bom<"),
        ours().replaceFirst("<version>.*</version>", "") + theirs + epoll);
  }

  @Test
  @Tag("soak")
  void itServesTestNgWithoutJUnitAndLogsToSlf4j1() throws IOException {
    String theirs = xml("org.slf4j:slf4j-simple:1.7.36", "org.testng:testng:7.12.0");

    assertThat(maven("NoJUnitTest", "", ours() + theirs)).contains(MEMBER_LOG);
  }

  @Test
  @Tag("soak")
  void gradleTakesTheLinesOfTheManual() throws IOException {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "gradle"))),
        "no gradle on the PATH");
    copyTest("JetcdTest");
    Files.writeString(
        project.resolve("build.gradle"),
        """
        plugins { id("java") }
        %s
        dependencies {
          testImplementation("%s", "%s")
          testRuntimeOnly("org.junit.platform:junit-platform-launcher")
        }
        tasks.test { useJUnitPlatform() }
        """
            .formatted(manual("mavenLocal"), JETCD, JUNIT_5));

    run("gradle", "--no-daemon", local(), "-p", project.toString(), "test");

    assertThat(project.resolve("build/test-results/test/TEST-JetcdTest.xml"))
        .content()
        .contains("tests=\"1\" skipped=\"0\" failures=\"0\"");
  }

  /// {@return the output of a build whose tests ran and passed}
  private String maven(String test, String managed, String dependencies) throws IOException {
    copyTest(test);
    Path pom = project.resolve("pom.xml");
    Files.writeString(
        pom, Files.readString(SOURCES.resolve("project.xml")).formatted(managed, dependencies));
    return run("mvn", "-B", "-q", local(), "-f", pom.toString(), "test");
  }

  private void copyTest(String test) throws IOException {
    Files.writeString(
        Files.createDirectories(project.resolve("src/test/java")).resolve(test + ".java"),
        Files.readString(SOURCES.resolve(test + ".java"))
            .replace("// The lines of the manual.", manual("@BeforeClass")));
  }

  /// {@return the first block of code in the manual that has these words}
  private static String manual(String words) throws IOException {
    return Pattern.compile("(?s)```\\w+\\n(.*?)```")
        .matcher(Files.readString(ROOT.resolve("docs/server/embedded.md")))
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(words))
        .findFirst()
        .orElseThrow();
  }

  private static String ours() throws IOException {
    return manual("fireweed-embedded<");
  }

  private static String xml(String... coordinates) {
    return String.join("\n", coordinates)
        .replaceAll(
            "(.+):(.+):(.+)",
            "<dependency><groupId>$1</groupId><artifactId>$2</artifactId>"
                + "<version>$3</version></dependency>");
  }

  private static String jar() throws IOException {
    try (Stream<Path> files = Files.walk(repository.resolve("io/fireweed/fireweed-embedded"))) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".jar"))
          .findAny()
          .orElseThrow();
    }
  }

  private static String local() {
    return "-Dmaven.repo.local=" + repository;
  }

  private static String run(String... command) {
    ProgramRun run =
        ProgramRun.of(List.of(command), Map.of("JAVA_HOME", JDK), Duration.ofMinutes(30))
            .requireSuccess();
    return run.out() + run.err();
  }

  private static void linkAllBut(String name, Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      try (Stream<Path> entries = Files.list(from)) {
        for (Path entry : entries.filter(each -> !each.endsWith(name)).toList()) {
          Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
        }
      }
    }
  }
}
