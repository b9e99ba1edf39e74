package io.fireweed.cli.fireweed;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.catalog.Line;
import io.fireweed.archive.catalog.Lines;
import io.fireweed.archive.catalog.Windows;
import io.fireweed.archive.point.Audit;
import io.fireweed.archive.point.Scratch;
import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.ProgressLine;
import io.fireweed.cli.print.Json;
import io.fireweed.cli.print.Table;
import io.fireweed.format.fault.NotFoundException;
import java.io.IOException;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// `fireweed verify REPO [--subset 5%]`.
final class RepositoryVerification {
  static final String SUBSET = "subset";

  private RepositoryVerification() {}

  static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    double share = share(call.text(SUBSET));
    List<Audit.Result> results = new ArrayList<>();
    SequencedSet<String> findings = new LinkedHashSet<>();
    try (RepositoryAccess access = RepositoryAccess.open(call);
        Scratch scratch = RepositoryAccess.scratch(call);
        ProgressLine progress = new ProgressLine(call.terminal(), System::nanoTime)) {
      Catalog catalog = access.catalog();
      Audit audit = new Audit(catalog, scratch, progress);
      findings.addAll(audit.findings());
      for (Folder folder : catalog.folders()) {
        if (folder.id().startsWith(call.text("history"))) {
          results.add(
              share < 1 ? audit.sample(folder, share, new SecureRandom()) : audit.whole(folder));
          findings.addAll(results.getLast().findings());
        }
      }
      warnOfLostHeads(catalog, call.terminal().err());
      warnOfConflicts(catalog, call.terminal().err());
    }
    if (results.isEmpty()) {
      throw new NotFoundException(
          "--history expected one of the repository, found "
              + PointsPrinter.shown(call.text("history")),
          "see them with: fireweed points REPO");
    }
    if (results.stream().allMatch(result -> result.windows().complete().isEmpty())) {
      findings.add("expected something to restore, found no base");
    }
    switch (format) {
      case TABLE -> print(results, findings, share, call.terminal().out());
      case JSON -> call.terminal().out().println(json(results, findings));
    }
    return findings.isEmpty() ? ExitCode.DONE : ExitCode.DAMAGED;
  }

  /// No finding: a copy of one folder, and a machine whose last history was removed, have none.
  private static void warnOfLostHeads(Catalog catalog, PrintStream err) {
    Set<String> paths = new TreeSet<>(catalog.folders().stream().map(Folder::headPath).toList());
    catalog.folders().stream()
        .filter(folder -> folder.head().isPresent())
        .map(Folder::headPath)
        .forEach(paths::remove);
    paths.forEach(
        path ->
            err.println(
                "warning: no head at "
                    + catalog.repository().where(path)
                    + ", so a loss of that machine's newest objects might not show"));
  }

  /// No finding: each history may be sound by itself.
  private static void warnOfConflicts(Catalog catalog, PrintStream err) throws IOException {
    for (String cluster : catalog.clusters()) {
      List<Line> lines = new Lines(catalog.ofCluster(Optional.of(cluster))).current();
      if (lines.size() > 1) {
        err.println(
            "warning: these histories are not of one cluster, or not known to be; a restore needs one as --history: "
                + PointsPrinter.shown(
                    lines.stream().map(Line::id).collect(Collectors.joining(", "))));
      }
    }
  }

  private static double share(String text) {
    double percent =
        text.matches("\\d{1,3}([.,]\\d+)? ?%")
            ? Double.parseDouble(text.replace(',', '.').replace("%", ""))
            : 0;
    if (percent <= 0 || percent > 100) {
      throw new CommandFailure(
          ExitCode.USAGE, "--subset expected a share such as 5%, found " + text);
    }
    return percent / 100;
  }

  private static void print(
      List<Audit.Result> results, Set<String> findings, double share, PrintStream out) {
    Table table =
        Table.ofWords("folder", "objects read", "witnesses compared", "complete", "proven");
    results.forEach(
        result ->
            table.row(
                PointsPrinter.shown(result.folder().path()),
                result.readCount() + " of " + result.folder().objects().size(),
                Integer.toString(result.comparedCount()),
                PointsPrinter.spans(result.windows().complete()),
                share < 1 ? "not computed" : PointsPrinter.spans(result.windows().proven())));
    table.print(Table.Border.BOX, out);
    results.forEach(
        result ->
            result.windows().holes().stream()
                .filter(
                    hole ->
                        hole.kind() == Windows.Kind.NEVER_SAVED
                            || hole.kind() == Windows.Kind.ARCHIVED)
                .forEach(
                    hole ->
                        out.println(
                            "hole       "
                                + PointsPrinter.shown(
                                    result.folder().id()
                                        + ": revisions "
                                        + hole.span()
                                        + ": "
                                        + hole.cause()))));
    findings.forEach(text -> out.println("finding    " + text));
    out.println(
        "verdict    "
            + (!findings.isEmpty()
                ? "damaged"
                : share < 1 ? "sound as far as names and this sample tell" : "sound"));
  }

  private static Json json(List<Audit.Result> results, Set<String> findings) {
    Json json =
        new Json()
            .beginObject()
            .name("sound")
            .value(findings.isEmpty())
            .name("findings")
            .values(findings)
            .name("histories")
            .beginArray();
    for (Audit.Result result : results) {
      PointsPrinter.describe(
          json.beginObject().name("cluster").value(result.folder().cluster()),
          result.folder(),
          result.windows());
      json.name("objects")
          .value(result.folder().objects().size())
          .name("objects_read")
          .value(result.readCount())
          .name("witnesses_compared")
          .value(result.comparedCount())
          .end();
    }
    return json.end().end();
  }
}
