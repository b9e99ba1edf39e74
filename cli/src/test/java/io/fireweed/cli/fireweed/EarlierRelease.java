package io.fireweed.cli.fireweed;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The `fireweed` of an earlier commit, which is built once under `.fireweed/releases`.
record EarlierRelease(Path launcher) {
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(20);
  private static final Duration CALL_LIMIT = Duration.ofMinutes(3);

  /// {@return that of a commit} The test is skipped if this checkout does not have it.
  static EarlierRelease assume(String commit) throws IOException {
    ProgramRun top =
        shell("git cat-file -e \"$1^{commit}\" && git rev-parse --show-toplevel", commit);
    assumeTrue(
        top.exitCode() == 0, "takes git, and a checkout whose history has the commit " + commit);
    Path root = Path.of(top.out().strip());
    Path releases = Files.createDirectories(root.resolve(".fireweed/releases"));
    Path sources = releases.resolve(commit);
    if (!Files.exists(sources)) {
      Path part = Files.createTempDirectory(releases, "part-");
      shell(
              "git -C \"$1\" archive -o \"$3/all.tar\" \"$2\" && cd \"$3\" && tar -xf all.tar && rm all.tar",
              root.toString(),
              commit,
              part.toString())
          .requireSuccess();
      Files.move(part, sources);
    }
    EarlierRelease release = new EarlierRelease(sources.resolve("bin/fireweed"));
    release.run(BUILD_LIMIT, List.of("version")).requireExit(0);
    return release;
  }

  private static ProgramRun shell(String script, String... words) {
    return ProgramRun.of(
        Stream.concat(Stream.of("sh", "-c", script, "sh"), Stream.of(words)).toList(),
        Map.of(),
        CALL_LIMIT);
  }

  /// As [BackedUp#run].
  FireweedRun run(BackedUp repo, String verb, String point, String... more) {
    return run(CALL_LIMIT, repo.words(verb, point, (Object[]) more));
  }

  private FireweedRun run(Duration limit, List<Object> words) {
    ProgramRun run =
        ProgramRun.of(
            Stream.concat(Stream.of(launcher), words.stream()).map(Object::toString).toList(),
            Map.of("FIREWEED_BUILD", "on", "FIREWEED_ARCHIVE", "off"),
            limit);
    return new FireweedRun(run.exitCode(), run.out(), run.err());
  }
}
