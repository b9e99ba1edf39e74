package io.fireweed.it.node.ordinary;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.agent.status.AgentAlarm;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.FreePorts;
import io.fireweed.fixtures.MinioUsers;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.Page;
import io.fireweed.it.backup.RunningAgent;
import io.fireweed.it.node.site.Box;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.Scenarios;
import io.fireweed.it.node.site.Site;
import io.fireweed.restore.repository.KitText;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A week with expiry and a recovery raises no alarm in a protected copy. Then the repository and
/// all disks are destroyed, and the manual's commands bring back every write that was copied.
///
/// On MinIO, the machines and the copier are two users, and the copier has the manual's policy.
@Tag("operation")
@Tag("release")
class ProtectedCopyIT extends Scenarios {
  private static final Page GUIDE = Page.of("docs/backup/copy.md");
  private static final Page RUNBOOK = Page.of("docs/restore/from-the-copy.md");
  private static final String POLICY_OF_MACHINES =
      """
      {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:*"], "Resource":
        ["arn:aws:s3:::backups", "arn:aws:s3:::backups/etcd/*", "arn:aws:s3:::backups/new/*"]}]}
      """;

  enum Storage {
    FILE,
    MINIO
  }

  enum Disaster {
    EMPTIED,
    OVERWRITTEN,
    EMPTIED_CLUSTER
  }

  /// What the operator types for the variables and file names of the manual.
  private final Map<String, String> typed = new HashMap<>();

  private final Map<String, String> shell = new HashMap<>();
  private Path configuration;
  private Path kit;

  @ParameterizedTest
  @CsvSource({
    "FILE, EMPTIED",
    "FILE, OVERWRITTEN",
    "FILE, EMPTIED_CLUSTER",
    "MINIO, EMPTIED",
    "MINIO, OVERWRITTEN",
    "MINIO, EMPTIED_CLUSTER"
  })
  @ReleaseCases({2, 4})
  void theCopyOutlivesTheClusterAndItsRepository(Storage storage, Disaster disaster)
      throws Exception {
    try (StoreServer minio =
            storage == Storage.MINIO
                ? StoreServer.minio(site.folder.resolve("minio"), 1000)
                : null;
        RecordedLoad load =
            new RecordedLoad(new Random(1), () -> m1.settings().clusters().getFirst().client());
        AlarmInbox inbox = new AlarmInbox()) {
      prepare(Optional.ofNullable(minio));
      site.all().forEach(Box::start);
      load.fill(m1, 0);
      load.resume();
      backUp(load);
      assertThat(follow(GUIDE, "Set up the copy")).doesNotContain("warning");
      Files.writeString(
          configuration,
          Files.readString(configuration).replace("keep: 7d", "keep: 2d\n  every: 1s"));
      onCopier("copy").ends(0);
      Optional<String> firstLock = Optional.ofNullable(minio).map(ProtectedCopyIT::lockOfMark);
      passAWeek(load);
      if (minio != null) {
        assertThat(lockOfMark(minio)).contains("COMPLIANCE").isGreaterThan(firstLock.orElseThrow());
      }
      long copied = watch(disaster, load, inbox);

      site.all().forEach(Box::wipe);
      site.all().forEach(box -> Site.run("rm", "-rf", box.home.resolve("work")));
      site.clock.pass(site.now().plus(Duration.ofHours(1)));
      follow(RUNBOOK, "Find the last good time");
      follow(RUNBOOK, "Make a new repository");
      recoverBySavedFiles();
      site.repository = typed.get("$NEW_REPO");
      site.all().forEach(box -> load.requireAtLeast(box, copied));
      site.backup(m1);
      follow(GUIDE, "Acknowledge an alarm");
      onCopier("copy").ends(0);
      follow(RUNBOOK, "Copy the new repository");
      onCopier("copy").ends(0, "copy-2");
      onCopier("status").ends(0, "covered");
      assertThat(configuration).content().contains("keep: 2d", "notify:");
    }
  }

