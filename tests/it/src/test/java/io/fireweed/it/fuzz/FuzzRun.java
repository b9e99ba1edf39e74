package io.fireweed.it.fuzz;

import io.fireweed.fixtures.FuzzTarget;
import io.fireweed.format.checksum.Fnv1a64;
import io.fireweed.it.Checkout;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One target under Jazzer, in a JVM of its own. A finding is an exception that is no refusal, an
/// input that takes over 10 s, or one that needs over 256 MB of heap or of direct memory.
///
/// In the folder, `corpus` has the inputs from which the next run goes on, `findings` those that
/// failed, and `log` what Jazzer printed. A run first tries the findings of the one before.
///
/// @param type the name of the target's class
/// @param maxFindings after how many different exceptions the run ends
record FuzzRun(String type, Path folder, String classPath, int maxFindings) {
  /// For the start of a JVM and its first pass over a corpus, on a busy machine.
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /// Jazzer reads every class on its path before it begins, within the target's heap.
  private static final Pattern UNUSED_LIBRARY =
      Pattern.compile(
          ".*/(bytebuddy|archunit|awssdk|azure|commons-math3|vertx|etcd|projectreactor|assertj)/.*\\.jar");

  private static final Pattern FINDING =
      Pattern.compile("(?m)^(== Java Exception: |==\\d+== ?ERROR: ).*(\n\tat .*){0,8}");

  /// @param edgeCount how many edges of our code's flow the corpus reaches
  /// @param excerpt the findings in the log, or else its end
  record Result(
      long runCount, long edgeCount, int findingCount, int exitCode, Path log, String excerpt) {
    boolean isClean() {
      return exitCode == 0 && findingCount == 0 && runCount > 0;
    }
  }

  static FuzzRun of(String type, Path folder) {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(UNUSED_LIBRARY.asMatchPredicate().negate())
            .collect(Collectors.joining(File.pathSeparator));
    return new FuzzRun(type, folder, classPath, 20);
  }

  /// {@return a run that prefers the classes below `classes`, and ends at its first finding}
  FuzzRun withPlanted(Path classes) {
    return new FuzzRun(type, folder, classes + File.pathSeparator + classPath, 1);
  }

  Result run(Duration time) throws IOException, InterruptedException, ReflectiveOperationException {
    FuzzTarget target = JazzerEntry.targetOf(type);
    Path corpus = Files.createDirectories(folder.resolve("corpus"));
    Path findings = Files.createDirectories(folder.resolve("findings"));
    for (byte[] seed : target.seeds()) {
      Files.write(corpus.resolve("seed-%016x".formatted(Fnv1a64.of(seed, 0, seed.length))), seed);
    }
    for (Path earlier : filesIn(findings)) {
      Files.move(
          earlier, corpus.resolve(earlier.getFileName()), StandardCopyOption.REPLACE_EXISTING);
    }
    Path log = folder.resolve("log");
    Process jazzer =
        new ProcessBuilder(command(target, time))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!jazzer.waitFor(time.plus(PATIENCE).toSeconds(), TimeUnit.SECONDS)) {
      jazzer.destroyForcibly();
    }
    int exitCode = jazzer.waitFor();
    String said = Files.readString(log, StandardCharsets.ISO_8859_1);
    return new Result(
        lastNumber("(?m)^(?:#|stat::number_of_executed_units: )(\\d+)\\b", said),
        lastNumber(" cov: (\\d+)", said),
        filesIn(findings).size(),
        exitCode,
        log,
        excerpt(said));
  }

  private List<String> command(FuzzTarget target, Duration time) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-XX:+UseSerialGC",
        "-XX:+UseTransparentHugePages",
        "-XX:-OmitStackTraceInFastThrow",
        "-XX:+EnableDynamicAgentLoading",
        "-Djdk.attach.allowAttachSelf=true",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-Dfireweed.root=" + Checkout.root(),
        "-D" + JazzerEntry.TARGET + "=" + type,
        "-cp",
        classPath,
        "com.code_intelligence.jazzer.Jazzer",
        "--target_class=" + JazzerEntry.class.getName(),
        "--instrumentation_includes=io.fireweed.**",
        "--instrumentation_excludes=io.fireweed.api.**:io.fireweed.fixtures.**:io.fireweed.it.**",
        "--custom_hook_includes=io.fireweed.**",
        "--keep_going=" + maxFindings,
        "-timeout=10",
        "-report_slow_units=60",
        "-max_total_time=" + time.toSeconds(),
        "-max_len=" + target.maxInputBytes(),
        "-len_control=20",
        "-print_final_stats=1",
        "-artifact_prefix=findings/",
        "corpus");
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private static long lastNumber(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .reduce(0, (_, later) -> later);
  }

  private static String excerpt(String said) {
    String findings =
        FINDING.matcher(said).results().map(MatchResult::group).collect(Collectors.joining("\n"));
    return findings.isEmpty() ? said.substring(Math.max(0, said.length() - 2000)) : findings;
  }
}
