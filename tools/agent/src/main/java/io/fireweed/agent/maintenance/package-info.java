/// Keeps a running cluster's db below its quota. Its manual is `docs/backup/maintenance.md`.
///
/// | type | job |
/// |---|---|
/// | [Maintenance] | one agent's round: compact, defragment, disarm |
/// | [MemberCalls], [LiveMembers] | the calls to the cluster, which give a [ClusterState] |
/// | [Compactor] | chooses the revision to compact, by age and by what the backups have |
/// | [KubernetesRelief] | decides when to compact in place of an API server that NOSPACE blocks |
/// | [NotedQuotas] | the quotas that each machine has recorded for its own member |
/// | [Defragmenter] | decides whether this machine's member is next, and defragments it |
/// | [DefragTurns] | the files in the repository that let one member defragment at a time |
/// | [Preconditions] | checks the backups and this machine's disk first |
/// | [MaintenanceAdvice] | what `doctor` says about the size of the db |
///
/// Callers: the agent and `doctor`. Invariant: no key or lease is written to the cluster.
@NullMarked
package io.fireweed.agent.maintenance;

import org.jspecify.annotations.NullMarked;
