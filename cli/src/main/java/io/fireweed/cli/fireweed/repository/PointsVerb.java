package io.fireweed.cli.fireweed.repository;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.health.Overview;
import io.fireweed.archive.health.Reach;
import io.fireweed.archive.health.RepositoryProblem;
import io.fireweed.archive.pin.Pin;
import io.fireweed.archive.pin.Pins;
import io.fireweed.backup.job.BackupHints;
import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.PointFlags;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.StoredAdvice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import io.fireweed.restore.plan.ReplacedBackups;
import io.fireweed.restore.point.PlanObjections;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `fireweed points REPO [--max-age D]`.
public final class PointsVerb {
  private static final String MAX_AGE = "max-age";
  private static final String DETAILS =
      """
      Lists each backup series (history) of each machine. It shows which revisions can be restored
      (complete), which a second member has confirmed, and each gap with its cause and times.
      The reach says since when any moment can be restored. It reads only file names and status
      files, so it needs no recovery kit. To check the contents, run: fireweed verify REPO

      REPO may instead be a folder in which another tool keeps snapshots. They are grouped by their
      names, and none is downloaded.

      The age of the backups counts from the last backup run that left nothing unsaved, so the backups
      of an idle cluster stay fresh.

      For monitoring, add --max-age. The command then also fails in these cases:

        - The backups are older than that.
        - A restore of @latest would be refused, or would lack data.
        - A machine that makes backups has raised an alarm.

      Exit codes: 0 listed; 3 the newest revisions are missing or disputed, or --max-age has found a
      problem; 5 the repository has no backups.
      """;

  private PointsVerb() {}

