/// Decides whether starting, joining or recovering a member would lose writes, or must fail.
/// `recovery.safety` shows when these checks run, and names each to a [CheckRunner].
///
/// | question | decided by |
/// |---|---|
/// | Would this machine's commands and certificates bring its member back? | [MachinePreflight] |
/// | Is a running cluster the cluster that this machine should belong to? | [ClusterCheck] |
/// | Was the cluster rolled back during a gap in the backups? | [GapComparison] |
/// | What is the advice if a recovery finds the cluster running? | [ServingCluster] |
/// | May a stopped member start on its data directory? | [StartCheck] |
/// | Would a join lose writes that only this machine has? | [JoinCheck] |
/// | May a member restart or join while its recovery plan is open? | [OpenPlanCheck] |
/// | Can a plan be opened or followed in this repository? | [RepositoryCheck] |
/// | May a drafted plan be written? | [DraftCheck] |
/// | Does a plan fit this machine and its command line? | [PlanFit] |
/// | Is a recovery plan left from an earlier outage? | [ForgottenPlan] |
/// | Do the newest backups come from a clone? | [CloneBackups] |
/// | What is this machine's role now, and is the restore point fixed? | [CurrentPlan] |
/// | Can the old cluster still have a quorum? | [FenceWait], with the package `fence` |
/// | Have all machines reported, and stopped their clients? | [ReportWait] |
/// | Do the reports show that the plan has the wrong members? | [ReportsCheck] |
/// | May the chosen restore point be fixed? | [RecoveryPointCheck] |
/// | Which machines were left out of that choice? | [AbsentMachines] |
/// | Has the old cluster come back since? | [ReturnedCluster] |
/// | Which writes does a plan's restore point lack? | [MissingWrites] |
/// | Where may `restore` or `extract` miss later writes? | [RestoreSources], for `PointCheck` |
@NullMarked
package io.fireweed.recovery.check;

import org.jspecify.annotations.NullMarked;
