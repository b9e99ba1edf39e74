package io.fireweed.it.node.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.EarlierRelease;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.format.fault.Code;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The last release sets three machines up, and fills a repository. This release then takes over
/// their configurations, their work directories and their open plan.
@Tag("operation")
@Tag("release")
class UpgradeIT extends Scenarios {
  private static EarlierRelease last;

  private final Map<Box, LoggedProcess> agents = new HashMap<>();

  @BeforeAll
  static void buildTheLastRelease() throws IOException {
    last = EarlierRelease.assume(EarlierRelease.LAST);
  }

  @AfterEach
  void stopAgents() {
    agents.values().forEach(LoggedProcess::close);
  }

  @Test
  void backupsGoOnInTheSameHistoryAndRecoverTheCluster() throws IOException {
    site.all().forEach(Box::start);
    site.write("base");
    Map<Box, String> configurations = new HashMap<>();
    for (Box box : site.all()) {
      setUpWithTheLastRelease(box);
      configurations.put(box, Files.readString(configuration(box)));
      startAgentOfTheLastRelease(box);
    }
    long before = writeAndAwaitBackup("before");
    runLast(m1, "pin @rev:" + before + " --name kept" + withKit()).ends(0);
    List<Path> histories = histories();

    assertThat(run(m1, "status").says(Code.OTHER_RELEASE).exitCode()).isNotZero();
    for (Box box : site.all()) {
      upgrade(box);
      long _ = writeAndAwaitBackup("upgraded-" + box.name);
    }

    for (Box box : site.all()) {
      Eventually.within(Site.PATIENCE, site::lastWords, () -> isCoveredByItsAgent(box));
      assertThat(configuration(box)).hasContent(configurations.get(box));
    }
    assertThat(histories()).isEqualTo(histories).hasSize(3);
    run(m1, "doctor" + withKit()).ends(0);
    run(m1, "verify" + withKit()).ends(0);
    run(m1, "get @pin:kept last" + withKit()).ends(0, "before");

    agents.values().forEach(agent -> agent.signal("KILL"));
    site.lose(m1, m2, m3);
    site.finish(site.all().stream().map(box -> run(box, "node recover" + withKit())).toList(), 0);
    site.requireRecovered();
  }

  @Test
  void aRepositoryWithoutEncryptionGoesOn() throws IOException {
    site.all().forEach(Box::start);
    site.write("base");
    for (Box box : site.all()) {
      Files.writeString(
          configuration(box),
          """
          repository: '%s'
          machine-id: %s
          cluster: {name: prod, endpoints: [%s]}
          member: {name: %s, data-dir: '%s', start: 'sh %s/start', stop: 'sh %<s/stop'}
          """
              .formatted(site.store(), box.id, site.endpoints(box), box.name, box.data, box.home));
    }
    runLast(m1, "init --encrypt=false").ends(0);
    site.all().forEach(box -> runLast(box, "backup").ends(0));
    List<Path> histories = histories();

    for (Box box : site.all()) {
      site.write("upgraded-" + box.name);
      run(box, "backup").ends(0);
    }

    assertThat(histories()).isEqualTo(histories).hasSize(3);
    run(m1, "verify").ends(0);
    site.lose(m1, m2, m3);
    site.finish(site.all().stream().map(box -> run(box, "node recover")).toList(), 0);
    site.requireRecovered();
  }

