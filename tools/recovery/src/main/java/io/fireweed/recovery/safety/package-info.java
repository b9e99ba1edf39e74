/// Shows which checks guard which step of a recovery. Each class lists the named checks of one
/// phase, with one method for each moment. The phases in `recovery.node` call these methods, and
/// the classes of `check`, `evidence`, `settings` and `fence` do the work.
///
/// This is what `fireweed node recover` does on each machine:
///
/// | moment | checks |
/// |---|---|
/// | The command has started. | [OpeningChecks#atTheStart] |
/// | `--plan` has named a file. | [OpeningChecks#afterReadingAPlanFile] |
/// | No plan is open, so it drafts one. | [OpeningChecks#ifNoPlanIsOpen], and the next four lists |
/// | The draft is ready. | [OpeningChecks#beforeWritingThePlan] |
/// | It has found or written a plan. | [OpeningChecks#beforeFollowingThePlan] |
/// | It has announced the plan. | [ReportingChecks#onEnteringThePlan] |
/// | The plan lacks its disk report. | [ReportingChecks#ifThisMachineMustReport] |
/// | The old cluster must be fenced off. | [ReportingChecks#beforeUploadingTheSpool] |
/// | It has built the point of the backups. | [ReportingChecks#beforeStoppingTheMember] |
/// | **It has stopped the member**, and read the disk. | [ReportingChecks#afterStoppingTheMember] |
/// | It has written its report. | [ReportingChecks#whileWaitingForReports] |
/// | It is the first to see all reports. | [ReportingChecks#beforeChoosingThePoint] |
/// | It has chosen the restore point. | [ReportingChecks#beforeFixingThePoint] |
/// | The plan has its restore point. | [ReportingChecks#afterThePointIsFixed] |
///
/// A repeated command runs [ReportingChecks#ifThisMachineHasReported] instead of making a report. A
/// machine that comes late runs [ReportingChecks#ifThePointIsAlreadyChosen], and stops its member
/// only when it builds the new one.
///
/// A check's name says what it looks for. Most checks refuse what they find, and some wait or warn.
/// Their order matters, because the operator sees only the first refusal. A step can also fail by
/// itself, for example on an unreadable spool, damaged backups or a cancelled plan.
///
/// `docs/internals/safety-checks.md` has the same lists, and `SafetyListsTest` compares the two.
@NullMarked
package io.fireweed.recovery.safety;

import org.jspecify.annotations.NullMarked;
