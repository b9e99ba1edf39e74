package io.fireweed.server.auth;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.auth.AuthStore;
import io.fireweed.storage.auth.AuthStore.Access;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.mvcc.KeyRange;
import io.fireweed.storage.watch.WatchRight;
import java.util.Optional;

/// The right of a client's watch: it lasts as long as its user may read all of its keys.
///
/// The watch belongs to the user, not to the token, so neither time nor a new password ends it. A
/// watch that began while auth was off has no user yet. It gets one when auth is enabled, as a new
/// watch on its stream would.
public final class ReadersRight implements WatchRight {
  private final Asker asker;
  private final KeyRange range;

  /// Empty until it is known. Guarded by the hub's lock.
  private Bytes user;

  /// @param caller who the asker was when the watch began
  public ReadersRight(Asker asker, Caller caller, KeyRange range) {
    this.asker = asker;
    this.range = range;
    this.user = caller.user();
  }

  @Override
  public Optional<EtcdError> refuse(AuthStore auth) {
    try {
      Caller caller = user.isEmpty() ? asker.in(auth) : new Caller(user, auth.revision());
      user = caller.user();
      return auth.refuse(caller, Access.READ, range);
    } catch (RefusedCall badToken) {
      return Optional.of(badToken.error());
    }
  }
}
