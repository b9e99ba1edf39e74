/// Keeps a running cluster's db below its quota; `docs/backup/maintenance.md` is the manual.
///
/// | type | job |
/// |---|---|
/// | [Maintenance] | one agent's round: compact, defragment, disarm |
/// | [MemberCalls], [LiveMembers] | the calls to the cluster, which give a [ClusterState] |
/// | [Compactor] | chooses the revision to compact, by age and by what the backups have |
/// | [KubernetesRelief] | decides when to compact in place of an API server that NOSPACE blocks |
/// | [NotedQuotas] | the quotas that only the members' own machines could find |
/// | [Defragmenter] | decides whether this machine's member is next, and defragments it |
/// | [DefragTurns] | the files in the repository that let one member go at a time |
/// | [Preconditions] | what the backups and this machine's disk must show first |
/// | [MaintenanceAdvice] | what `doctor` says |
///
/// Callers: the agent and `doctor`. Invariant: no key or lease is written to the cluster.
@NullMarked
package io.fireweed.agent.maintenance;

import org.jspecify.annotations.NullMarked;
