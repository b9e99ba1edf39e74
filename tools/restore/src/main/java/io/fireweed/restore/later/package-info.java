/// What happened to a cluster after a point, for commands that go back to that point.
///
/// | type | job |
/// |---|---|
/// | [LaterBackups] | the way in: the states in which the cluster and its successors have ended |
/// | [LaterRows] | the key changes that lead from the point to such a state |
/// | [UsersDifference] | how the users and roles of two states differ |
/// | [JobSearch] | which Jobs of Kubernetes would run again |
/// | [UsersChoice], [UsersDecision] | which users the operator wants, and how that is stored |
///
/// Callers: `restore.locks`, `restore.point` and `recovery.build`. Invariants: nothing is printed,
/// and the repository is only read.
@NullMarked
package io.fireweed.restore.later;

import org.jspecify.annotations.NullMarked;
