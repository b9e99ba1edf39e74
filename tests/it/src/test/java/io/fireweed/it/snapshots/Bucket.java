package io.fireweed.it.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.MinioUsers;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.Page;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A bucket that a job fills with snapshots, and the commands of a user who may only read it.
final class Bucket implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final String READ_ONLY =
      """
      {"Version": "2012-10-17", "Statement": [{"Effect": "Allow",
        "Action": ["s3:ListBucket", "s3:GetObject"],
        "Resource": ["arn:aws:s3:::backups", "arn:aws:s3:::backups/*"]}]}
      """;

  private final Path folder;
  private final StoreServer minio;
  private final ObjectStore writer;
  private final Map<String, String> reader;

  Bucket(Path folder) throws Exception {
    this.folder = Files.createDirectories(folder);
    this.minio = StoreServer.plainMinio(folder.resolve("minio"));
    this.writer = Stores.open(minio.location(""), minio.environment());
    new MinioUsers(minio, folder).add("reader", READ_ONLY);
    this.reader =
        Map.of(
            "AWS_ACCESS_KEY_ID", "reader",
            "AWS_SECRET_ACCESS_KEY", "secret-of-reader",
            "AWS_EC2_METADATA_DISABLED", "true",
            "TMPDIR", Files.createDirectory(folder.resolve("tmp")).toString(),
            "PATH", newestEtcd().etcd().resolveSibling("") + ":" + System.getenv("PATH"));
    try (ObjectStore store = Stores.open(minio.location(""), reader)) {
      assertThatThrownBy(() -> store.put("written", Bytes.EMPTY))
          .isInstanceOf(RefusedException.class);
    }
  }

  static EtcdPrograms newestEtcd() {
    return EtcdPrograms.assumeAny().getLast();
  }

  String location(String path) {
    return minio.location(path);
  }

  /// {@return the variables of the user who may only read}
  Map<String, String> environment() {
    return reader;
  }

  /// {@return what `etcdctl snapshot save` writes}
  byte[] save(RealEtcd etcd, String... flags) throws IOException {
    Path file = folder.resolve("saved.db");
    etcd.etcdctl(
            Stream.concat(Stream.of("snapshot", "save", file.toString()), Stream.of(flags))
                .toArray(String[]::new))
        .requireSuccess();
    return Files.readAllBytes(file);
  }

  /// {@return what a shell's pipeline makes of some bytes}
  byte[] piped(byte[] content, String pipeline) throws IOException {
    Path in = Files.write(folder.resolve("in"), content);
    Path out = folder.resolve("out");
    String script = "(%s) <%s >%s".formatted(pipeline, ShellWord.of(in), ShellWord.of(out));
    ProgramRun.of(List.of("sh", "-ec", script), Map.of(), PATIENCE).requireSuccess();
    return Files.readAllBytes(out);
  }

  void put(String name, byte[] content) throws IOException {
    writer.put(name, Bytes.of(content));
  }

  /// Runs a command with a clock that is ahead, so that it waits for no file to be finished.
  ProgramRun fireweed(Object... words) {
    return fireweedAt(InstantSource.offset(InstantSource.system(), Duration.ofMinutes(2)), words);
  }

  ProgramRun fireweedAt(InstantSource clock, Object... words) {
    List<String> texts = Stream.of(words).map(Object::toString).toList();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
                new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), false, reader)
            .withClock(clock);
    int exitCode =
        new CommandLine(Fireweed.program(), Dialect.FIREWEED, terminal)
            .run(texts.toArray(String[]::new));
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
    return new ProgramRun(texts, exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  /// Types the commands under a heading of the manual into a shell. {@return all that they print}
  String follow(String page, String heading, Map<String, String> variables) {
    List<String> program = OwnJvm.command();
    program.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", OwnJvm.classPath(), Fireweed.class.getName()));
    List<String> commands =
        Page.of(page).steps().stream()
            .filter(step -> step.heading().equals(heading))
            .map(Page.Step::command)
            .toList();
    assertThat(commands).isNotEmpty();
    String script =
        "cd %s; fireweed() { %s \"$@\" 2>&1; }; %s"
            .formatted(
                ShellWord.of(folder),
                program.stream().map(ShellWord::of).collect(Collectors.joining(" ")),
                String.join("\n", commands).replace("bin/fireweed", "fireweed"));
    Map<String, String> all = new HashMap<>(reader);
    all.putAll(variables);
    return ProgramRun.of(List.of("sh", "-ec", script), all, PATIENCE).requireSuccess().out();
  }

  @Override
  public void close() throws IOException {
    try (minio) {
      writer.close();
    }
  }
}
