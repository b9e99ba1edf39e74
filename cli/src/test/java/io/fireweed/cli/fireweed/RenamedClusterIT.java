package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.restore.RestoreVerb;
import io.fireweed.format.fault.Code;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The newest point of a name is not the newest of its cluster, if that goes on under another.
@Tag("restore")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class RenamedClusterIT extends BackupScene {
  private FireweedRun restore(String point, String cluster) {
    return repo.restore(point, plan, folder.resolve("unused"), "--dry-run", "--cluster=" + cluster);
  }

  private void save(String cluster, RecordedCluster etcd, String machine) throws IOException {
    repo.cluster = cluster;
    repo.save(etcd, machine);
  }

  @Test
  void aClusterThatGoesOnUnderAnotherNameIsMissed() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    save("prod", etcd, "a");
    save("production", etcd, "a");
    restore("latest", "prod").requireExit(0);
    save("production", etcd.write(2), "a");

    assertThat(restore("latest", "prod").requireExit(3).err()).contains("--cluster production");
    restore("rev:3", "prod").requireExit(0);
    restore("latest", "production").requireExit(0);
  }

  @Test
  void soIsOneWhoseMachinesHadBothNamesForAWhile() throws IOException {
    RecordedCluster etcd = only("etcd").write(2);
    save("production", etcd, "a");
    save("prod", etcd.write(1), "b");
    repo.now = repo.now.plus(Duration.ofMinutes(20));
    save("production", etcd.write(2), "a");

    assertThat(restore("latest", "prod").requireExit(3).err()).contains("--cluster production");
  }

  @Test
  void soIsARestoredOne() throws IOException {
    save("prod", only("etcd").write(2), "a");
    save("new", restored("latest", "restored").write(1), "a");

    assertThat(restore("latest", "prod").requireExit(3).err()).contains("--cluster new");
  }

  @Test
  void aCloneBesideTheClusterIsNot() throws IOException {
    save("prod", only("etcd").write(2), "a");
    save("staging", only("clone").write(9), "b");
    save("prod", only("etcd"), "a");
    repo.now = repo.now.plus(Duration.ofMinutes(20));
    save("staging", only("clone").write(1), "b");

    restore("latest", "prod").requireExit(0);
  }

  @Test
  void norIsANeighbourWithTheSameIdThatGetsANewMachine() throws IOException {
    save("staging", only("neighbour").write(5), "b");
    save("prod", only("etcd").write(2), "a");
    save("staging", only("neighbour").write(1), "c");

    restore("latest", "prod").requireExit(0);
  }

  @Test
  void theDefaultConfigurationIsToldIfItCannotBeRead() throws IOException {
    save("prod", only("etcd").write(2), "a");
    Path file = folder.resolve("fireweed.yaml");
    assertThat(restoreWithDefault(file)).doesNotContain("later writes");
    assertThat(restoreWithDefault(Files.writeString(file, "# empty\n")))
        .doesNotContain("later writes");
    assertThat(restoreWithDefault(Files.writeString(file, "repository: [\n")))
        .contains("warning: " + Code.CHECK_SKIPPED.tag(file.toString()), "later writes");
  }

  private String restoreWithDefault(Path configuration) {
    Command usual = RestoreVerb.command();
    List<Flag> flags =
        Stream.concat(Fireweed.program().flags().stream(), usual.flags().stream())
            .map(flag ->
                flag.name().equals(Configuration.FLAG)
                    ? Flag.string(Configuration.FLAG, configuration.toString(), "the file")
                    : flag)
            .toList();
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(said, true, StandardCharsets.UTF_8);
    int exitCode =
        new CommandLine(
                new Command("restore", "", "", "", flags, usual.body()),
                Dialect.FIREWEED,
                new Terminal(both, both, false, Map.of()))
            .run(
                repo.root + "@latest",
                "--members=" + plan.initialCluster(),
                "--dry-run",
                "--output-dir=" + folder.resolve("unused"));
    assertThat(exitCode).as("%s", said).isZero();
    return said.toString(StandardCharsets.UTF_8);
  }
}
