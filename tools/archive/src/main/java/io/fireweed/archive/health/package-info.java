/// Judges a repository by its names and heads alone, for `fireweed points` and monitoring. A
/// restore asks the same classes, so that both report the same losses.
///
/// | question | class |
/// |---|---|
/// | Is there a [RepositoryProblem] to report? | [Overview] |
/// | What can be restored, and where is a [Gap]? | [RestoreWindows] |
/// | In which [TimeSpan] does a gap lie? | [RevisionDates] |
/// | Which times can be restored, and how far back without a break? | [TimeWindows], [Reach] |
/// | What does the newest point lack? | [LatestPointLosses], [LostSuccessor] |
/// | May a point's users be out of date? | [StaleUsersCheck] |
/// | Was authentication enabled after the last base? | [UnsavedAuthentication] |
/// | Did a restore leave writes behind? | [RollbackWarning] |
/// | Which alarms in the machines' heads still count? | [Alarms] |
@NullMarked
package io.fireweed.archive.health;

import org.jspecify.annotations.NullMarked;
