package io.fireweed.cli.fireweed.salvage;

import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.print.Table;
import io.fireweed.format.bbolt.Checker;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.raftlog.EntryRange;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wal.WalFinding;
import io.fireweed.restore.salvage.BaseCandidate.Source;
import io.fireweed.restore.salvage.DbEvidence;
import io.fireweed.restore.salvage.Electorate;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.LogEvidence;
import io.fireweed.restore.salvage.LoggedKeys;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.MarkEvidence;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.SalvageReport;
import io.fireweed.restore.salvage.SalvageReport.Replayed;
import io.fireweed.restore.salvage.Survivor;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Prints what salvage found, decided and wrote.
///
/// JSON, stable: `survivors[] {dir, member, db, db_index, db_revision, log_first, log_last,
/// log_term, findings[]}`, `base {source, index}`, `limit`, `certain`, `reason`, `losses[]`, and
/// after writing `output`, `revision`, `keys`, `revisions_without_reads`, `hash`, `sha256`,
/// `replayed[] {dir, first_index, last_index, revisions}`, `proven`.
public final class SalvagePrinter {
  private static final int MAX_FINDINGS = 20;

  private final PrintStream out;
  private final WriteOut format;

  public SalvagePrinter(PrintStream out, WriteOut format) {
    this.out = out;
    this.format = format;
  }

  void print(Inquest inquest, SalvagePlan plan) {
    switch (format) {
      case TABLE -> {
        empty(inquest);
        tables(inquest.survivors(), plan);
        losses(plan);
      }
      case JSON -> {
        Json json = new Json().beginObject();
        describe(json, inquest.survivors(), plan);
        out.println(json.end());
      }
    }
  }

  /// Prints what was found, before anything is decided.
  public void print(Inquest inquest) {
    if (format == WriteOut.TABLE) {
      survivors(inquest.survivors());
      empty(inquest);
    }
  }

  private void empty(Inquest inquest) {
    for (Path directory : inquest.empty()) {
      out.println("empty     " + directory + ": passed over; its member counts as lost");
    }
  }

  /// Prints what the entries in doubt are about.
  void print(EntryRange entries, LoggedKeys inDoubt, String lastWritten) {
    if (format == WriteOut.TABLE) {
      String keys =
          inDoubt.lastKeys().isEmpty()
              ? ""
              : ", the last to " + String.join(", ", inDoubt.lastKeys());
      out.println(
          "in doubt  "
              + entries
              + ": "
              + Humanize.count(inDoubt.writes(), "write")
              + keys
              + "; the files were written until "
              + lastWritten);
    }
  }

  /// @param next the command to type now
  void print(Inquest inquest, SalvageReport report, String next) {
    switch (format) {
      case TABLE -> {
        empty(inquest);
        tables(report.survivors(), report.plan());
        for (Replayed step : report.replayed()) {
          out.println(
              "replayed  "
                  + new EntryRange(step.firstIndex(), step.lastIndex())
                  + " from "
                  + name(report.survivors(), step.member())
                  + ": "
                  + Humanize.count(step.revisions(), "revision"));
        }
        if (report.withoutReads() > 0) {
          out.println(
              "note      "
                  + Humanize.count(report.withoutReads(), "revision")
                  + " came from transactions whose reads failed: their clients got an error, and"
                  + " the db of the member that answered them may differ");
        }
        out.println(
            "wrote     "
                + report.output()
                + ": revision "
                + report.revision()
                + ", "
                + Humanize.count(report.status().userKeyCount(), "key")
                + ", "
                + Humanize.bytes(report.status().sizeBytes())
                + ", hash "
                + Integer.toHexString(report.status().hash()));
        if (report.status().userKeyCount() == 0) {
          out.println(
              Advice.of("note      keys of the old v2 API are in no snapshot: ")
                  .run(
                      "fireweed v2 ls "
                          + report.survivors().stream()
                              .map(survivor -> ShellWord.of(survivor.place().dataDir()))
                              .collect(Collectors.joining(" "))));
        }
        losses(report.plan());
        out.println("next      " + next);
      }
      case JSON -> {
        Json json = new Json().beginObject();
        describe(json, report.survivors(), report.plan());
        result(json, report);
        json.name("next").value(next);
        out.println(json.end());
      }
    }
  }

