package io.fireweed.cli.fireweed.repository;

import io.fireweed.cli.fireweed.output.Ages;
import io.fireweed.cli.fireweed.output.TimePrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.Table;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.restore.folder.FolderAudit;
import io.fireweed.restore.folder.ListedFile;
import io.fireweed.restore.folder.Series;
import io.fireweed.restore.folder.SnapshotFolder;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;

/// Prints what `points` and `verify` find in a folder of another tool's snapshots.
record FolderPrinter(PrintStream out, WriteOut format, Instant now) {
  /// Prints a table for each series, or a line of JSON for each subfolder.
  void print(SnapshotFolder folder) {
    switch (format) {
      case TABLE -> tables(folder);
      case JSON ->
          folder
              .filesBySubfolder()
              .forEach((subfolder, files) -> out.println(json(folder, subfolder, files)));
    }
  }

  private void tables(SnapshotFolder folder) {
    folder.series().forEach(series -> table(folder, series));
    out.println("grouped   by names alone; a command that reads a snapshot also compares contents");
    if (folder.rest().ignoredCount() > 0) {
      out.println(
          "ignored   "
              + Humanize.count(folder.rest().ignoredCount(), "file")
              + ", unfinished or no snapshot");
    }
  }

  private void table(SnapshotFolder folder, Series series) {
    if (folder.series().size() > 1) {
      out.println("series    " + series.shownName());
    }
    Table table = Table.ofWords("time", "time from", "size", "file");
    for (ListedFile file : series.files()) {
      table.row(
          TimePrinter.seconds(file.time()),
          file.timing().source().word(),
          file.sizeBytes() == 0 ? "empty" : Humanize.bytes(file.sizeBytes()),
          file.shownName());
    }
    table.print(Table.Border.BOX, out);
    out.println(
        "newest    %s, %s; %s in all"
            .formatted(
                series.newest().shownName(),
                Ages.old(series.newest(), now),
                Humanize.count(series.files().size(), "snapshot")));
  }

  private Json json(SnapshotFolder folder, String subfolder, List<ListedFile> files) {
    Json json = new Json().beginObject().name("location").value(folder.selection());
    json.name("series").value(subfolder);
    json.name("age_seconds").value(Ages.seconds(files.getLast().time(), now));
    json.name("snapshots").beginArray();
    files.forEach(file -> begin(json, file).name("names").value(file.shape().series()).end());
    return json.end().end();
  }

  private static Json begin(Json json, ListedFile file) {
    json.beginObject().name("file").value(file.name()).name("size").value(file.sizeBytes());
    json.name("time").value(TimePrinter.seconds(file.time()));
    return json.name("time_from").value(file.timing().source().word());
  }

  void print(SnapshotFolder folder, FolderAudit audit) {
    switch (format) {
      case TABLE -> table(folder, audit);
      case JSON -> out.println(json(audit));
    }
  }

  private void table(SnapshotFolder folder, FolderAudit audit) {
    Table table = Table.ofWords("time", "file", "verdict");
    for (FolderAudit.Result result : audit.results()) {
      table.row(
          TimePrinter.seconds(result.file().time()),
          result.file().shownName(),
          switch (result) {
            case FolderAudit.Result.Sound(_, long revision, long keyCount, boolean hasDigest) ->
                "sound: revision %d, %s%s"
                    .formatted(
                        revision, Humanize.count(keyCount, "key"), hasDigest ? "" : ", no SHA-256");
            case FolderAudit.Result.Damaged _ -> "damaged";
          });
    }
    table.print(Table.Border.BOX, out);
    audit.findings().forEach(text -> out.println("finding    " + text));
    audit.skipped().forEach(text -> out.println("skipped    " + text));
    out.println(
        "verdict    %s; read %d of %s"
            .formatted(
                audit.findings().isEmpty() ? "sound" : audit.findings().size() + " damaged",
                audit.results().size(),
                Humanize.count(folder.files().size(), "snapshot")));
  }

  private static Json json(FolderAudit audit) {
    Json json = new Json().beginObject().name("sound").value(audit.findings().isEmpty());
    json.name("findings").values(audit.findings()).name("skipped").values(audit.skipped());
    json.name("snapshots").beginArray();
    for (FolderAudit.Result result : audit.results()) {
      begin(json, result.file()).name("sound").value(result instanceof FolderAudit.Result.Sound);
      if (result instanceof FolderAudit.Result.Sound(_, long revision, long keyCount, _)) {
        json.name("revision").value(revision).name("keys").value(keyCount);
      }
      json.end();
    }
    return json.end().end();
  }
}
