package io.fireweed.cli.fireweed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Failures;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.hint.Hints;
import io.fireweed.fixtures.HintCheck;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.fault.UnavailableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of the commands in a hint. Words of a call are parted by blanks; `~` is a blank.
@Tag("restore")
class HintsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          points s3://b/p | points REPO | points s3://b/p
          points s3://b/p?region=x&timeout=1s | verify REPO | verify 's3://b/p?region=x&timeout=1s'
          points file:/it's~here | ls REPO@latest --history ID | ls 'file:/it'\\''s here@latest' --history ID
          points REPO | verify REPO | verify 'REPO'
          points rclone:r: | verify REPO | verify 'rclone:r:'
          recover status r -i k --cluster p | recover cancel REPO --id 1 | recover cancel r --id 1 --identity k --cluster p
          ls file:r@latest -c f --history h | points REPO | points file:r -c f
          ls file:r@latest --history h | diff REPO@rev:1 REPO@rev:2 | diff file:r@rev:1 file:r@rev:2 --history h
          recover r --history h | recover REPO --at rev:5 | recover r --at rev:5 --history h
          recover r --history h | recover REPO --lost NAME | recover r --lost NAME
          expire r --history h | ls REPO@latest | ls r@latest
          ls file:r@latest --history h | expire REPO --keep-last 1 | expire file:r --keep-last 1
          expire r -c f -i k | save REPO -c FILE | save r -c f
          expire r --keep-last 2 | expire REPO CLUSTER/MACHINE | expire r CLUSTER/MACHINE --keep-last 2
          expire r | save REPO -c FILE | save r -c CONFIGURATION
          node recover -c f --machine-id m --from d | node join | node join -c f --machine-id m --from d
          node recover -c f --from d | node join --from DIR | node join --from d -c f
          node recover -c f --from d | recover status | recover status d -c f
          node recover -c f --from d | salvage a b --output FILE | salvage a b --output FILE
          node recover -c f | doctor /data | doctor /data
          backup -c f | init NEW_REPO --encrypt | init NEW_REPO --encrypt
          diff file:a@latest file:b@latest | points REPO | points REPO
          points s3://id:secret@b/p | points REPO | points REPO
          points azblob://c/p?sig=secret | points REPO | points REPO
          points r -i old -i new | verify REPO | verify r --identity old --identity new
          points r -i AGE-SECRET-KEY-1X | verify REPO | verify r
          """)
  void aCommandGetsWhatItNeedsAndTakes(String call, String written, String printed) {
    assertThat(hint(call, "see: fireweed " + written)).isEqualTo("hint: see: fireweed " + printed);
    assertThat(hint(call, Advice.of("see: ").run("fireweed " + written)))
        .isEqualTo("hint: see: fireweed " + printed);
  }

  @Test
  void theWordsAroundACommandGivenAsDataDoNotChangeIt() {
    String advice = "if fireweed points REPO shows nothing there";
    assertThat(
            hint("node recover --machine-id m", Advice.of(advice + ": ").run("fireweed node join")))
        .isEqualTo("hint: " + advice + ": fireweed node join --machine-id m");
  }

  @Test
  void aCommandGivenAsDataIsPrintedLikeItsText() {
    Advice hint = Advice.of("see: ").run("fireweed verify REPO").and("; then retry");
    assertThat(hint("points r", hint))
        .isEqualTo("hint: see: fireweed verify r\n      then retry")
        .isEqualTo(hint("points r", hint.text()));
  }

  @Test
  void theRepositoryOfTheConfigurationIsNamed() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("f.yaml"),
            "repository: file:/backups\ncluster: {name: prod, endpoints: ['127.0.0.1:1']}\n");
    assertThat(hint("node join -c " + file, "first: fireweed recover cancel REPO"))
        .isEqualTo("hint: first: fireweed recover cancel file:/backups -c " + file);
    assertThat(hint("node join -i k -c " + file, "add: sed -n 's/^#> //p' KIT >>CONFIGURATION"))
        .isEqualTo("hint: add: sed -n 's/^#> //p' k >>" + file);
  }

  @Test
  void theGuardAsksForTheKitThatARecoveryNeeds() throws IOException {
    Path kit = folder.resolve("kit");
    FireweedRun.of("init", folder + "/r", "--encrypt", "--output", kit.toString());
    String keys = Files.readString(kit).replaceAll("(?m)^(?!#> ).*|^#> ", "");
    Path file =
        Files.writeString(
            folder.resolve("f.yaml"),
            "repository: r\ncluster: {name: prod, endpoints: ['127.0.0.1:1']}\n" + keys);

    assertThat(hint("node guard -c " + file, "run: fireweed node join"))
        .endsWith(file + " --identity KIT");
    assertThat(hint("node guard -i k -c " + file, "run: fireweed node join"))
        .endsWith(file + " --identity k");
  }

  @Test
  void eachCommandEndsItsLine() {
    assertThat(
            hint(
                "recover r",
                "or see fireweed verify REPO, then fireweed recover cancel REPO for a new plan."
                    + " Else: fireweed recover cancel REPO; fireweed recover REPO --at rev:5. Done"))
        .isEqualTo(
            """
            hint: or see: fireweed verify r
                  then: fireweed recover cancel r
                  for a new plan. Else: fireweed recover cancel r
                  fireweed recover r --at rev:5
                  Done\
            """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "copy it from the kit that fireweed init printed",
        "use one release of fireweed everywhere",
        "replace one by fireweed node join on its machine",
        "a later release wrote it: upgrade fireweed"
      })
  void aNameInASentenceStays(String text) {
    assertThat(hint("node recover -c f", text)).isEqualTo("hint: " + text);
  }

  @Test
  void otherMachinesAreNotGivenTheIdOfThisOne() {
    assertThat(hint("node join -c f --machine-id m --from d", "on each: fireweed node recover"))
        .isEqualTo("hint: on each: fireweed node recover -c f");
    assertThat(hint("node recover -c f --machine-id m", "on its machine: fireweed node join"))
        .endsWith("join -c f");
    assertThat(
            hint(
                "node join -c f --machine-id m --from d",
                Advice.of("run: ").runAnywhere("fireweed node recover")))
        .isEqualTo("hint: run: fireweed node recover -c f");
  }

  @Test
  void aCommandInTheMessageOfAFailureIsCompleted() {
    Action timingOut =
        _ -> {
          throw new UnavailableException(
              Code.NO_QUORUM,
              Advice.of("too late; else: ").run("fireweed recover cancel REPO").and("; or wait"),
              Advice.NONE);
        };
    assertThat(run("recover r", Map.of(), timingOut))
        .isEqualTo("Error: [no-quorum] too late; else: fireweed recover cancel r\n       or wait");
  }

  @Test
  void aStoredCommandOfAnotherReleaseStays() {
    assertThat(hint("points r", "see: fireweed newer REPO; or not"))
        .isEqualTo("hint: see: fireweed newer REPO; or not");
  }

  @Test
  void aBackupOfSeveralClustersNamesTheOneThatFailed() {
    Action failing =
        call ->
            Failures.tell(
                new RefusedException(
                    "no", Advice.of("try: ").run("fireweed save r -c FILE").and("; or wait")),
                Dialect.FIREWEED,
                Hints.about("events", call));
    assertThat(run("backup -c f", Map.of(), failing))
        .endsWith("hint: try: fireweed save r -c f --cluster events\n      or wait");
  }

  @Test
  void theIdentityOfAServiceIsNamed() {
    assertThat(
            run(
                "points r",
                Map.of("FIREWEED_IDENTITY", "/run/kit"),
                refusing("see: fireweed verify REPO")))
        .endsWith("fireweed verify r --identity /run/kit");
  }

  @Test
  void theSameCallIsSpelledOutUnlessItHoldsASecret() {
    Action denied =
        _ -> {
          throw new AccessDeniedException("db");
        };
    assertThat(run("get a~b --rev 3 -- -k", Map.of(), denied))
        .endsWith(": sudo fireweed get --rev 3 -- 'a b' -k");
    assertThat(run("save f --user root:secret", Map.of(), denied)).endsWith(": sudo fireweed ...");
  }

  @Test
  void whatWasTypedOrStoredStays() {
    String text = "next      see: fireweed points REPO; hint: REPO@latest";
    Action printing =
        call -> {
          call.terminal().out().println(text);
          call.terminal().err().println("Error: key " + text);
          return ExitCode.DONE;
        };
    assertThat(run("ls file:r@latest", Map.of(), printing))
        .isEqualTo(text + "\nError: key " + text);
    assertThat(
            hint(
                "points a:~fireweed~verify~REPO", Advice.of("mount a: fireweed verify REPO first")))
        .isEqualTo("hint: mount a: fireweed verify REPO first");
  }

  @Test
  void linesOfProgressAreFilledInAndJsonIsNot() {
    Action printing =
        call -> {
          call.terminal()
              .err()
              .println(Advice.of("waiting for a plan; else: ").run("fireweed recover cancel REPO"));
          call.terminal()
              .out()
              .println(Advice.of("in doubt  so: ").run("fireweed diff REPO@rev:1 REPO@rev:2"));
          call.terminal().out().println("{\"missing\":\"see: fireweed points REPO; or not\"}");
          return ExitCode.DONE;
        };
    assertThat(run("recover r", Map.of(), printing).lines())
        .containsExactly(
            "waiting for a plan; else: fireweed recover cancel r",
            "in doubt  so: fireweed diff r@rev:1 r@rev:2",
            "{\"missing\":\"see: fireweed points REPO; or not\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "see: fireweed recover cancel REPO",
        "see fireweed verify REPO for more",
        "see: fireweed backup -c FILE",
        "see: fireweed node join; its directory is kept",
        "see: fireweed verify a b",
        "see: fireweed pionts r",
        "see: fireweed points r --force",
        "see: fireweed restore a.db",
        "see: fireweed points /no/such/repository",
        "see: fireweed node status -c /no/such/configuration"
      })
  void theCheckerCatchesAHintThatDoesNotRun(String text) {
    HintCheck check = FireweedRun.newHintCheck();
    assertThatThrownBy(() -> check.check("points", "hint: " + text, Map.of()))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void anEtcdctlCommandUnsetsTheVariablesThatClashWithItsFlags() {
    String command = "etcdctl endpoint status --endpoints h:1 --cacert a";
    Map<String, String> pod = Map.of("ETCDCTL_ENDPOINTS", "own:1", "ETCDCTL_PASSWORD", "b");
    assertThat(hint("points r", "run: " + command)).isEqualTo("hint: run: " + command);
    assertThat(run("points r", pod, refusing("run: etcdctl user list; then: " + command)))
        .endsWith("run: etcdctl user list; then: env -u ETCDCTL_ENDPOINTS " + command);
  }

  @Test
  void aPodWithoutTheKitIsToldOfItsSecret() throws IOException {
    Path kit = folder.resolve("kit.txt");
    Map<String, String> pod =
        Map.of(
            "FIREWEED_IDENTITY",
            kit.toString(),
            "FIREWEED_KIT_SECRET",
            "kit",
            "POD_NAMESPACE",
            "shop");
    assertThat(run("points r", pod, refusing("add --identity FILE")))
        .endsWith(": kubectl create secret generic kit -n shop --from-file recovery-kit.txt");
    Files.createFile(kit);
    assertThat(run("points r", pod, refusing("add --identity FILE"))).endsWith("FILE");
  }

  private static String hint(String call, String text) {
    return run(call, Map.of(), refusing(text)).replace("Error: no\n", "");
  }

  private static String hint(String call, Advice hint) {
    Action failing =
        _ -> {
          throw new NotFoundException("no", hint);
        };
    return run(call, Map.of(), failing).replace("Error: no\n", "");
  }

  /// {@return a verb that fails with a hint as it comes back from storage}
  private static Action refusing(String hint) {
    return _ -> {
      throw new RefusedException("no", StoredAdvice.read(hint));
    };
  }

  private static String run(String call, Map<String, String> environment, Action verb) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(said, true, UTF_8);
    new CommandLine(
            Fireweed.program().withActions(_ -> new Hints(verb)),
            Dialect.FIREWEED,
            new Terminal(both, both, false, environment))
        .run(
            Stream.of(call.split(" ", -1))
                .map(word -> word.replace('~', ' '))
                .toArray(String[]::new));
    return said.toString(UTF_8).stripTrailing();
  }
}