  private void tables(List<Survivor> survivors, SalvagePlan plan) {
    survivors(survivors);
    out.println("base      " + base(survivors, plan) + ", entry " + plan.base().index());
    out.println(
        "limit     entry "
            + plan.limit()
            + " (certain up to "
            + plan.certain()
            + "): "
            + why(plan));
  }

  private void survivors(List<Survivor> survivors) {
    Table table =
        Table.ofWords("directory", "member", "db", "db index", "revision", "log", "log state");
    for (Survivor survivor : survivors) {
      DbEvidence db = survivor.dbs().getFirst();
      table.row(
          survivor.place().dataDir().toString(),
          member(survivor),
          word(db),
          db instanceof DbEvidence.Whole whole ? "" + whole.index() : "",
          db instanceof DbEvidence.Whole whole ? "" + whole.revision() : "",
          entries(survivor.log()),
          state(survivor));
    }
    table.print(Table.Border.BOX, out);
    for (Survivor survivor : survivors) {
      findings(survivor).stream().limit(MAX_FINDINGS).forEach(f -> out.println("found     " + f));
    }
  }

  private void losses(SalvagePlan plan) {
    if (plan.losses().isEmpty()) {
      out.println("proven    no acknowledged write is missing");
    }
    for (Loss loss : plan.losses()) {
      out.println("loss      " + loss.message());
    }
    out.println(
        "holds     if these directories are as the crash left them; copies made earlier do not"
            + " count");
  }

  private static String why(SalvagePlan plan) {
    return switch (plan.electorate()) {
      case Electorate.SingleVoter _ -> "the only voter's log, all intact entries";
      case Electorate.Majority(List<Long> present, List<Long> absent) ->
          "the best log of "
              + present.size()
              + " of "
              + (present.size() + absent.size())
              + " voters";
      case Electorate.Minority(List<Long> present, List<Long> absent) ->
          "only "
              + Humanize.count(present.size(), "whole log")
              + " of "
              + (present.size() + absent.size())
              + " voters";
      case Electorate.Unknown _ -> "nothing names the voters";
    };
  }

  private static String base(List<Survivor> survivors, SalvagePlan plan) {
    return switch (plan.base().source()) {
      case Source.MemberDb(int member, DbEvidence.Whole db) ->
          "db of " + name(survivors, member) + ", revision " + db.revision();
      case Source.Snapshot(DbEvidence.Whole db, _) -> db.path() + ", revision " + db.revision();
      case Source.V2Store(_, Path file) -> file.toString();
      case Source.EmptyStore() -> "an empty store, since the log is whole from its first entry";
    };
  }

  private void describe(Json json, List<Survivor> survivors, SalvagePlan plan) {
    json.name("survivors").beginArray();
    for (Survivor survivor : survivors) {
      survivor(json, survivor);
    }
    json.end();
    json.name("base").beginObject();
    json.name("source").value(base(survivors, plan)).name("index").value(plan.base().index());
    json.end();
    json.name("limit").value(plan.limit()).name("certain").value(plan.certain());
    json.name("reason").value(why(plan));
    json.name("losses").beginArray();
    plan.losses().forEach(loss -> json.value(loss.message()));
    json.end();
    json.name("proven").value(plan.losses().isEmpty());
  }