  public static Command command() {
    return new Command(
        "points",
        "[REPO]",
        "Shows what a repository can restore",
        DETAILS,
        RepositoryFlags.flags(
            Flag.span(
                MAX_AGE,
                "0s",
                "exit with 3 if the newest point is older than this, or has a problem")),
        new Command.Body.Leaf(new ArgumentCount.Between(0, 1), PointsVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    PointsPrinter printer =
        new PointsPrinter(call.terminal().out(), WriteOut.of(call), call.clock());
    Optional<Duration> maxAge =
        Optional.of(call.duration(MAX_AGE)).filter(_ -> call.isGiven(MAX_AGE));
    Optional<SnapshotFolder> folder = RepositoryFlags.findFolder(call, Persistence.NONE);
    if (folder.isPresent()) {
      return list(call, folder.get(), maxAge);
    }
    List<Advice> problems = new ArrayList<>();
    List<Advice> hints = new ArrayList<>();
    try (OpenRepository access = RepositoryFlags.open(call)) {
      Catalog all = access.catalog();
      Pins.Listing pins = new Pins(all.repository()).list();
      Stream<Advice> lacks =
          pins.pins().stream()
              .filter(pin -> access.cluster().isEmpty() || all.clusters().contains(pin.cluster()))
              .filter(pin -> !pin.isDue(call.now()))
              .flatMap(pin -> Pins.findLack(all, pin).map(lack -> told(pin, lack)).stream());
      Stream.of(
              all.damageMessages().stream().map(Advice::of),
              pins.damage().stream().map(Advice::of),
              lacks)
          .flatMap(texts -> texts)
          .forEach(text -> call.terminal().err().println(Advice.of("warning: ").and(text)));
      if (call.arguments().isEmpty() && access.cluster().isEmpty()) {
        Configuration.read(call).configured().names().stream()
            .filter(cluster -> !all.clusters().contains(cluster))
            .forEach(cluster ->
                problems.add(Advice.of(Code.BACKUPS_NOT_FOUND.tag(cluster + " has no backups"))));
      }
      List<String> behind = new ArrayList<>();
      for (String cluster : all.clusters()) {
        Catalog catalog = all.ofCluster(Optional.of(cluster));
        Overview overview = Overview.of(catalog, call.now(), maxAge);
        printer.print(
            cluster,
            overview,
            Reach.find(catalog, overview),
            pins.pins().stream().filter(pin -> pin.cluster().equals(cluster)).toList());
        if (isRemoved(call, access, cluster)) {
          RemarkPrinter.note(
              call,
              "%s is not checked, because the configuration does not have it; to check it, name it with --cluster"
                  .formatted(StoredText.shown(cluster)));
          continue;
        }
        overview
            .keyProblem()
            .filter(_ -> maxAge.isEmpty())
            .ifPresent(problem ->
                call.terminal().err().println("warning: " + problem.code().tag(problem.text())));
        if (maxAge.isPresent() && overview.generations().size() > 1) {
          for (ClusterGeneration generation : overview.generations()) {
            hints.add(
                Advice.of(
                        "\nhint: see the keys of the history that ends at revision %d: "
                            .formatted(generation.lastRevision()))
                    .run(
                        "fireweed ls REPO@latest --history %s%s"
                            .formatted(
                                ShellWord.of(generation.id()),
                                cluster.isEmpty()
                                    ? ""
                                    : " --cluster " + ShellWord.of(StoredText.shown(cluster)))));
          }
          hints.add(Advice.of("\nhint: ").and(BackupHints.ACCEPT));
        }
        if (overview.findings().stream().anyMatch(one -> one.code() == Code.BACKUP_BEHIND)) {
          behind.add(cluster);
        }
        List<Advice> found = new ArrayList<>();
        overview
            .findings()
            .forEach(problem -> found.add(problem.code().tag(StoredAdvice.read(problem.text()))));
        if (overview.generations().size() == 1
            && overview.findings().stream().anyMatch(RepositoryProblem::isAboutLaterWrites)) {
          hints.add(Advice.of("\nhint: ").and(BackupHints.ACCEPT));
        }
        if (maxAge.isPresent()) {
          Optional<ReplacedBackups> replaced = ReplacedBackups.find(catalog, cluster, call.now());
          if (replaced.isPresent()) {
            found.add(Advice.of(replaced.get().code().tag(replaced.get().text())));
            hints.add(Advice.of("\nhint: ").and(replaced.get().hint()));
          } else if (overview.generations().size() == 1) {
            PlanObjections.findForMonitoring(catalog, overview.generations().getFirst(), call.now())
                .ifPresent(text ->
                    found.add(
                        Code.WRITES_MISSING.tag(
                            Advice.of("the newest point may be incomplete: ").and(text))));
          }
        }
        found.forEach(text ->
            problems.add(
                Advice.of(cluster.isEmpty() ? "" : StoredText.shown(cluster) + ": ").and(text)));
      }
      if (!call.arguments().isEmpty()) {
        BackupHints.ifRemoved(all, behind)
            .forEach(hint -> hints.add(Advice.of("\nhint: ").and(hint)));
      }
    }
    if (!problems.isEmpty()) {
      throw new CommandFailure(
          ExitCode.DAMAGED,
          Advice.join("\nError: ", problems)
              .and(Advice.join("", hints))
              .and(
                  "\nhint: look at the runs on the machines (journalctl -u fireweed-agent -u fireweed-backup), and at: ")
              .run("fireweed verify REPO"));
    }
    return ExitCode.DONE;
  }

  /// The backups of a cluster stay when its file is removed or renamed, and only grow older.
  private static boolean isRemoved(Invocation call, OpenRepository access, String cluster) {
    return call.arguments().isEmpty()
        && access.cluster().isEmpty()
        && !access.configured().isEmpty()
        && access.configured().stream().noneMatch(cluster::equalsIgnoreCase);
  }

  private static ExitCode list(Invocation call, SnapshotFolder folder, Optional<Duration> maxAge)
      throws IOException {
    new FolderPrinter(call.terminal().out(), WriteOut.of(call), call.now()).print(folder);
    folder.rest().notes().forEach(text -> RemarkPrinter.note(call, text));
    List<Series> current = folder.current(maxAge.orElse(Duration.ofDays(7)));
    List<String> problems = new ArrayList<>();
    for (String flaw : PointFlags.opener(new LocalDisk(), call).findFlaws(folder, current)) {
      problems.add(Code.BACKUP_DAMAGED.tag("the newest snapshot " + flaw));
    }
    for (Series series : current) {
      folder.findLaterWrites(series.newest()).ifPresent(text -> RemarkPrinter.note(call, text));
      maxAge
          .flatMap(limit -> series.findTooOld(limit, call.now()))
          .ifPresent(old -> problems.add(old.code().tag(old.message())));
    }
    if (!problems.isEmpty()) {
      throw new CommandFailure(
          ExitCode.DAMAGED,
          Advice.of(
                  String.join("\nError: ", problems)
                      + "\nhint: look at the job that takes the snapshots, and check them with: ")
              .run("fireweed verify REPO"));
    }
    return ExitCode.DONE;
  }

  private static Advice told(Pin pin, String lack) {
    return Advice.of(
            "pin %s: %s\nhint: see whether other objects hold its point: "
                .formatted(StoredText.shown(pin.name()), lack))
        .run(
            "fireweed verify REPO@pin:%s --cluster %s"
                .formatted(
                    StoredText.shown(pin.name()), ShellWord.of(StoredText.shown(pin.cluster()))))
        .and("; if not, bring that back, or: ")
        .run(
            "fireweed pin REPO --remove %s --cluster %s"
                .formatted(
                    StoredText.shown(pin.name()), ShellWord.of(StoredText.shown(pin.cluster()))));
  }
}
