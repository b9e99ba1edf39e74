/// Recovery plans: the files in the repository through which machines agree on a recovery while
/// etcd has no quorum.
///
/// [Plans] reads and writes the plans of one cluster. A [Plan] consists of its [PlanDefinition] and
/// the [Step]s that machines have written since. Each machine writes a [Report] about its disk, in
/// which a [Candidate] proposes a state for the new cluster. The [RecoveryPoint] is the candidate
/// that is chosen from all reports.
///
/// [OpeningTurn] lets only one machine open a plan. A [Roster] corrects the plan's list of old
/// voters. [RivalLogs] refuses reports between which only the operator can choose.
/// [StoredSentences] has the sentences that must be the same in all releases.
/// `docs/internals/recovery-protocol.md` describes the files.
@NullMarked
package io.fireweed.restore.plan;

import org.jspecify.annotations.NullMarked;
