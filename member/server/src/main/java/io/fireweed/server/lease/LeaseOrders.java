package io.fireweed.server.lease;

import io.fireweed.storage.apply.ApplyResult.Remaining;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// What a lessor asks of its cluster. Every method returns at once.
///
/// The futures of requests are completed when those are applied, exceptionally if they are not
/// known to be.
public interface LeaseOrders {
  /// Asks the others whether this member still leads. {@return completed if it does, exceptionally
  /// if it does not, or nobody says so}
  CompletableFuture<?> confirm();

  /// Asks that a lease end, provided that this member still leads.
  CompletableFuture<?> revoke(long id);

  /// Asks that everyone remember how much time these leases have left.
  CompletableFuture<?> checkpoint(List<Remaining> leases);
}
