/// Locks that an earlier point would give back to their former holders.
///
/// | type | job |
/// |---|---|
/// | [LockSearch] | the way in: compares the leased keys of a point with later states |
/// | [RecentChanges] | a second, cheap search, which reads changes and builds no db |
/// | [StaleLocks] | the keys that it has found, and the warning about them |
/// | [LockPolicy] | whether the operator wants them kept or left out |
/// | [DroppedLocks] | those keys as plans and restore records store them, without their names |
///
/// Callers: `restore.point` for `restore` and `extract`, `recovery.build` and `cli` for plans.
/// Invariants: nothing is printed or written; a search that fails stops a restore only if the keys
/// were to be left out.
@NullMarked
package io.fireweed.restore.locks;

import org.jspecify.annotations.NullMarked;
