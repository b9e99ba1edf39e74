/// Does a recovery's work on files: salvages the old member, and builds the new member.
/// [LocalDbOperations] is the entry.
///
/// | question | decided by |
/// |---|---|
/// | Which writes does a stopped member's disk add to the backups? | [DiskSalvage] |
/// | Does that disk continue the backups at all? | [DiskContinuity] |
/// | On which snapshot is a WAL replayed whose db is lost? | [LogBase] |
/// | Does a restore point or a cluster have all writes of a directory? | [DiskComparison] |
/// | Where is the db of that point or cluster read from? | [PlanDb], [ClusterSnapshot] |
/// | Which kubeadm files does a replaced machine need? | [NewMachine] |
/// | Can Kubernetes decrypt its Secrets? | [SecretsReview] |
/// | Can Kubernetes work with the restore point, and what is lost? | [KubernetesReview] |
@NullMarked
package io.fireweed.recovery.build;

import org.jspecify.annotations.NullMarked;
