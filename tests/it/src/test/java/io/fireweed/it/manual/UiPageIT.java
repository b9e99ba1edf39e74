package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.it.Page;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands and the listing of `docs/restore/web-page.md`, asked with `curl`.
@Tag("undo")
@Tag("release")
class UiPageIT {
  private static final Pattern URL = Pattern.compile("the page is at (\\S+?/)(\\?token=\\w+)?\n");

  private final Path folder;
  private final Operator operator;
  private final Page page;

  UiPageIT(@TempDir Path folder) {
    this.folder = folder;
    this.operator = new Operator(folder);
    this.page =
        new Page(
            "docs/restore/web-page.md",
            Page.of("docs/restore/web-page.md").text().replace("/mnt/", folder + "/"));
  }

  @AfterEach
  void end() {
    operator.close();
  }

  @Test
  void theDemoLeavesNothingBehind() throws Exception {
    try (LoggedProcess demo = start(commands("Try it").getFirst() + " --listen 127.0.0.1:9480")) {
      assertThat(ask(demo, "activity", ""))
          .contains("delete namespace/shop", "10 Deployments and 10 ConfigMaps");
      List<ProcessHandle> members =
          ProcessHandle.of(demo.pid()).orElseThrow().descendants().toList();
      demo.stop();
      assertThat(demo.exitCode()).isZero();
      operator.await("the members end", () -> members.stream().noneMatch(UiPageIT::runs));
      assertThat(folder.resolve("tmp")).isEmptyDirectory();
    }
  }

  @Test
  void backupsAreOpenedAndItsCommandsWorkFromAnyDirectory() throws Exception {
    backUp("");
    for (String command : commands("Open your backups")) {
      String endpoints = command.contains(" -c ") ? "" : " --endpoints http://10.0.0.1:2379";
      operator.type(
          "etcdctl put greeting hello; etcdctl del greeting; fireweed backup -c fireweed.yaml");
      try (LoggedProcess ui = start(command + endpoints + " --listen 127.0.0.1:9480")) {
        String undo =
            Pattern.compile("fireweed put-back [^\"]+")
                .matcher(ask(ui, "activity", ""))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        operator.addresses().keep(operator.addresses().here("http://10.0.0.1:2379"));
        operator.type("cd tmp && " + undo + " && rm ./*");
        assertThat(operator.type("etcdctl get greeting")).contains("hello");
        String plan =
            Pattern.compile("fireweed recover [^\"]+")
                .matcher(ask(ui, "recovery", ""))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        assertThat(operator.type("cd tmp && " + plan)).contains("not written");
        assertThat(ask(ui, "keys", "")).contains("\"entries\"");
        assertThat(openDbs(ui)).isNotEmpty().allMatch(mode -> mode.equals("rw-------"));
      }
      assertThat(folder.resolve("tmp")).isEmptyDirectory();
    }
  }

