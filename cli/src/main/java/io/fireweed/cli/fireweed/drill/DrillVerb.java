package io.fireweed.cli.fireweed.drill;

import io.fireweed.cli.command.Action;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.KeysFlag;
import io.fireweed.cli.fireweed.flags.MeantCluster;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.PointQuality;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.client.UserLogin;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.drill.Drill;
import io.fireweed.restore.drill.DrillPlan;
import io.fireweed.restore.drill.DrillReport;
import io.fireweed.restore.folder.FetchedFile;
import io.fireweed.restore.point.PointName;
import io.fireweed.restore.point.RepositoryPoint;
import io.fireweed.restore.secrets.SavedKeys;
import io.fireweed.restore.secrets.SecretsReport;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// `fireweed drill [POINT]`.
public final class DrillVerb implements Action {
  private static final String NO_ETCD = "none";

  /// The launchers tell by it where the programs are.
  private static final String PROGRAMS = "fireweed.programs";

  private static final String DETAILS =
      """
      Loses a cluster and brings it back, and proves the result. Three members are started and
      written to, a snapshot is saved, and the members are killed and their directories deleted.
      Then the recovery: the snapshot is verified, three members are built from it, and every row,
      lease, user and log record of each is compared with the snapshot; they are started together,
      every key is read back through their API, and after they have ended their files are compared
      again.

      With POINT that is brought back instead: a snapshot file, a copied db, or the data directory
      of a member that is not running; it is only read. Everything happens in a new directory that
      is removed at the end, with members that no other user can reach; nothing that runs on this
      machine is touched.

      The members are our own etcd; with POINT the one on the PATH, if there is one, since a program
      that others wrote proves more. --etcd etcd takes that in any case, --etcd PROGRAM another, and
      --etcd none starts none: then the files alone are compared, of a built-in snapshot if there is
      no POINT.

      With authentication in the snapshot, the keys are read back with the login of the
      configuration. Rows that the installed etcd could not open are changed in the copies, and every
      change is told.

      Every value that Kubernetes has encrypted is decrypted with the keys in the saved files.

      Exit codes: 0 everything came back equal; 3 something did not, the snapshot is damaged, or no
      saved file has the key of a Secret;
      4 POINT is in use, or its log holds more than its db (salvage it first); 5 POINT or the etcd
      of --etcd is not there; 6 the members did not become healthy.
      """;

  private final Disk disk;

  private DrillVerb(Disk disk) {
    this.disk = disk;
  }

  public static Command command() {
    return new Command(
        "drill",
        "[POINT]",
        "Rehearses a restore in a temporary directory",
        DETAILS + "\n" + PointFlags.DETAILS,
        PointFlags.flags(
            Flag.string("etcd", "", "the etcd `program` to start instead of our own, or none"),
            Flag.string("wal-dir", "", "the WAL directory of POINT, if it is elsewhere"),
            Flag.span("load", "5s", "how long to write before the loss"),
            Flag.string("work-dir", "", "make the work directory in this one, not in TMPDIR"),
            Flag.onOff("keep", "leave the work directory in place, and say where it is"),
            Flag.string(
                "user",
                "",
                "read back as `name:password` instead; other users of this machine can see it"),
            KeysFlag.flag(),
            Flag.span("wait", "2m", "how long the members may take to become healthy")),
        new Command.Body.Leaf(
            new ArgumentCount.Between(0, 1), PointFlags.unpacking(DrillVerb::new)));
  }

