/// The commands with which one machine helps to bring a cluster back; `docs/restore/control.md` is
/// the manual.
///
/// [NodeRecovery] goes through a plan. [OpenPhase] drafts the plan with the members that
/// [OldMemberSearch] finds, [ReportPhase] stops the member and reports its disk, [PointChoice]
/// fixes the restore point, and [BuildPhase] builds and starts the new member. [StartedMember] asks
/// that member what clients will find, and the [RecoveryOutcome] lists any problem. The checks that
/// guard these steps are listed in `recovery.safety`.
///
/// [JoinCommand] and [LearnerJoin] enter a cluster that runs. [MemberSwitch] stops and starts a
/// member, and [MemberWait] waits until clients may come in. [PlanCommand] and [AbandonCommand]
/// write and give up a plan for the operator.
///
/// `ARCHITECTURE.md` lists the packages that these commands use. [LocalContext] connects them to
/// the real machine, and the tests connect them to a model.
@NullMarked
package io.fireweed.recovery.node;

import org.jspecify.annotations.NullMarked;
