/// The state of one backup run, which all of its steps share.
///
/// [RunState] holds the job and the writer, and collects notes and problems. Each attempt begins
/// with an [ObservedCluster], which holds what a member has answered and whether the cluster
/// continues the saved history. It includes the [LeaseTtls], and the [Backlog] of unsaved changes.
@NullMarked
package io.fireweed.backup.state.run;

import org.jspecify.annotations.NullMarked;