  @Override
  public ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Optional<PointName.Stored> name =
        call.arguments().isEmpty() ? Optional.empty() : PointFlags.findStored(call, 0);
    if (name.isEmpty()) {
      return tell(call, format, drill(call, source(call), Optional.empty()));
    }
    return switch (name.get()) {
      case PointName.InFolder kept -> drill(call, format, kept);
      case PointName.InRepository saved -> drill(call, format, saved);
    };
  }

  private ExitCode drill(Invocation call, WriteOut format, PointName.InFolder name)
      throws IOException {
    try (FetchedFile fetched = PointFlags.opener(disk, call).fetch(name.requireWhole())) {
      DrillReport report =
          drill(call, new DrillPlan.Source.Given(fetched.file()), Optional.empty());
      return PointQuality.exitCodeOfFolder(
          Optional.of(fetched.taken()),
          tell(call, format, report.withOrigin(StoredText.shown(fetched.taken().where()))));
    }
  }

  private ExitCode drill(Invocation call, WriteOut format, PointName.InRepository name)
      throws IOException {
    try (RepositoryPoint point = PointFlags.opener(disk, call).buildForCheck(name)) {
      DrillReport report =
          drill(
              call,
              new DrillPlan.Source.Point(
                  point.built().db(),
                  KeysFlag.isOn(call)
                      ? SavedKeys.of(point.catalog(), Settings.ApiServerKeys.ELSEWHERE)
                      : point.savedKeys()),
              Optional.of(point.built().chain().folder().cluster()).filter(one -> !one.isEmpty()));
      return PointQuality.exitCode(
          Optional.of(point.built()),
          tell(call, format, report.withOrigin(call.arguments().getFirst())));
    }
  }

  /// @param cluster its name in the backups, if the source is of a repository
  private DrillReport drill(Invocation call, DrillPlan.Source source, Optional<String> cluster)
      throws IOException {
    DrillPlan plan = plan(call, source, cluster);
    try (DrillProgress progress = new DrillProgress(call.terminal())) {
      return new Drill(disk, progress).run(plan);
    }
  }

  private static ExitCode tell(Invocation call, WriteOut format, DrillReport report) {
    new DrillPrinter(call.terminal().out(), format).print(report);
    report
        .findSecrets()
        .flatMap(SecretsReport::findOutdated)
        .ifPresent(found -> call.terminal().err().println(found.asWarning()));
    return switch (report.verdict()) {
      case PROVEN, PROVEN_ON_FILES -> ExitCode.DONE;
      case DIFFERENT, DAMAGED, UNREADABLE -> ExitCode.DAMAGED;
      case UNHEALTHY -> ExitCode.UNAVAILABLE;
    };
  }

  private static DrillPlan plan(Invocation call, DrillPlan.Source source, Optional<String> cluster)
      throws IOException {
    Optional<UserLogin> typed = findTypedLogin(call);
    Path parent =
        call.isGiven("work-dir")
            ? call.pathFlag("work-dir")
            : RawWords.path(
                call.terminal()
                    .environment()
                    .getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
    return new DrillPlan(
        source,
        parent,
        call.isOn("keep") ? DrillPlan.Remains.KEPT : DrillPlan.Remains.REMOVED,
        etcd(call),
        typed.isPresent() ? typed : findConfiguredLogin(call, cluster),
        typed.isPresent() ? DrillPlan.RefusedLogin.FAILS : DrillPlan.RefusedLogin.SKIPS,
        call.duration("wait"),
        new DrillPlan.Trial.ThreeMembers());
  }

  private static DrillPlan.Source source(Invocation call) {
    if (!call.arguments().isEmpty()) {
      return new DrillPlan.Source.Given(
          call.pathArgument(0),
          call.isGiven("wal-dir") ? Optional.of(call.pathFlag("wal-dir")) : Optional.empty());
    }
    return new DrillPlan.Source.Lost(call.duration("load"));
  }

  private static DrillPlan.EtcdChoice etcd(Invocation call) {
    String path = call.terminal().environment().getOrDefault("PATH", "");
    if (call.text("etcd").equals(NO_ETCD)) {
      return new DrillPlan.EtcdChoice.None();
    }
    if (call.isGiven("etcd")) {
      return new DrillPlan.EtcdChoice.Given(
          onPath(call.text("etcd"), path).orElse(call.pathFlag("etcd")));
    }
    Optional<Path> own = ownEtcd();
    return call.arguments().isEmpty()
        ? new DrillPlan.EtcdChoice.Own(own, path)
        : new DrillPlan.EtcdChoice.OnPath(path, own);
  }

  /// {@return the program that comes with this one}
  public static Optional<Path> ownEtcd() {
    return Optional.ofNullable(System.getProperty(PROGRAMS)).map(folder -> Path.of(folder, "etcd"));
  }

  /// A word without a slash is looked for as shells do it.
  private static Optional<Path> onPath(String word, String path) {
    if (word.contains("/")) {
      return Optional.empty();
    }
    return Arrays.stream(path.split(":", -1))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> RawWords.path(folder + "/" + word))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static Optional<UserLogin> findConfiguredLogin(Invocation call, Optional<String> cluster)
      throws IOException {
    // The configuration may be in a pipe, which opening the repository has emptied.
    boolean isUsedUp =
        cluster.isPresent() && !Files.isRegularFile(call.pathFlag(Configuration.FLAG));
    if (call.arguments().isEmpty() || isUsedUp) {
      return Optional.empty();
    }
    Optional<Settings> settings =
        call.isGiven(Configuration.FLAG)
            ? Optional.of(Configuration.read(call))
            : RepositoryFlags.findUsualSettings(call);
    return settings
        .flatMap(found -> MeantCluster.find(call, found, cluster))
        .flatMap(found -> found.client().login());
  }

  private static Optional<UserLogin> findTypedLogin(Invocation call) {
    String text = call.text("user");
    if (text.isEmpty()) {
      return Optional.empty();
    }
    int colon = text.indexOf(':');
    if (colon <= 0) {
      throw new CommandFailure(ExitCode.USAGE, "--user must have the form NAME:PASSWORD");
    }
    return Optional.of(new UserLogin(text.substring(0, colon), text.substring(colon + 1)));
  }
}
