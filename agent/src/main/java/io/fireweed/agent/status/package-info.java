/// Whether a cluster is covered.
///
/// A [Coverage] says it for one cluster and repository, with each [Trouble] that needs an operator.
/// [RepositoryFacts] is what the repository alone tells, with the [DrillRecord]s that [Drills]
/// keeps there; [CaptureFacts] is what only a running capture knows. [Concord] is about the
/// members.
@NullMarked
package io.fireweed.agent.status;

import org.jspecify.annotations.NullMarked;
