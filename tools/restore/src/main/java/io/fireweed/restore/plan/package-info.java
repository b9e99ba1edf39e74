/// Recovery plans: how machines that cannot talk to each other agree through the repository.
///
/// [Plans] are those of one cluster. A [Plan] is its [PlanDefinition] and the [Step]s that machines
/// have written since: each one's [Report] with an [Candidate], then the one [RecoveryPoint] that
/// follows from them. A [Roster] amends the voters. [OpeningTurn] lets only one machine open a
/// plan. [RivalLogs] refuses reports from which no verdict follows. [StoredSentences] has the words
/// that all releases must share. `docs/internals/recovery-protocol.md` has the files.
@NullMarked
package io.fireweed.restore.plan;

import org.jspecify.annotations.NullMarked;
