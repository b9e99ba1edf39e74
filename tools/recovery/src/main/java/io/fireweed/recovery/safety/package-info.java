/// Shows which checks guard which step of a recovery. Each class lists the named checks of one
/// phase, with one method for each moment. The phases in `recovery.node` call these methods, and
/// the classes of `check`, `disks`, `evidence`, `settings` and `fence` do the work.
///
/// This is what `fireweed node recover` does on each machine:
///
/// | moment | checks |
/// |---|---|
/// | It has opened the repositories. | [OpeningChecks#afterOpeningTheRepositories] |
/// | It has locked this machine's member. | [OpeningChecks#atTheStart] |
/// | `--plan` has named a file. | [OpeningChecks#afterReadingAPlanFile] |
/// | No plan is open. | [OpeningChecks#ifNoPlanIsOpen], [OpeningChecks#beforeDrafting] |
/// | It drafts a plan. | [OpeningChecks#beforeReadingTheBackups] |
/// | It has read the backups for the draft. | [OpeningChecks#afterReadingTheBackups] |
/// | The draft is ready. | [OpeningChecks#afterDrafting], [OpeningChecks#beforeWritingThePlan] |
/// | It has found or written a plan. | [OpeningChecks#beforeFollowingThePlan] |
/// | It has announced the plan. | [ReportingChecks#onEnteringThePlan] |
/// | The plan knows all members it can. | [ReportingChecks#afterWaitingForAddedMembers] |
/// | The plan lacks its disk report. | [ReportingChecks#ifThisMachineMustReport] |
/// | **The old cluster is fenced off.** | [ReportingChecks#afterBuildingThePoint] |
/// | It is still fenced off. | [ReportingChecks#beforeStoppingTheMember] |
/// | **It has stopped the member**, and read the disk. | [ReportingChecks#afterStoppingTheMember] |
/// | It has written its report. | [ReportingChecks#whileWaitingForReports] |
/// | All machines have reported. | [ReportingChecks#afterTheLastReport] |
/// | It is the first to see all reports. | [ReportingChecks#beforeChoosingThePoint] |
/// | It has chosen the restore point. | [ReportingChecks#beforeFixingThePoint] |
/// | The plan has its restore point. | [ReportingChecks#afterThePointIsFixed] |
/// | It turns to the new member. | [BuildingChecks#atTheStart] |
/// | The plan gives it a member. | [BuildingChecks#beforePlacingTheMember] |
/// | That is a first member, and not in place. | [BuildingChecks#beforeBuildingAFirstMember] |
/// | It has built the member's db. | [BuildingChecks#afterBuildingTheDb] |
/// | It has stopped etcd once more. | [BuildingChecks#beforeInstallingAFirstMember] |
/// | **It has replaced the data directory.** | [BuildingChecks#afterWaitingForAQuorumOfBuilds] |
/// | The member may start. | [BuildingChecks#beforeStartingTheMember] |
/// | **The member runs**, and has caught up. | [BuildingChecks#afterStartingTheMember] |
/// | This call has restarted the new cluster. | [BuildingChecks#afterRestartingTheCluster] |
/// | The plan records that. | [BuildingChecks#beforeStartingTheClients] |
/// | It has started its clients, if it has any. | [BuildingChecks#atTheEnd] |
///
/// A repeated command runs [ReportingChecks#ifThisMachineHasReported] instead of making a report. A
/// machine that comes late runs [ReportingChecks#ifThePointIsAlreadyChosen], and stops its member
/// only when it builds the new one.
///
/// A machine that cannot build a first member joins as a learner. It runs
/// [BuildingChecks#beforeBuildingALearner], the lists of [JoiningChecks] that guard the change of
/// members, and [BuildingChecks#beforeInstallingALearner].
///
/// The other commands have their own lists:
///
/// | command | checks |
/// |---|---|
/// | `fireweed recover` | [PlanningChecks] |
/// | `node join` without a plan | [OpeningChecks#atTheStart], then [JoiningChecks] |
/// | `node start` | [StartingChecks], and [WaitingChecks] once etcd runs |
/// | `node wait` | [WaitingChecks] |
///
/// A check's name says what it looks for. A check refuses or warns; waiting and stopping a member
/// are steps of the phases. The order matters, because the operator sees only the first refusal. A
/// step can also fail by itself, for example on an unreadable spool or a cancelled plan.
///
/// `docs/internals/safety-checks.md` has the same lists, and `SafetyListsTest` compares the two.
@NullMarked
package io.fireweed.recovery.safety;

import org.jspecify.annotations.NullMarked;
