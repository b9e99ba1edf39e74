package io.fireweed.server.state;

import io.fireweed.storage.auth.AuthStore.Caller;

/// Decides whether a call may go on. A read asks it under the same hold of the lock that fixes what
/// is read, so no change of rights can come between the two.
@FunctionalInterface
public interface Permit {
  /// For what a member reads for itself, and for the rest of a read that was permitted.
  Permit GIVEN = _ -> Caller.NOBODY;

  /// {@return who makes the call, by these tables}
  ///
  /// @throws RefusedCall if the call may not go on
  Caller check(Tables tables);
}
