package io.fireweed.cli.fireweed.salvage;

import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.DbMembers;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.directory.RevisionCeiling;
import io.fireweed.restore.salvage.LogEvidence;
import io.fireweed.restore.salvage.SalvageReport;
import io.fireweed.restore.salvage.Survivor;
import io.fireweed.restore.v2.LoggedMembers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The command that makes a cluster of what a salvage wrote: the members that it had, on the
/// addresses that they had.
public final class RestoreCommand {
  private static final String UNKNOWN_MEMBERS = "members.yaml";

  private RestoreCommand() {}

  static String after(Disk disk, SalvageReport report) {
    StringBuilder command = new StringBuilder("fireweed restore ");
    command.append(ShellWord.of(report.output()));
    command.append(" --members ").append(ShellWord.of(members(disk, report)));
    if (report.isProven()) {
      // As in every recovery, watchers are made to list their keys again.
      command.append(" --bump ").append(RevisionCeiling.MARGIN);
    } else {
      // Clients may have seen revisions that are lost.
      List<MemberDir> evidence =
          report.survivors().stream()
              .filter(survivor -> survivor.log() instanceof LogEvidence.Present)
              .map(Survivor::place)
              .toList();
      command
          .append(" --bump ")
          .append(evidence.isEmpty() ? Long.toString(RevisionCeiling.MARGIN) : "auto");
      command.append(flag("evidence", evidence.stream().map(MemberDir::dataDir)));
      if (!evidence.stream().allMatch(place -> place.equals(MemberDir.of(place.dataDir())))) {
        command.append(flag("wal-dir", evidence.stream().map(MemberDir::walDir)));
      }
    }
    return command.append(" --output-dir restored").toString();
  }

  private static String flag(String name, Stream<Path> paths) {
    String list = paths.map(Path::toString).collect(Collectors.joining(","));
    return list.isEmpty() ? "" : " --" + name + " " + ShellWord.of(list);
  }

  private static String members(Disk disk, SalvageReport report) {
    DbMembers members;
    try (DbFile file = DbFile.open(disk, report.output());
        ReadTx tx = file.read()) {
      members = DbMembers.of(tx);
      for (Survivor survivor : report.survivors()) {
        members = LoggedMembers.correct(members, disk, survivor.place());
      }
    } catch (Fault | IOException unreadable) {
      return UNKNOWN_MEMBERS;
    }
    return members(members.rows(), report.plan().electorate().voters());
  }

  /// @param voters empty if the rows alone tell
  public static String members(List<MemberRow> rows, List<Long> voters) {
    List<String> pairs = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (MemberRow row : rows.stream().sorted(Comparator.comparing(MemberRow::name)).toList()) {
      if (row.role() == MemberRow.Role.VOTER
          && (voters.isEmpty() || voters.contains(row.id().value()))) {
        String name =
            row.name().isEmpty() || !names.add(row.name()) ? row.id().toString() : row.name();
        row.peerUrls().forEach(url -> pairs.add(name + "=" + url));
      }
    }
    return pairs.isEmpty() ? UNKNOWN_MEMBERS : String.join(",", pairs);
  }
}
