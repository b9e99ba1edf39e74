/// Locks that an earlier point would give back to their former holders.
///
/// | type | job |
/// |---|---|
/// | [LockSearch] | the way in: compares the leased keys of a point with later states |
/// | [LeasedKey] | a key of the point, and whether it counts as a lock or as data |
/// | [JointDeletions] | tells keys that an accident has deleted from locks that were released |
/// | [RecentChanges] | a second, cheap search, which reads changes and builds no db |
/// | [StaleLocks] | the keys that it has found, and the warning about them |
/// | [LockPolicy] | whether the operator wants them kept or left out |
/// | [DroppedLocks] | those keys as plans and restore records store them, without their names |
///
/// Callers: `restore.point` for all ways back, and `recovery.build` for the second search of a
/// plan. Invariants: nothing is printed or written.
@NullMarked
package io.fireweed.restore.locks;

import org.jspecify.annotations.NullMarked;
