/// The state of one backup run, which all of its steps share.
///
/// [RunState] holds the job and the writer, and collects notes and problems. Each attempt begins
/// with an [ObservedCluster], which holds what a member has answered. It includes the [LeaseTtls],
/// the [Backlog] of unsaved changes, the [AgentWatch], and the [HistoryDecision] whether the
/// cluster continues the saved history.
@NullMarked
package io.fireweed.backup.state.run;

import org.jspecify.annotations.NullMarked;