  private void prepare(Optional<StoreServer> minio) throws Exception {
    configuration = site.folder.resolve("copier.yaml");
    kit = site.folder.resolve("recovery-kit.txt");
    Path credentials = Files.createFile(site.folder.resolve("credentials"));
    shell.putAll(
        Map.of(
            "TMPDIR",
            site.folder.toString(),
            "STATE_DIRECTORY",
            site.folder.resolve("copier").toString(),
            "AWS_SHARED_CREDENTIALS_FILE",
            credentials.toString()));
    BinaryOperator<String> place =
        (name, user) ->
            minio
                .map(server -> server.location(name) + "&profile=" + user)
                .orElse("file:" + site.folder.resolve(name));
    site.repository = place.apply("etcd", "machines");
    typed.putAll(
        Map.of(
            "$REPO",
            place.apply("etcd", "copier"),
            "$COPY",
            place.apply("copy", "copier&lock=compliance&lock-days=9"),
            "$NEW_COPY",
            place.apply("copy-2", "copier&lock=compliance&lock-days=9"),
            "$NEW_REPO",
            place.apply("new", "machines"),
            "recovery-kit.txt",
            kit.toString(),
            "--enable",
            "--machine-id copier"));
    if (minio.isPresent()) {
      MinioUsers users = new MinioUsers(minio.get(), site.folder);
      Files.writeString(
          credentials,
          users.add("machines", POLICY_OF_MACHINES)
              + users.add(
                  "copier",
                  GUIDE
                      .listings("json")
                      .getFirst()
                      .replace("vault/etcd", "backups/copy*")
                      .replace("vault", "backups")));
      for (String forbidden : List.of(place.apply("copy", "machines"), typed.get("$REPO"))) {
        try (ObjectStore store = Stores.open(forbidden, shell)) {
          assertThatThrownBy(() -> store.delete(Repository.MARK))
              .isInstanceOf(RefusedException.class);
        }
      }
    }
    site.every = "2m";
    site.settings =
        "files: [fireweed.yaml, start, stop]\nkeep: {last: 1}\nenvironment: {AWS_SHARED_CREDENTIALS_FILE: '"
            + credentials
            + "'}\n";
    m1.fireweed("init --encrypt --output " + kit).ends(0);
    site.settings += RecoveryKit.keysIn(List.of(KitText.read(kit))).yaml();
  }

  /// The machine m3 backs up once, and then no more.
  private void passAWeek(RecordedLoad load) throws IOException {
    site.backup(m3);
    StringBuilder said = new StringBuilder();
    for (int day = 1; day <= 7; day++) {
      site.clock.pass(site.now().plus(Duration.ofHours(25)));
      if (day == 4) {
        long last = load.awaitWrites(1);
        load.pause();
        m1.header();
        site.lose(m2, m3);
        site.onEach(site.all(), "recover --identity " + kit, 0);
        load.resumeAfter(load.requireAtLeast(m1, last));
      }
      load.allowCompaction(backUp(load));
      said.append(onCopier("copy").ends(0).text());
      onCopier("status").ends(0, "covered", "last caught up");
    }
    assertThat(said).contains("expired file");
    onCopier("verify " + typed.get("$COPY")).ends(0);
  }

  /// {@return a revision that the backups hold}
  private long backUp(RecordedLoad load) {
    long revision = load.awaitWrites(2);
    List.of(m1, m2).forEach(site::backup);
    return revision;
  }

  /// Lets the agent drill, follow and meet the disaster. {@return a revision that it had copied}
  private long watch(Disaster disaster, RecordedLoad load, AlarmInbox inbox) throws Exception {
    String address = "127.0.0.1:" + FreePorts.one();
    Files.writeString(
        configuration,
        Files.readString(configuration).replace("24h", "1m")
            + "backup: {every: 2s}\nlisten: %s\nnotify: {webhook: '%s'}\n"
                .formatted(address, inbox.url()));
    try (RunningAgent agent = new RunningAgent(configuration, shell, site.clock)) {
      assertThat(
              agent.await(coverage -> coverage.drill().isPresent()).drill().orElseThrow().failure())
          .as(agent::log)
          .isEmpty();
      long copied = backUp(load);
      Instant saved = site.now();
      agent.await(coverage -> coverage.copied().filter(saved::isBefore).isPresent());
      assertThat(inbox.take()).isEmpty();
      load.pause();
      strike(disaster);
      inbox.await(AgentAlarm.Kind.COPY_SOURCE);
      assertThat(inbox.take().getFirst())
          .contains("\"copy_time\":\"2", "\"drill_result\":\"passed\"");
      try (InputStream metrics =
          URI.create("http://" + address + "/metrics").toURL().openStream()) {
        assertThat(new String(metrics.readAllBytes(), UTF_8))
            .contains("fireweed_copy_age_seconds{")
            .containsPattern("kind=\"copy_source\".*} 1");
      }
      Matcher time =
          Pattern.compile("noticed at (\\S+Z)")
              .matcher(onCopier("copy").ends(3, Code.SOURCE_CHANGED).text());
      assertThat(time.find()).isTrue();
      typed.put("$TIME", time.group(1));
      return copied;
    }
  }