  private static void survivor(Json json, Survivor survivor) {
    json.beginObject().name("dir").value(survivor.place().dataDir().toString());
    json.name("member").value(member(survivor));
    DbEvidence db = survivor.dbs().getFirst();
    json.name("db").value(word(db));
    if (db instanceof DbEvidence.Whole whole) {
      json.name("db_index").value(whole.index()).name("db_revision").value(whole.revision());
    }
    if (survivor.log() instanceof LogEvidence.Present(var survey, _, _)) {
      json.name("log_first").value(survey.log().firstIndex());
      json.name("log_last").value(survey.log().lastIndex());
      json.name("log_term").value(survey.log().lastTerm().orElse(0));
    }
    json.name("log_state").value(state(survivor));
    json.name("findings").beginArray();
    findings(survivor).forEach(json::value);
    json.end().end();
  }

  private static void result(Json json, SalvageReport report) {
    json.name("output").value(report.output().toString());
    json.name("base_revision").value(report.baseRevision());
    json.name("revision").value(report.revision());
    json.name("keys").value(report.status().userKeyCount());
    json.name("revisions_without_reads").value(report.withoutReads());
    json.name("hash").value(report.status().unsignedHash());
    json.name("sha256").value(report.digest().toHex());
    json.name("replayed").beginArray();
    for (Replayed step : report.replayed()) {
      json.beginObject();
      json.name("dir").value(name(report.survivors(), step.member()));
      json.name("first_index").value(step.firstIndex()).name("last_index").value(step.lastIndex());
      json.name("revisions").value(step.revisions()).end();
    }
    json.end();
  }

  private static String name(List<Survivor> survivors, int member) {
    return survivors.get(member).place().dataDir().toString();
  }

  private static String member(Survivor survivor) {
    return survivor.memberId().map(Long::toHexString).orElse("unknown");
  }

  private static String word(DbEvidence db) {
    return switch (db) {
      case DbEvidence.Absent _ -> "absent";
      case DbEvidence.Damaged _ -> "damaged";
      case DbEvidence.Blank _ -> "empty";
      case DbEvidence.Foreign _ -> "not of this log";
      case DbEvidence.Whole whole when whole.kin() == DbEvidence.Kin.OUTVOTED -> "outvoted";
      case DbEvidence.Whole whole -> whole.damage().isEmpty() ? "whole" : "whole, one commit back";
    };
  }

  private static String entries(LogEvidence log) {
    return switch (log) {
      case LogEvidence.Absent _ -> "";
      case LogEvidence.Present(var survey, _, _) -> survey.log().toString();
    };
  }

  private static String state(Survivor survivor) {
    return switch (survivor.log()) {
      case LogEvidence.Absent(_, String reason) -> reason;
      case LogEvidence.Present(var survey, _, _) ->
          survey.isWhole()
              ? wholeLog(survivor.mark())
              : survey.findings().stream().anyMatch(f -> f instanceof WalFinding.TornTail)
                  ? "torn tail"
                  : "damaged";
    };
  }

  private static String wholeLog(MarkEvidence mark) {
    return switch (mark) {
      case MarkEvidence.NoObjection() -> "whole";
      case MarkEvidence.EndLost _ -> "lost its end";
      case MarkEvidence.Damaged _ -> "end unknown";
    };
  }

  public static List<String> findings(Survivor survivor) {
    List<String> findings = new ArrayList<>();
    for (DbEvidence db : survivor.dbs()) {
      switch (db) {
        case DbEvidence.Damaged(_, _, _, List<String> damage, _) -> findings.addAll(damage);
        case DbEvidence.Foreign(var path, _, _, _, String reason) ->
            findings.add(path + ": left aside, it does not belong to the log beside it: " + reason);
        case DbEvidence.Whole whole -> findings.addAll(whole.damage());
        case DbEvidence.Absent _, DbEvidence.Blank _ -> {}
      }
    }
    survivor.markObjection().ifPresent(findings::add);
    if (survivor.log() instanceof LogEvidence.Present(var survey, _, _)) {
      survey.worstFirst().stream()
          .limit(Checker.MAX_FINDINGS)
          .map(WalFinding::message)
          .forEach(findings::add);
    }
    return findings;
  }
}
