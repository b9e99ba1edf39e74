package io.fireweed.cli.fireweed.backup;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.object.Keys;
import io.fireweed.backup.SnapshotToFile;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.fireweed.flags.ClusterFlags;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.client.ClientOptions;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.AgentSettings;
import io.fireweed.settings.ConfiguredClusters;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// `fireweed save REPO|FILE`.
public final class SaveVerb {

  private static final String DETAILS =
      """
      Takes one full snapshot from a follower that has every acknowledged write, else from the leader.
      Its SHA-256 is checked while it streams, then every page and row. FILE must not exist. In a
      REPO it becomes part of this machine's history, compared with another member's HashKV.

      The cluster is that of --endpoints, else of the configuration. ETCDCTL_ENDPOINTS, _CACERT, _CERT,
      _KEY, _USER and _PASSWORD are read as etcdctl reads them. A REPO needs the cluster's name, and
      an encrypted one the configuration with its keys. Make a new REPO with fireweed init.

      Exit codes: 0 saved; 3 the member's db is damaged, or members differ; 4 FILE exists, rights
      or room are lacking, or the endpoint is a gRPC proxy; 5 REPO is no repository; 6 cluster or store
      did not answer.
      """;

  private record Outcome(StatusHash saved, boolean isProven, List<Finding> problems) {
    static Outcome of(BackupReport report) {
      return new Outcome(report.base().orElseThrow(), report.isProven(), report.problems());
    }
  }

  private SaveVerb() {}

  public static Command command() {
    return new Command(
        "save",
        "REPO|FILE",
        "Takes and verifies one full snapshot of a running cluster",
        DETAILS,
        Stream.concat(
                ClusterFlags.USUAL.flags().stream(),
                Stream.of(
                    Flag.string(
                        RepositoryFlags.CLUSTER,
                        "",
                        "the cluster's `name`, in REPO and in the configuration"),
                    Configuration.flag(),
                    MachineFlag.flag()))
            .toList(),
        new Command.Body.Leaf(ArgumentCount.exactly(1), SaveVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    long began = System.nanoTime();
    WriteOut format = WriteOut.of(call);
    String target = call.arguments().getFirst();
    boolean isRepository = OpenRepository.isRepository(target);
    boolean isConfigured = ClusterFlags.USUAL.isConfigured(call, target);
    Settings settings =
        isConfigured ? Configuration.read(call) : unconfigured(call, target, isRepository);
    Settings.Cluster cluster =
        isConfigured
            ? ClusterFlags.USUAL.configured(call, settings)
            : settings.clusters().getFirst();
    Outcome outcome =
        isRepository
            ? Outcome.of(BackupVerb.run(call, settings, target, cluster, BackupJob.Scope.WITH_BASE))
            : toFile(call, cluster.client());
    StatusHash saved = outcome.saved();
    boolean isProven = outcome.isProven();
    long revision = Math.max(1, saved.revision());
    double seconds = (System.nanoTime() - began) / 1e9;
    call.terminal()
        .out()
        .println(
            switch (format) {
              case TABLE ->
                  String.format(
                      Locale.ROOT,
                      "saved and %s: revision %d, %s, %s, hash %x, %.1f s",
                      isProven ? "confirmed" : "verified",
                      revision,
                      Humanize.count(saved.userKeyCount(), "key"),
                      Humanize.bytes(saved.sizeBytes()),
                      saved.hash(),
                      seconds);
              case JSON ->
                  new Json()
                      .beginObject()
                      .name("revision")
                      .value(revision)
                      .name("keys")
                      .value(saved.userKeyCount())
                      .name("size")
                      .value(saved.sizeBytes())
                      .name("hash")
                      .value(saved.unsignedHash())
                      .name("proven")
                      .value(isProven)
                      .name("seconds")
                      .value(seconds)
                      .end()
                      .toString();
            });
    return BackupVerb.exitCode(outcome.problems());
  }

  private static Outcome toFile(Invocation call, ClientOptions client) throws IOException {
    Disk disk = LocalDisk.allowingShares();
    Path file = call.pathArgument(0).toAbsolutePath();
    if (disk.exists(file)) {
      throw new RefusedException(
          file + " already exists",
          "nothing is ever replaced; for a repository in a directory write file:DIR");
    }
    SnapshotToFile.Saved saved;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      saved = SnapshotToFile.save(client, disk, file, progress);
    }
    BackupVerb.tell(saved.problems(), call.terminal().err());
    return new Outcome(
        saved.snapshot().examination().requireSound().status(), false, saved.problems());
  }

  private static Settings unconfigured(Invocation call, String target, boolean isRepository) {
    String name = call.text(RepositoryFlags.CLUSTER);
    if (isRepository && name.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "saving to a REPO requires the cluster's name\nhint: add --cluster NAME, or -c FILE");
    }
    try {
      ClientOptions client = ClusterFlags.USUAL.unconfigured(call);
      return new Settings(
          target,
          Optional.empty(),
          call.terminal().environment(),
          Keys.NONE,
          ConfiguredClusters.of(
              new Settings.Cluster(
                  isRepository ? Settings.folderName(name, "--cluster") : name, client)),
          Optional.empty(),
          Optional.empty(),
          Settings.Schedule.USUAL,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          FileSelection.NONE,
          // Without a configuration, nothing could end such an alarm.
          Set.of(Settings.Risk.values()),
          AgentSettings.USUAL);
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
  }
}
