package io.fireweed.recovery.doctor;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Clocks;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.doctor.Readiness.Part;
import io.fireweed.recovery.doctor.Readiness.State;
import io.fireweed.recovery.machine.LastSeenMember;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.saved.RecentHeads;
import io.fireweed.recovery.settings.SettingAlarms;
import io.fireweed.recovery.settings.SharedStoreCheck;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Checks what the backups of the other machines say about their settings and clocks.
record MachinesReadiness(Machine machine, Repository repository, Instant now, Checklist checks) {
  /// @param learners their machines need Fireweed too, because a recovery waits for their reports
  void examine(Catalog catalog, List<Peer> voters, List<Peer> learners) throws IOException {
    List<Peer> members = Stream.concat(voters.stream(), learners.stream()).toList();
    RecentHeads recent = RecentHeads.of(catalog, now);
    SortedMap<String, Head> heads = recent.byMachine();
    if (voters.size() > 1 && SharedStoreCheck.mayBeUnshared(catalog)) {
      checks.add(Part.MACHINES, State.FAILED, SharedStoreCheck.flaw(repository));
    }
    List<RecentHeads.WrongSetting> raised = recent.wrongSettings();
    for (RecentHeads.WrongSetting wrong : recent.wrongSettings(SettingAlarms::withPending)) {
      if (!wrong.machine().equals(machine.id()) && wrong.code() != Code.MEMBER_LEFT_OUT) {
        checks.add(
            Part.MACHINES,
            raised.contains(wrong) && wrong.code() != Code.CHECK_SKIPPED
                ? State.FAILED
                : State.WARNING,
            new Finding(
                wrong.code(),
                "on the machine " + wrong.title() + ": " + wrong.text(),
                Advice.of("on that machine: ").runAnywhere("fireweed doctor -c FILE")));
      }
    }
    for (Clocks.Skew skew : recent.skews()) {
      checks.add(
          Part.MACHINES,
          State.WARNING,
          new Finding(
              Code.CLOCKS_DIFFER,
              skew.told(),
              "set the clocks; until then, name a point by its revision"));
    }
    List<String> unseen =
        Peer.names(
            members.stream()
                .filter(member ->
                    heads.values().stream()
                        .noneMatch(head -> LastSeenMember.isNamedIn(head, member)))
                .toList());
    if (!unseen.isEmpty()) {
      checks.add(
          Part.MACHINES,
          State.WARNING,
          new Finding(
              Code.BACKUP_BEHIND,
              "there is no recent backup from "
                  + String.join(", ", unseen)
                  + ", so the settings and the access to the repository are unchecked there",
              Advice.of("set member: on each of them, and run there: ")
                  .runAnywhere("fireweed backup")));
    }
    List<String> founders =
        Stream.concat(
                machine.member().founder().stream(),
                heads.entrySet().stream()
                    .filter(one -> !one.getKey().equals(machine.id()))
                    .flatMap(one -> one.getValue().notes("founder").stream()))
            .distinct()
            .sorted()
            .toList();
    if (founders.size() > 1) {
      checks.add(
          Part.MACHINES,
          State.FAILED,
          new Finding(
              Code.WRONG_SETTING,
              "member.founder differs between the machines: " + String.join(", ", founders),
              "set the same member.founder on every machine"));
    }
    if (!voters.isEmpty() && !checks.has(Part.MACHINES)) {
      List<String> unread =
          heads.values().stream()
              .filter(head -> LastSeenMember.find(head).isEmpty())
              .flatMap(head -> head.notes(Head.MEMBER).stream())
              .toList();
      checks.ok(
          Part.MACHINES,
          "those of "
              + Peer.names(members)
              + " save here"
              + (checks.hasFailed(Part.SETTINGS) ? "" : ", and found their settings right")
              + (unread.isEmpty()
                  ? ""
                  : "; the backups of "
                      + unread
                      + " may not read member.data-dir, and did not check it"));
    }
  }
}
