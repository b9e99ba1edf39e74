package io.fireweed.cli.fireweed;

import io.fireweed.archive.capture.Inspection;
import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.settings.Settings;
import io.fireweed.cli.command.Invocation;
import io.fireweed.recovery.node.Checkup;
import io.fireweed.recovery.node.Machine;

/// The check of this machine's settings in a run of the backup. What it finds is a warning here,
/// and an alarm for `fireweed points --max-age`.
final class PeaceCheck {
  private PeaceCheck() {}

  static Inspection of(
      Invocation call,
      Settings settings,
      Settings.Cluster cluster,
      String id,
      Repository repository) {
    Checkup checkup =
        new Checkup(
            cluster,
            settings
                .member()
                .map(
                    member ->
                        new Machine(
                            id,
                            cluster,
                            member,
                            ThisMachine.workDir(settings),
                            call.terminal().environment())),
            repository);
    Inspection inspection = settings.clusters().size() > 1 ? checkup.amongSeveral() : checkup;
    return (before, seen) -> {
      Head head = inspection.inspect(before, seen);
      head.alarms().stream()
          .filter(alarm -> alarm.kind() == Alarm.Kind.SETTING)
          .forEach(
              alarm ->
                  call.terminal()
                      .err()
                      .println(
                          "warning: "
                              + PointsPrinter.shown(alarm.text())
                              + "; a recovery would stumble over that, see: fireweed doctor -c FILE"));
      return head;
    };
  }
}
