package io.fireweed.server.auth;

import io.fireweed.server.state.Permit;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.watch.WatchSpec;
import io.fireweed.storage.watch.WatcherGroup;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// What a service asks before it answers.
///
/// A call that waits for something, such as a read barrier, takes its [Asker] when it comes, and
/// has the [Permit] checked when it reads. A check before the wait would use rights that are gone.
public interface Rights {
  /// {@return who makes the call that this thread handles}
  Asker asker();

  /// {@return the same for a call that may outlast its token}
  Asker lastingAsker();

  /// {@return for whom another member asks, by the token that it passes on}
  Asker askerWith(Optional<String> token);

  /// {@return completed when this member has applied the login that gave a token, or knows that
  /// there was none}
  ///
  /// @param isGivenUp whether nobody waits any more
  CompletableFuture<Void> loginApplied(String token, BooleanSupplier isGivenUp);

  /// Checks a permit against what is applied now. {@return who makes the call}
  ///
  /// @throws io.fireweed.server.state.RefusedCall if the call may not go on
  Caller check(Permit permit);

  /// Begins a watch if the asker may read its keys, and has it ended when the asker no longer may.
  ///
  /// @param wantedId 0 to have one chosen
  /// @throws io.fireweed.server.state.RefusedCall if the asker may not read them now
  void watch(Asker asker, WatcherGroup group, WatchSpec spec, long wantedId);

  /// {@return the permit for the call that this thread handles}
  default Permit permit(Need need) {
    return asker().needing(need);
  }

  /// Checks the call that this thread handles, now. {@return who makes it}
  default Caller require(Need need) {
    return check(permit(need));
  }

  /// {@return in whose name the call that this thread handles proposes an entry}
  default Caller caller() {
    return require(Need.NOTHING);
  }
}
