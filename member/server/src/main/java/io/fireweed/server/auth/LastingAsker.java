package io.fireweed.server.auth;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.schema.UserRow;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.auth.AuthStore;
import io.fireweed.storage.auth.AuthStore.Caller;
import java.util.Optional;

/// The user of a token, for a call that may wait for hours and cannot be given a new token.
///
/// Once the token was found good, the call is its user's for as long as that user exists with the
/// same password. Time does not end it, and neither does a change of other users or of roles.
final class LastingAsker implements Asker {
  private final Asker byToken;
  private volatile Optional<UserRow> known = Optional.empty();

  LastingAsker(Asker byToken) {
    this.byToken = byToken;
  }

  @Override
  public Caller in(AuthStore auth) {
    if (known.isEmpty() || !auth.isEnabled()) {
      Caller caller = byToken.in(auth);
      if (Long.compareUnsigned(caller.authRevision(), auth.revision()) >= 0) {
        known = auth.findUser(caller.user());
      }
      return caller;
    }
    UserRow user = known.orElseThrow();
    return auth.findUser(user.name())
        .filter(now -> now.passwordHash().equals(user.passwordHash()))
        .map(now -> new Caller(now.name(), auth.revision()))
        .orElseThrow(() -> new RefusedCall(EtcdError.INVALID_AUTH_TOKEN));
  }
}