  /// Only the disk of `m1` has the last write, and the last release has reported that disk.
  @Test
  void aPlanThatTheLastReleaseHasOpenedIsFinished() throws IOException {
    site.all().forEach(Box::start);
    site.write("base");
    for (Box box : site.all()) {
      setUpWithTheLastRelease(box);
      Files.writeString(configuration(box), "backup: {every: 1s}\n", StandardOpenOption.APPEND);
      runLast(box, "backup").ends(0);
    }
    site.write("unsaved");
    m1.kill();
    site.lose(m2, m3);
    List<Call> begun =
        Stream.of(m1, m2).map(box -> runLast(box, "node recover" + withKit())).toList();
    begun.forEach(call -> call.says("for the reports of [m3]"));
    begun.forEach(Call::abandon);
    String opened = site.plan().id();

    List<Call> calls =
        site.all().stream().map(box -> run(box, "node recover" + withKit())).toList();
    site.finish(calls, 0);

    for (Call call : calls) {
      assertThat(call.says(Code.OTHER_RELEASE).text())
          .contains("plan " + opened + " was opened with Fireweed", "m1 has reported with Fireweed")
          .doesNotContain("m3 has reported with");
    }
    assertThat(site.plans().all()).map(Plan::id).containsExactly(opened);
    assertThat(site.plan().state(site.now())).isEqualTo(Plan.State.FINISHED);
    assertThat(site.plan().findRecoveryPoint().orElseThrow().source()).isEqualTo("m1");
    site.requireRecovered();
  }

  private void setUpWithTheLastRelease(Box box) {
    List<String> words =
        List.of(
            "init",
            site.store().toString(),
            "--discover",
            "--cluster=prod",
            "--machine-id=" + box.id,
            "--data-dir=" + box.data,
            "--start=sh " + box.home.resolve("start"),
            "--stop=sh " + box.home.resolve("stop"),
            (box.equals(m1) ? "--output=" : "--identity=") + kit());
    runLast(box, words).ends(0);
  }

  private void startAgentOfTheLastRelease(Box box) {
    agents.put(
        box,
        LoggedProcess.start(
            commandOfTheLastRelease(box, List.of("run")),
            box.home.resolve("last-agent.log"),
            box.home,
            environment(box)));
  }

  private void upgrade(Box box) {
    agents.remove(box).stop();
    agents.put(box, RunningAgent.process(configuration(box), environment(box)));
  }

  /// {@return the revision of the write}
  private long writeAndAwaitBackup(String word) {
    long revision = site.write(word);
    Eventually.within(
        Site.PATIENCE,
        site::lastWords,
        () -> run(m1, "get @rev:" + revision + " last" + withKit()).exitCode() == 0);
    return revision;
  }

  private boolean isCoveredByItsAgent(Box box) {
    Call status = run(box, "status");
    return status.exitCode() == 0 && status.text().contains("covered, says this machine's agent");
  }

  /// {@return the folder of each history of each machine}
  private List<Path> histories() throws IOException {
    try (Stream<Path> files = Files.walk(site.store())) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith("base-"))
          .map(file -> file.resolveSibling(""))
          .distinct()
          .sorted()
          .toList();
    }
  }

  private Call run(Box box, String words) {
    return box.process(
        List.of("env", "-u", "FIREWEED_ENCRYPT", "STATE_DIRECTORY=" + stateDirectory(box)),
        words + " -c " + configuration(box));
  }

  private Call runLast(Box box, String words) {
    return runLast(box, List.of(words.split(" ")));
  }

  private Call runLast(Box box, List<String> words) {
    return site.call(
        box.name + ", last release: " + words,
        Call.process(commandOfTheLastRelease(box, words), environment(box)));
  }

  private static List<String> commandOfTheLastRelease(Box box, List<String> words) {
    return Stream.of(List.of(last.launcher()), words, List.of("-c", configuration(box)))
        .flatMap(List::stream)
        .map(Object::toString)
        .toList();
  }

  private static Map<String, String> environment(Box box) {
    Map<String, String> variables = new HashMap<>(EarlierRelease.AS_BUILT);
    variables.put("STATE_DIRECTORY", stateDirectory(box));
    return variables;
  }

  private static String stateDirectory(Box box) {
    return box.home.resolve("state").toString();
  }

  private static Path configuration(Box box) {
    return box.home.resolve("discovered.yaml");
  }

  private Path kit() {
    return site.folder.resolve("kit.txt");
  }

  private String withKit() {
    return " --identity " + kit();
  }
}
