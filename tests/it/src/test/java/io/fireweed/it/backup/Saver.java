package io.fireweed.it.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.SegmentReader;
import io.fireweed.backup.Backup;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.backup.job.MachineCheck;
import io.fireweed.backup.job.RecoveryRecords;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.client.ClientOptions;
import io.fireweed.fixtures.LoggedProcess;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.Unencrypted;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.host.Progress;
import io.fireweed.it.hint.TriedHints;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A machine that backs up, inside this process. Tests change its fields between runs.
final class Saver {
  private final Path folder;
  String id = "one";
  String location;
  Path workDir;
  ClientOptions client;
  Keys keys = Keys.NONE;
  Map<String, String> environment = Map.of();
  UnaryOperator<ObjectStore> store = UnaryOperator.identity();
  InstantSource clock = InstantSource.system();
  Settings.Schedule schedule = Settings.Schedule.USUAL;
  volatile Duration ahead = Duration.ZERO;

  /// How far the clock of its commands is ahead.
  Duration commandsAhead = Duration.ZERO;

  /// More of the part `backup:` of its configuration, each setting with a comma before it.
  String backupSettings = "";

  /// More of the part `cluster:`, likewise.
  String clusterSettings = "";

  /// More lines of its configuration.
  String settings = "";

  Optional<Keep> keep = Optional.empty();
  Optional<String> second = Optional.empty();
  RecoveryRecords elsewhere = RecoveryRecords.NOTHING;
  MachineCheck inspection = MachineCheck.NONE;

  /// Those of one folder share a repository.
  Saver(Path folder, List<String> urls) throws IOException {
    this.folder = Files.createTempDirectory(folder, "machine");
    this.location = "file:" + folder.resolve("repo");
    this.workDir = this.folder.resolve("work");
    this.client = ClientOptions.of(urls.toArray(String[]::new));
  }

  BackupReport backup() throws IOException {
    try (ObjectStore opened = Stores.open(location, environment)) {
      return Backup.run(job(opened), () -> clock.instant().plus(ahead), Progress.NONE);
    }
  }

  BackupJob job(ObjectStore opened) {
    return new BackupJob(
        new Repository(store.apply(opened), keys),
        new Settings.Cluster("prod", client),
        id,
        workDir,
        schedule,
        keep,
        FileSelection.NONE,
        BackupJob.Scope.WHAT_IS_DUE,
        inspection,
        elsewhere);
  }

  /// Runs `fireweed backup`, which takes only the settings of [#configuration].
  ProgramRun command() throws IOException {
    return fireweed("backup", "-c", configuration());
  }

  Saver whenWitnessIsDue() {
    ahead = ahead.plus(Settings.Schedule.USUAL.witness());
    return this;
  }

  Saver whenBaseIsDue() {
    ahead = ahead.plus(Settings.Schedule.USUAL.full());
    return this;
  }

  /// {@return the name of a configuration file with these settings}
  String configuration() throws IOException {
    String text =
        """
        %s
        machine-id: %s
        cluster: {name: prod, endpoints: [%s]%s}
        backup: {work-dir: '%s'%s}
        %s
        """
            .formatted(
                second
                    .map(other -> "repositories: ['" + location + "', '" + other + "']")
                    .orElse("repository: '" + location + "'"),
                id,
                client.endpoints().stream()
                    .map(one -> "'" + one + "'")
                    .collect(Collectors.joining(", ")),
                clusterSettings,
                workDir,
                backupSettings + ", same-disk: accept",
                settings);
    Path file = folder.resolve("fireweed.yaml");
    // An agent reads a file again that was written to.
    return (Files.exists(file) && Files.readString(file).equals(text)
            ? file
            : Files.writeString(file, text))
        .toString();
  }

  RunningAgent agent() throws IOException {
    return new RunningAgent(Path.of(configuration()), environment);
  }

  /// Starts `fireweed run` as a process.
  LoggedProcess agentProcess() throws IOException {
    return RunningAgent.process(Path.of(configuration()), environment);
  }

  ProgramRun fireweed(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> variables = Unencrypted.and(environment);
    variables.putAll(Map.of("TMPDIR", folder.toString(), "STATE_DIRECTORY", workDir.toString()));
    Terminal terminal =
        new Terminal(
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                false,
                variables)
            .withClock(InstantSource.offset(InstantSource.system(), commandsAhead));
    int exit = new CommandLine(Fireweed.program(), Dialect.FIREWEED, terminal).run(words);
    TriedHints.check(
        String.join(" ", words), out.toString(UTF_8) + "\n" + err.toString(UTF_8), variables);
    return new ProgramRun(List.of(words), exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  /// Runs a verb on the repository, at a moment such as `@latest` or at none.
  ProgramRun read(String verb, String moment, String... more) throws IOException {
    return fireweed(
        Stream.concat(Stream.of(verb, location + moment, "-c", configuration()), Stream.of(more))
            .toArray(String[]::new));
  }

  /// Restores one member, whose db is then [#restored].
  ProgramRun restore(String moment) throws IOException {
    Path target = folder.resolve("restored");
    new LocalDisk().deleteTree(target);
    return read(
        "restore",
        moment,
        "--bump",
        "none",
        "--users",
        "then",
        "--members",
        "m=http://127.0.0.1:1",
        "--output-dir",
        target.toString());
  }

  DbContents restored() throws IOException {
    return DbContents.of(folder.resolve("restored/m/member/snap/db"));
  }

  DbContents contents(String moment) throws IOException {
    restore(moment).requireSuccess();
    return restored();
  }

  List<Folder> folders() throws IOException {
    try (ObjectStore opened = Stores.open(location, environment)) {
      return Catalog.read(new Repository(opened, keys), "").folders();
    }
  }

  /// {@return the folder that the head names}
  Folder current() throws IOException {
    return folders().stream()
        .filter(one -> one.machine().equals(id) && one.head().isPresent())
        .findFirst()
        .orElseThrow();
  }

  Head head() throws IOException {
    return current().head().orElseThrow();
  }

  /// {@return what the newest segment has beside its rows and leases}
  ClusterMetadata metadata() throws IOException {
    try (ObjectStore opened = Stores.open(location, environment);
        OpenObject segment =
            new Repository(opened, keys)
                .open(current().path(), current().all(ObjectKind.SEGMENT).getLast())) {
      return new SegmentReader(segment, keys).metadata().withoutLeases();
    }
  }
}
