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

  /// Fails if any check cannot read its evidence.
  public void requireContained() throws IOException {
    examine(CheckRunner.STRICT);
  }

  /// Runs all checks that can read their evidence, and names the others in a warning. A storage or
  /// a peer that fails must not keep a healthy member down.
  void runSkippingUnreadable() throws IOException {
    CheckRunner.Skipping runner = new CheckRunner.Skipping();
    try {
      runner.run("any problem with the data directory", () -> examine(runner));
    } finally {
      runner.report(context.waiter()::warnSkipped);
    }
  }

  private void examine(CheckRunner runner) throws IOException {
    Optional<WalMetadata> own = context.directories().findWholeIdentity();
    if (own.isEmpty() || context.directories().isInUse()) {
      return;
    }
    StartingChecks checks = new StartingChecks(context);
    StoppedMember member = StoppedMember.of(context, own.get().clusterId());
    if (context.options().clusterChoice() == NodeOptions.ClusterChoice.OF_THE_BACKUPS) {
      checks.ifTheMemberIsStopped(runner);
      runner.run("a restored export", new ExtractedDirectory(context)::claim);
      checks.afterClaimingAnExtract(runner, member);
    }
    checks.askTheMembers(runner, member);
  }
}