  private void strike(Disaster disaster) throws IOException {
    if (disaster == Disaster.EMPTIED_CLUSTER) {
      site.all().forEach(Box::wipe);
      // Box.start would wait until the real clock has caught up with the week.
      site.all().forEach(box -> Site.run("sh", box.home.resolve("start")));
      site.all().forEach(Box::header);
      List.of(m1, m2).forEach(box -> box.fireweed("backup").ends(3));
      return;
    }
    try (ObjectStore store = Stores.open(site.repository, shell)) {
      for (ObjectStore.Entry entry : store.list("")) {
        if (disaster == Disaster.EMPTIED) {
          store.delete(entry.name());
        } else {
          store.put(entry.name(), Bytes.of(new byte[(int) entry.sizeBytes()]));
        }
      }
    }
  }

  private static String lockOfMark(StoreServer minio) {
    return minio.sendSigned("GET", "/copy/repository?retention=").requireSuccess().out();
  }

  /// Runs the manual's commands on machines that have lost their configuration and their scripts. A
  /// backup stands in for the agent that the last command starts.
  private void recoverBySavedFiles() throws IOException {
    List<String> commands =
        RUNBOOK.steps().stream()
            .filter(step -> step.heading().equals("Recover the cluster") && step.machine() == 1)
            .map(step -> step.command().replace("systemctl enable --now fireweed-agent", "backup"))
            .toList();
    assertThat(commands).hasSize(3);
    for (Box box : site.all()) {
      for (String name : List.of("fireweed.yaml", "start", "stop")) {
        Files.delete(box.home.resolve(name));
      }
    }
    for (String command : commands) {
      site.finish(site.all().stream().map(box -> onMachine(box, command)).toList(), 0);
    }
    assertThat(m3.home.resolve("fireweed.yaml"))
        .content()
        .contains(typed.get("$NEW_REPO"), "keep: {last: 1}", "files: [");
  }

  private Call onMachine(Box box, String command) {
    String words =
        filledIn(command.replace("$NAME", box.name)) + " -c " + box.home.resolve("fireweed.yaml");
    Map<String, String> variables = new HashMap<>(shell);
    variables.remove("STATE_DIRECTORY");
    variables.put("PATH", System.getenv("PATH"));
    return new Call(
        box.name + ": " + words,
        site::lastWords,
        Call.inside(List.of(words.split(" ")), variables, site.clock));
  }

  /// {@return all that the commands have said}
  private String follow(Page page, String heading) {
    List<Page.Step> steps =
        page.steps().stream().filter(step -> step.heading().equals(heading)).toList();
    assertThat(steps).isNotEmpty();
    StringBuilder said = new StringBuilder();
    for (Page.Step step : steps) {
      int exitCode = step.command().contains("# exit 3") ? 3 : 0;
      said.append(onCopier(filledIn(step.command())).ends(exitCode).text());
    }
    return said.toString();
  }

  private String filledIn(String command) {
    String words = command.replaceAll("^fireweed |\"| +#.*", "");
    for (Map.Entry<String, String> word : typed.entrySet()) {
      words = words.replace(word.getKey(), word.getValue());
    }
    return words;
  }

  private Call onCopier(String words) {
    return new Call(
        "copier: " + words,
        site::lastWords,
        Call.inside(List.of((words + " -c " + configuration).split(" ")), shell, site.clock));
  }
}
