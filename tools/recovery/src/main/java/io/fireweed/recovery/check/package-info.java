/// Decides whether starting, joining or recovering a member would lose writes, or must fail.
///
/// | question | decided by |
/// |---|---|
/// | Would this machine's commands and certificates bring its member back? | [MachinePreflight] |
/// | Is a running cluster the cluster that this machine should belong to? | [ClusterCheck] |
/// | Was the cluster rolled back during a gap in the backups? | [GapComparison] |
/// | What is the advice if a recovery finds the cluster running? | [ServingCluster] |
/// | May a stopped member start on its data directory? | [StartCheck], through [CheckRunner] |
/// | Would a join lose writes that only this machine has? | [JoinCheck] |
/// | May a member restart or join while its recovery plan is open? | [OpenPlanCheck] |
/// | Is a recovery plan left from an earlier outage? | [ForgottenPlan] |
/// | Do the newest backups come from a clone? | [CloneBackups] |
/// | Which writes does a plan's restore point lack? | [MissingWrites] |
/// | Where may `restore` or `extract` miss later writes? | [RestoreSources], for `PointCheck` |
@NullMarked
package io.fireweed.recovery.check;

import org.jspecify.annotations.NullMarked;
