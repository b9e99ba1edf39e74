/// The commands with which one machine helps to bring a cluster back; `docs/restore/control.md` is
/// the manual.
///
/// [NodeRecovery] goes through a plan. [OpenPhase] drafts the plan with the members that
/// [OldMemberSearch] finds, [ReportPhase] stops the member and reports its disk, [PointChoice]
/// fixes the restore point, [BuildPhase] builds the new member, and [PlanCompletion] ends this
/// machine's part. Without a plan, [JoinCommand] finds a running cluster, and [JoinPhase] enters
/// it.
///
/// Both ways use [LearnerJoin] to add a learner, [MemberInstaller] to replace the data directory,
/// and [MemberStarter] to start the member. [StartedMember] asks that member what clients will
/// find, and the [RecoveryOutcome] lists any problem.
///
/// [MemberSwitch] is `node stop` and `node start`, which runs the [StartPreflight] and the
/// [StartPhase] first. That phase and a recovery both claim an [ExtractedDirectory]. [MemberWait]
/// waits until clients may come in, and [CatchUp] compares the members for it. [PlanCommand] and
/// [AbandonCommand] write and give up a plan for the operator. [OldCopyGuard] runs one of the
/// checks of a start for the guard.
///
/// The checks that guard all these steps are listed in `recovery.safety`.
///
/// `ARCHITECTURE.md` lists the packages that these commands use. [LocalContext] connects them to
/// the real machine, and the tests connect them to a model.
@NullMarked
package io.fireweed.recovery.node;

import org.jspecify.annotations.NullMarked;
