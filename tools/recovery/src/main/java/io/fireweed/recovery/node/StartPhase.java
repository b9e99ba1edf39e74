package io.fireweed.recovery.node;

import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.check.CheckRunner;
import io.fireweed.recovery.check.StoppedMember;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.recovery.safety.StartingChecks;
import java.io.IOException;
import java.util.Optional;

/// Examines the data directory of a stopped member with the [StartingChecks], for `node start` and
/// for `doctor`.
public record StartPhase(CommandContext context) {
  /// What to do with a directory from an extract, whose cluster the backups do not know yet.
  private enum OnExtract {
    CLAIM,
    SKIP_COMPARISON
  }

  /// Changes nothing, and fails if any check cannot read its evidence.
  public void requireContained() throws IOException {
    examine(CheckRunner.STRICT, OnExtract.SKIP_COMPARISON);
  }

  /// Runs all checks that can read their evidence, and names the others in a warning. A storage or
  /// a peer that fails must not keep a healthy member down.
  void runSkippingUnreadable() throws IOException {
    CheckRunner.Skipping runner = new CheckRunner.Skipping();
    try {
      runner.run("any problem with the data directory", () -> examine(runner, OnExtract.CLAIM));
    } finally {
      runner.report(context.waiter()::warnSkipped);
    }
  }

  private void examine(CheckRunner runner, OnExtract onExtract) throws IOException {
    Optional<WalMetadata> own = context.directories().findWholeIdentity();
    if (own.isEmpty() || context.directories().isInUse()) {
      return;
    }
    StartingChecks checks = new StartingChecks(context);
    StoppedMember member = StoppedMember.of(context, own.get().clusterId());
    if (context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS) {
      checks.ifTheMemberIsStopped(runner);
      ExtractedDirectory extracted = new ExtractedDirectory(context);
      if (onExtract == OnExtract.CLAIM) {
        runner.run("a restored export", extracted::claim);
        checks.afterClaimingAnExtract(runner, member);
      } else if (extracted.isUnclaimed()) {
        context
            .waiter()
            .warnSkipped(
                "the data directory was not compared with the backups, because it was restored from an extract, and its cluster has no backup yet");
      } else {
        checks.afterClaimingAnExtract(runner, member);
      }
    }
    checks.askTheMembers(runner, member);
  }
}
