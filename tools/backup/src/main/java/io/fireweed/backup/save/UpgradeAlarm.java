package io.fireweed.backup.save;

import io.fireweed.archive.object.Alarm;
import io.fireweed.archive.object.Head;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.NewerEtcdException;
import java.util.List;

/// The alarm that etcd is newer than this Fireweed supports, and has data which cannot be backed
/// up. It lasts until a full snapshot is stored again.
///
/// Runs that only store segments succeed meanwhile, and would otherwise hide the problem.
public final class UpgradeAlarm {
  public static final String TEXT =
      "the backups are incomplete, because etcd has data that this Fireweed cannot read; "
          + NewerEtcdException.UPGRADE;

  private UpgradeAlarm() {}

  public static Head raise(Head head) {
    return head.withAlarms(Alarm.Kind.UPGRADE, List.of(TEXT));
  }

  /// Ends the alarm that etcd has data which this Fireweed is too old to read, if the run has
  /// stored a full snapshot. Otherwise an existing alarm is reported as a problem of the run.
  public static void review(RunState run) {
    if (run.report().base().isPresent()) {
      run.writer().change(head -> head.withAlarms(Alarm.Kind.UPGRADE, List.of()));
    } else if (run.writer().head().has(Alarm.Kind.UPGRADE)) {
      run.problem(
          new Finding(
              Code.NEWER_ETCD,
              TEXT,
              Advice.of("after the upgrade, store a full snapshot at once: ")
                  .run("fireweed save REPO -c FILE")));
    }
  }
}
