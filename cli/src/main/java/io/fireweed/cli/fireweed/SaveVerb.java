package io.fireweed.cli.fireweed;

import io.fireweed.archive.capture.BackupJob;
import io.fireweed.archive.capture.BackupReport;
import io.fireweed.archive.capture.GuardedSnapshot;
import io.fireweed.archive.capture.Problem;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.settings.AgentSettings;
import io.fireweed.archive.settings.Settings;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.print.Json;
import io.fireweed.client.ClientOptions;
import io.fireweed.client.Endpoint;
import io.fireweed.client.UserLogin;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.hash.StatusHash;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.RawWords;
import io.fireweed.net.tls.TlsFiles;
import io.fireweed.recovery.repository.OpenRepository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// `fireweed save REPO|FILE`.
final class SaveVerb {
  private static final String ENDPOINTS = "endpoints";
  private static final String DETAILS =
      """
      Takes one full snapshot from a follower that has every acknowledged write, else from the leader.
      Its SHA-256 is checked while it streams, then every page and row. FILE must not exist. In a
      REPO it becomes a base of this machine's history, compared with another member's HashKV.

      The cluster is that of --endpoints, else of the configuration. ETCDCTL_ENDPOINTS, _CACERT, _CERT,
      _KEY, _USER and _PASSWORD are read as etcdctl reads them. A REPO needs the cluster's name.

      Exit codes: 0 saved; 3 the member's db is damaged, or members differ; 4 FILE exists, rights
      or room are lacking, or the endpoint is a gRPC proxy; 6 cluster or store did not answer.

      Example: fireweed save backup.db --endpoints 10.0.0.1:2379,10.0.0.2:2379
      """;

  private record Outcome(StatusHash saved, boolean isProven, List<Problem> problems) {
    static Outcome of(BackupReport report) {
      return new Outcome(report.base().orElseThrow(), report.isProven(), report.problems());
    }
  }

  private SaveVerb() {}

  static Command command() {
    return new Command(
        "save",
        "REPO|FILE",
        "Takes one checked snapshot of a living cluster",
        DETAILS,
        List.of(
            Flag.strings(
                ENDPOINTS,
                "",
                "client `URLs` (default those of the configuration, or 127.0.0.1:2379)"),
            Flag.string("cacert", "", "trust servers by this CA `file`"),
            Flag.string("cert", "", "the client's certificate `file`"),
            Flag.string("key", "", "the client's key `file`"),
            Flag.string("user", "", "act as this `name`, with the password in ETCDCTL_PASSWORD"),
            Flag.string(
                RepositoryFlags.CLUSTER,
                "",
                "the cluster's `name`, in REPO and in the configuration"),
            Configuration.flag(),
            MachineFlag.flag()),
        new Command.Body.Leaf(ArgumentCount.exactly(1), SaveVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    long began = System.nanoTime();
    WriteOut format = WriteOut.of(call);
    String target = call.arguments().getFirst();
    boolean isRepository = OpenRepository.isRepository(target);
    boolean isConfigured =
        call.isGiven(Configuration.FLAG)
            || (told(call, ENDPOINTS).isEmpty() && Configuration.isFilledIn(call))
            || (!call.isGiven(ENDPOINTS)
                && RepositoryFlags.usualSettings(call, target).isPresent());
    Settings settings =
        isConfigured ? Configuration.read(call) : unconfigured(call, target, isRepository);
    List<Settings.Cluster> clusters = BackupVerb.clusters(call, settings);
    if (clusters.size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE, "--cluster expected, since the configuration has several, found none");
    }
    Settings.Cluster cluster =
        new Settings.Cluster(
            clusters.getFirst().name(),
            isConfigured
                ? client(call, clusters.getFirst().client(), _ -> Optional.empty())
                : clusters.getFirst().client());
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
                      isProven ? "proven" : "verified",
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
          file + ": expected a name not in use, found it taken",
          "nothing is ever replaced; for a repository in a directory write file:DIR");
    }
    GuardedSnapshot.Saved saved;
    try (ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      saved = GuardedSnapshot.save(client, disk, file, progress);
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
          "a REPO expected the cluster's name, found none\nhint: add --cluster NAME, or -c FILE");
    }
    try {
      ClientOptions client =
          client(
              call,
              ClientOptions.of("127.0.0.1:2379"),
              flag ->
                  told(call, flag)
                      .or(() -> Optional.of("127.0.0.1:2379").filter(_ -> flag.equals(ENDPOINTS))));
      return new Settings(
          target,
          Optional.empty(),
          call.terminal().environment(),
          Keys.NONE,
          List.of(
              new Settings.Cluster(
                  isRepository ? Settings.folderName(name, "--cluster") : name, client)),
          Optional.empty(),
          Optional.empty(),
          Settings.Schedule.USUAL,
          Optional.empty(),
          Optional.empty(),
          AgentSettings.USUAL);
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
  }

  /// {@return `usual`, changed by the flags}
  ///
  /// @param fallback for a flag that is not given
  private static ClientOptions client(
      Invocation call, ClientOptions usual, Function<String, Optional<String>> fallback) {
    Function<String, Optional<String>> value =
        flag -> call.isGiven(flag) ? Optional.of(call.text(flag)) : fallback.apply(flag);
    Optional<Path> certificate = value.apply("cert").map(RawWords::path);
    if (certificate.isPresent() != value.apply("key").isPresent()) {
      throw new CommandFailure(ExitCode.USAGE, "--cert and --key expected together, found one");
    }
    TlsFiles tls =
        new TlsFiles(
            value.apply("cacert").map(RawWords::path).or(usual.tls()::authority),
            certificate
                .map(
                    file ->
                        new TlsFiles.Identity(
                            file, RawWords.path(value.apply("key").orElseThrow())))
                .or(usual.tls()::identity),
            usual.tls().proof(),
            usual.tls().serverName());
    String scheme = tls.equals(TlsFiles.system()) ? "http://" : "https://";
    try {
      ClientOptions options =
          ClientOptions.of(
                  value
                      .apply(ENDPOINTS)
                      .map(
                          all ->
                              Stream.of(all.split(","))
                                  .map(String::strip)
                                  .map(
                                      text ->
                                          Endpoint.parse(
                                              text.contains("://") ? text : scheme + text))
                                  .toList())
                      .orElse(usual.endpoints()))
              .withTls(tls);
      return value
          .apply("user")
          .map(user -> login(call, user))
          .or(usual::login)
          .map(options::withLogin)
          .orElse(options);
    } catch (IllegalArgumentException mistake) {
      throw new CommandFailure(ExitCode.USAGE, "--endpoints: " + mistake.getMessage());
    }
  }

  private static UserLogin login(Invocation call, String user) {
    String[] parts = user.split(":", 2);
    if (parts.length == 2 && call.isGiven("user")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--user expected a name, found a password too, which every user of this machine can read\nhint: put it into ETCDCTL_PASSWORD");
    }
    return new UserLogin(
        parts[0],
        parts.length == 2
            ? parts[1]
            : variable(call, "password")
                .orElseThrow(
                    () ->
                        new CommandFailure(
                            ExitCode.USAGE,
                            "--user expected a password in ETCDCTL_PASSWORD, found none")));
  }

  private static Optional<String> told(Invocation call, String flag) {
    return call.isGiven(flag) ? Optional.of(call.text(flag)) : variable(call, flag);
  }

  private static Optional<String> variable(Invocation call, String name) {
    return Optional.ofNullable(
            call.terminal().environment().get("ETCDCTL_" + name.toUpperCase(Locale.ROOT)))
        .filter(text -> !text.isEmpty());
  }
}
