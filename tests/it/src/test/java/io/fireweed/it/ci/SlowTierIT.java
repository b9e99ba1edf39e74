package io.fireweed.it.ci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.GateSample;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Slow;
import io.fireweed.it.Checkout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `./dev check --slow` in a small checkout with the parts `one`, `data` and `two`, in which a
/// script stands in for Maven and Java. That script explains variables such as `One=fail`.
@Slow
class SlowTierIT {
  private static final String CHECKOUT =
      """
      tests=tests/it/src/test/java/io/fireweed
      mkdir -p .ci bin docs tests/it/target $tests
      cp "$REAL/dev" "$REAL/.gitignore" .
      cp "$REAL/.ci/slow-tier.sh" .ci
      cp "$REAL/tests/it/src/test/resources/slow-tier/launch.sh" bin
      install "$REAL/tests/it/src/test/resources/slow-tier/run-tests" bin/mvn
      ln bin/mvn bin/java
      printf 'one OneIT\\ndata EarlyIT LateIT\\ntwo TwoIT\\n\\nlate LateIT\\n' >.ci/slow-parts.txt
      for name in One Early Late Two; do : >$tests/${name}IT.java; done
      touch code README.md docs/ui.png tests/it/target/class-path
      git init -q
      commit
      """;

  private static final String PRELUDE =
      """
      set -e; cd "$0"; PATH=$PWD/bin:$PATH
      unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE
      commit() { git add -A; git -c user.name=a -c user.email=a@example.org commit -q -m change; }
      slow() { sh -c 'DEV=$$ exec ./dev check --slow "$@"' sh "$@"; }
      """;

  @TempDir Path folder;

  @BeforeEach
  void makeCheckout() {
    assumeTrue(shell("command -v git").exitCode() == 0, "git is not installed");
    shell(CHECKOUT).requireSuccess();
  }

  @Test
  @GateSample
  void interruptedRunGoesOnAlthoughDocumentsHaveChanged() {
    shell("Late=interrupt slow");
    ProgramRun table = shell("slow --table");
    assertThat(table.exitCode()).isEqualTo(1);
    assertThat(results(table)).containsExactly("passed", "unfinished", "not run");

    ProgramRun run =
        shell(
            "echo a | tee README.md >docs/ui.png; commit; echo b | tee README.md >tests/it/a.md; slow");
    assertThat(classes(run)).containsExactly("Late", "Two");
    assertThat(run.requireSuccess().out()).endsWith("3 of 3.\n4 passed, 0 failed, 0 skipped\n");
  }

  @ParameterizedTest
  @CsvSource({"echo a >code; commit; slow data", "slow --afresh"})
  void finishedClassesAreForgottenWithOtherCodeOrAFreshStart(String call) {
    shell("Late=interrupt slow data");
    assertThat(classes(shell(call))).contains("Early", "Late");
  }

  @Test
  void failureStopsNoOtherPartAndAFixRepeatsOnlyItsPart() {
    ProgramRun failed = shell("One=fail slow");
    assertThat(results(failed)).containsExactly("failed", "passed", "passed");
    assertThat(failed.out()).endsWith("3 passed, 1 failed, 0 skipped\n");
    assertThat(folder.resolve(".fireweed/slow-logs/one.log")).content().contains("wrong answer");
    assertThat(classes(shell("slow"))).isEmpty();

    String before = shell("git rev-parse --short HEAD").out().strip() + " (other code)";
    String after = shell("echo a >code; commit; git rev-parse --short HEAD").out().strip();
    ProgramRun fixed = shell("slow").requireSuccess();
    assertThat(classes(fixed)).containsExactly("One");
    assertThat(column(fixed, 2)).containsExactly(after, before, before);
  }

  @Test
  void namedPartsRunInTheirOrderAndAnyFailureCounts() {
    ProgramRun run = shell("Two=fail slow two one");
    assertThat(classes(run)).containsExactly("Two", "One");
    assertThat(results(run)).containsExactly("failed", "passed");
    assertThat(run.exitCode()).isEqualTo(1);
  }

  @Test
  void changedCodeDoesNotPassWithoutAnyTest() {
    shell("slow; slow; echo a >code; commit; slow --table").requireSuccess();
    ProgramRun run = shell("slow");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("--afresh");
    assertThat(classes(shell("slow --afresh").requireSuccess())).hasSize(4);
  }

  @ParameterizedTest
  @CsvSource({
    "One=fail slow one, 1, failed",
    "One=skip slow one, 1, no test passed",
    "One=crash slow one, 1, ended early",
    "Late=exit slow data, 1, ended early",
    "slow one -Dseed=1, 0, narrowed (-Dseed=1)",
    "echo a >code; slow one, 0, uncommitted code",
    "touch new; slow one, 0, uncommitted code",
    "rm -rf .git; slow one, 0, uncommitted code",
    "One=edit slow one, 0, code changed meanwhile"
  })
  void flawedRunReplacesAPassAndDoesNotCount(String call, int exitCode, String result) {
    shell("slow").requireSuccess();
    ProgramRun run = shell(call);
    assertThat(run.exitCode()).isEqualTo(exitCode);
    assertThat(results(run)).containsExactly(result);
    assertThat(shell("slow --table").exitCode()).isEqualTo(1);
  }

  @Test
  void narrowedPartAndSelectionDoNotStandInForWholeParts() {
    shell("slow one -Dseed=1; slow late; slow two -Dtimes=2").requireSuccess();
    ProgramRun run = shell("slow").requireSuccess();
    assertThat(classes(run)).containsExactly("One", "Early", "Late");
    assertThat(results(run)).containsExactly("passed", "passed", "passed (-Dtimes=2)");
  }

  @Test
  void skippedTestsAreCountedByReason() {
    assertThat(column(shell("Late=skip slow data").requireSuccess(), 8))
        .containsExactly("2: needs \"etcd\"; 1: no reason given in LateIT");
  }

  @Test
  void latestResultOfJoinedFilesCounts() {
    shell(
            """
            file=.fireweed/slow-results.tsv
            One=fail slow || sed 's/\t2[0-9]*-/\t1999-/' $file >.fireweed/other
            rm $file; slow one; cat .fireweed/other >>$file
            """)
        .requireSuccess();
    assertThat(results(shell("slow --table"))).containsExactly("passed", "passed", "passed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"three", "one nothing", "--afresh one", "--table one", "--tabel"})
  void wrongCallLeavesTheResults(String words) {
    shell("slow one").requireSuccess();
    assertThat(shell("slow " + words).exitCode()).isEqualTo(2);
    assertThat(results(shell("slow --table"))).containsExactly("passed", "not run", "not run");
  }

  private static List<String> classes(ProgramRun run) {
    return run.out()
        .lines()
        .filter(line -> line.startsWith("testing "))
        .map(line -> line.substring("testing ".length()))
        .toList();
  }

  private static List<String> results(ProgramRun run) {
    return column(run, 3);
  }

  private static List<String> column(ProgramRun run, int number) {
    return run.out()
        .lines()
        .filter(line -> line.startsWith("|"))
        .skip(2)
        .map(line -> line.split("\\|", -1)[number].strip())
        .toList();
  }

  private ProgramRun shell(String script) {
    return ProgramRun.of(
        List.of("sh", "-c", PRELUDE + script, folder.toString()),
        Map.of("REAL", Checkout.root().toString(), "GIT_CONFIG_GLOBAL", "/dev/null"),
        Duration.ofMinutes(2));
  }
}