  private static List<String> openDbs(LoggedProcess ui) throws IOException {
    List<String> modes = new ArrayList<>();
    try (Stream<Path> all = Files.list(Path.of("/proc/" + ui.pid() + "/fd"))) {
      for (Path descriptor : all.toList()) {
        try {
          if (Files.readSymbolicLink(descriptor).toString().endsWith(".db (deleted)")) {
            modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(descriptor)));
          }
        } catch (NoSuchFileException closed) {
          // That was a connection.
        }
      }
    }
    return modes;
  }

  @Test
  void httpsAnswersToTheNamesOfItsCertificate() throws Exception {
    backUp("");
    Authority authority = Authority.create(folder, "ca");
    Authority.Identity identity = authority.issue("ui", "ui.example.org");
    Files.copy(
        identity.certificateFile(), folder.resolve("ui.crt"), StandardCopyOption.REPLACE_EXISTING);
    Files.copy(identity.keyFile(), folder.resolve("ui.key"), StandardCopyOption.REPLACE_EXISTING);
    try (LoggedProcess ui = start(commands("Reach it from another machine").getFirst())) {
      String trust = "--cacert " + authority.certificateFile();
      assertThat(ask(ui, "overview", trust)).contains("\"readable\":false");
      assertThat(Files.readString(folder.resolve("cookies"))).contains("#HttpOnly_", "TRUE");
      String plain =
          "curl -s --noproxy '*' " + trust + " https://10.0.0.1:9480/api/overview -H Host:";
      assertThat(operator.type(plain + "ui.example.org")).contains("access token");
      assertThat(operator.type(plain + "other.example.org")).contains("--host");
    }
  }

  @Test
  void theAgentStartsItAgainAndTakesItAlong() throws Exception {
    Files.writeString(folder.resolve("ui-token"), "a-token-for-this-test\n");
    backUp(
        operator
            .addresses()
            .here(
                new Page(
                        page.name(),
                        page.text().substring(page.text().indexOf("# Let the agent serve it")))
                    .listing("yaml")));
    try (LoggedProcess agent = start("fireweed run -c fireweed.yaml")) {
      String ask =
          "curl -s --noproxy '*' -H 'Authorization: Bearer a-token-for-this-test' http://127.0.0.1:9480/api/overview";
      operator.await(
          "the agent tells", () -> operator.attempt(ask).out().contains("\"toldBy\":\"agent\""));
      ProcessHandle first =
          ProcessHandle.of(agent.pid()).orElseThrow().children().findFirst().orElseThrow();
      first.destroyForcibly();
      agent.awaitLog("the backups go on");
      agent.signal("HUP");
      operator.await("it answers again", () -> operator.attempt(ask).out().contains("\"covered\""));
      assertThat(agent.log()).doesNotContain("a-token-for-this-test");
      ProcessHandle second =
          ProcessHandle.of(agent.pid()).orElseThrow().children().findFirst().orElseThrow();
      agent.signal("KILL");
      operator.await("the page ends", () -> !runs(second));
    }
  }

  /// One that nobody has waited for has no command any more.
  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().commandLine().isPresent();
  }

  private void backUp(String settings) throws Exception {
    operator.install(Kind.GO, Kind.GO);
    operator.found(1);
    operator.install(Kind.GO, Kind.OURS);
    Files.writeString(
        folder.resolve("fireweed.yaml"),
        operator
                .addresses()
                .here(
                    """
                    repository: file:backup/etcd
                    cluster: {name: prod, endpoints: ['http://10.0.0.1:2379']}
                    machine-id: m1
                    backup: {same-disk: accept, work-dir: state}
                    """)
            + settings);
    operator.type("fireweed init -c fireweed.yaml --output recovery-kit.txt");
    operator.type("fireweed backup -c fireweed.yaml");
  }

  private List<String> commands(String heading) {
    return page.steps().stream()
        .filter(step -> step.heading().equals(heading))
        .map(Page.Step::command)
        .toList();
  }

  private LoggedProcess start(String command) throws IOException {
    Path programs = Objects.requireNonNull(Kind.OURS.programs().etcd().getParent());
    LoggedProcess process =
        LoggedProcess.start(
            List.of("sh", "-c", "exec " + programs + "/" + operator.addresses().here(command)),
            Files.createTempFile(folder, "ui", ".log"),
            folder,
            Map.of(
                "TMPDIR",
                Files.createDirectories(folder.resolve("tmp")).toString(),
                "JAVA_TOOL_OPTIONS",
                "-Dfireweed.programs=" + programs));
    try {
      process.await(Duration.ofMinutes(5), "it serves", () -> URL.matcher(process.log()).find());
      return process;
    } catch (RuntimeException | AssertionError failed) {
      process.close();
      throw failed;
    }
  }

  /// Opens the printed address, and asks with the cookie that it gives.
  private String ask(LoggedProcess ui, String question, String flags) {
    MatchResult url = URL.matcher(ui.log()).results().findFirst().orElseThrow();
    operator.addresses().keep(url.group(1));
    String curl = "curl -sS --noproxy '*' -b cookies -c cookies " + flags + " " + url.group(1);
    operator.attempt(curl + url.group(2)).requireSuccess();
    AtomicReference<String> answer = new AtomicReference<>("");
    operator.await(
        question,
        () ->
            !answer
                .updateAndGet(
                    _ -> operator.attempt(curl + "api/" + question).requireSuccess().out())
                .startsWith("{\"step\""));
    return answer.get();
  }
}
