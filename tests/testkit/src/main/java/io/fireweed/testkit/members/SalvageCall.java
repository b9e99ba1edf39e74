package io.fireweed.testkit.members;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.Salvage;
import io.fireweed.restore.salvage.SalvagePlan;
import io.fireweed.restore.salvage.SalvageReport;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// `fireweed salvage DIR... [--from FILE] --output FILE`, as the verb does it.
///
/// @param directories in order
/// @param from the older snapshot, if one is given
record SalvageCall(List<Path> directories, Optional<Path> from, UncommittedTail uncommitted) {
  SalvageCall {
    directories = List.copyOf(directories);
  }

  /// What the verb ends with.
  sealed interface Answer {
    /// Exit code 0: no acknowledged write is missing.
    record Proven() implements Answer {}

    /// Exit code 3, with a file.
    record Unproven(List<String> why) implements Answer {}

    /// Any other, without one.
    record Refused(String why) implements Answer {}
  }

  /// @throws IOException or RuntimeException only if salvage fails where it must not
  Answer run(Disk disk, Path output) throws IOException {
    Salvage salvage = new Salvage(disk, _ -> Bytes.ofUtf8("hash"), Progress.NONE);
    try {
      Inquest inquest = salvage.inquest(directories.stream().map(MemberDir::of).toList(), from);
      SalvagePlan plan = SalvagePlan.decide(inquest.evidence(), uncommitted);
      SalvageReport report = salvage.carryOut(inquest, plan, output);
      return report.isProven()
          ? new Answer.Proven()
          : new Answer.Unproven(report.plan().losses().stream().map(Loss::message).toList());
    } catch (Fault refused) {
      return new Answer.Refused(String.valueOf(refused.getMessage()));
    }
  }
}
