package io.fireweed.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.ReleaseCases;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// `member add --learner --wait --promote`, and the command line that it prints.
@Tag("cluster")
@Tag("release")
class OneStepJoinIT {
  @TempDir Path work;

  static List<List<Kind>> pairs() {
    return List.of(
        List.of(Kind.GO_FROM_3_5, Kind.GO_FROM_3_5),
        List.of(Kind.OURS, Kind.OURS),
        List.of(Kind.GO_3_4, Kind.OURS));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @ReleaseCases(2)
  void anInterruptedJoinGoesOnAndNoDeadLearnerIsPromoted(List<Kind> kinds) throws Exception {
    ClusterPlan.Member at = ClusterPlan.of(1).members().getFirst();
    try (RealEtcd first = RealEtcd.start(kinds.getFirst().programs(), work.resolve("first"))) {
      // Nobody can join a cluster that has no version yet.
      Eventually.within(
          Member.PATIENCE, first::logText, () -> !version(first).contains("not_decided"));
      assertThat(add(first, at, "--promote", "--learner=false").err()).contains("needs --learner");
      ProgramRun begun = until("has not started; run the same command again", first, at);
      assertThat(begun.exitCode()).isEqualTo(1);
      assertThat(begun.out()).endsWith("ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n");
      assertThat(add(first, at, "--learner=false").err()).contains("Peer URLs already exists");
      String line =
          begun.err().lines().filter(one -> one.startsWith("  etcd ")).findAny().orElseThrow();

      try (AutoCloseable _ = run(line, kinds.getLast())) {
        assertThat(add(first, at).requireSuccess().err()).endsWith("runs as a learner\n");
      }
      assertThat(until("does not answer at", first, at).exitCode()).isEqualTo(1);
      try (AutoCloseable _ = run(line, kinds.getLast())) {
        ProgramRun ended = add(first, at, "--promote").requireSuccess();
        assertThat(ended.out()).isEqualTo(begun.out());
        assertThat(ended.err()).endsWith("runs as a voter\n");
        Eventually.within(
            Member.PATIENCE,
            first::logText,
            () -> first.etcdctl("member", "list").out().contains(at.clientUrl() + ", false"));
        add(first, at, "--promote").requireSuccess();
      }
    }
  }

  private static String version(RealEtcd member) throws IOException {
    try (InputStream in = URI.create(member.clientUrl() + "/version").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private AutoCloseable run(String line, Kind kind) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", "exec" + line);
    shell.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
    shell
        .environment()
        .put(
            "PATH",
            kind.programs().etcd().toAbsolutePath().getParent() + ":" + System.getenv("PATH"));
    Process process =
        shell
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("log").toFile())
            .start();
    return () -> process.destroyForcibly().waitFor();
  }

  /// {@return the first run without patience that says these words}
  private static ProgramRun until(String words, RealEtcd first, ClusterPlan.Member at) {
    List<ProgramRun> runs = new ArrayList<>();
    Eventually.within(
        Member.PATIENCE,
        runs::toString,
        () ->
            runs.add(add(first, at, "--promote", "--wait-timeout=1ms", "--command-timeout=1s"))
                && runs.getLast().err().contains(words));
    return runs.getLast();
  }

  private static ProgramRun add(RealEtcd first, ClusterPlan.Member at, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "member",
                "add",
                "it's new",
                "--endpoints=" + first.clientUrl(),
                "--peer-urls=" + at.peerUrl(),
                "--client-urls=" + at.clientUrl(),
                "--learner",
                "--wait",
                "--wait-timeout=2m",
                "--command-timeout=30s"));
    words.addAll(List.of(more));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(),
            new PrintStream(out, false, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of());
    int code =
        new CommandLine(EtcdCtl.program(), Dialect.ETCD, terminal)
            .run(words.toArray(String[]::new));
    return new ProgramRun(
        words, code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
