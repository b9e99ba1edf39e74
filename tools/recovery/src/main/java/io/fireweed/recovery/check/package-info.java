/// Decides whether starting, joining or recovering a member would lose writes, or must fail.
/// `recovery.safety` shows when these checks run, and names each to a [CheckRunner].
///
/// | question | decided by |
/// |---|---|
/// | Would this machine's commands and certificates bring its member back? | [MachinePreflight] |
/// | Is a running cluster the cluster that this machine should belong to? | [ClusterCheck] |
/// | Was the cluster rolled back during a gap in the backups? | [GapComparison] |
/// | What is the advice if a recovery finds the cluster running? | [ServingCluster] |
/// | May a member restart or join while its recovery plan is open? | [OpenPlanCheck] |
/// | Can a plan be opened or followed in this repository? | [RepositoryCheck] |
/// | May a drafted plan be written? | [DraftCheck] |
/// | Do the backups cover the time that a plan goes back to? | [TimeGap] |
/// | Does a plan fit this machine and its command line? | [PlanFit] |
/// | Is a recovery plan left from an earlier outage? | [ForgottenPlan] |
/// | Does an outage meet a plan that goes back in time? | [RewindCheck] |
/// | Do the newest backups come from a clone? | [CloneBackups] |
/// | Would the new cluster lack the old one's authentication? | [OpenClusterCheck] |
/// | What is this machine's role now, and is the restore point fixed? | [CurrentPlan] |
/// | Have all machines reported? | [ReportWait] |
/// | Does another release of Fireweed take part in the plan? | [OtherReleases] |
/// | Do the reports show that the plan has the wrong members? | [ReportsCheck] |
/// | May the chosen restore point be fixed? | [RecoveryPointCheck] |
/// | Which machines were left out of that choice? | [AbsentMachines] |
/// | Has the old cluster come back since? | [ReturnedCluster] |
/// | Where may `restore` or `extract` miss later writes? | [RestoreSources], for `PointCheck` |
/// | Which revision must the restore of a file go beyond? | [RevisionSearch] |
///
/// These classes check a new member, which a plan describes as a [PlannedMember]:
///
/// | question | decided by |
/// |---|---|
/// | Which cluster is to be joined? | [ClusterToJoin] |
/// | May the member in the data directory start? | [OwnMemberCheck], with [PlanVoters] |
/// | May the member that the cluster lists for this machine be replaced? | [FormerMember] |
/// | May a first member of a plan be built, or replaced by a learner? | [FirstMemberCheck] |
/// | Have all machines built the same db? | [BuiltDbCheck] |
/// | Which lost writes must the operator hear of? | [LeftOutWrites] |
///
/// These classes check the start of a [StoppedMember], which [LocalMember] starts and stops:
///
/// | question | decided by |
/// |---|---|
/// | Would etcd use the data directory, and is its log sound? | [OwnDirectoryCheck] |
/// | Does it continue the backups? | [DirectoryLineageCheck] |
/// | Would it start as a cluster of one? | [LoneStartCheck] |
/// | Is it an old copy? | [OldCopyCheck] |
/// | May another cluster run in its place? | [SecondClusterCheck] |
/// | Does it hold this machine's member of the running cluster? | [MembershipCheck] |
///
/// These classes keep clients waiting until a [WaitGoal] is reached. They examine a [WaitRound] in
/// a [WaitContext]. [FirstReason] keeps the first reason to wait, a [WaitReason].
///
/// | question | decided by |
/// |---|---|
/// | Is the running cluster the cluster of the backups? | [BackupWait] |
/// | Without backups, does it fit what this machine remembers? | [CacheWait] |
/// | Do the settings describe a member of that cluster? | [RunningMemberCheck] |
/// | What deserves only a warning? | [RecentLosses], [OtherClusterWarning] |
@NullMarked
package io.fireweed.recovery.check;

import org.jspecify.annotations.NullMarked;
