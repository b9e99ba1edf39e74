package io.fireweed.server.auth;

import io.fireweed.api.error.EtcdError;
import io.fireweed.server.state.Permit;
import io.fireweed.server.state.RefusedCall;
import io.fireweed.storage.auth.AuthStore;
import io.fireweed.storage.auth.AuthStore.Caller;
import java.util.Optional;

/// Who makes a call. That depends on the state, so it is decided anew with every check: auth may
/// have been enabled since the call came, or its token ended.
@FunctionalInterface
public interface Asker {
  /// {@return the caller by this store; nobody while auth is off}
  ///
  /// @throws RefusedCall if the call's token is not good
  Caller in(AuthStore auth);

  /// {@return the one check of a call: who makes it and what they may do, by the same tables}
  default Permit needing(Need need) {
    return tables -> {
      Caller caller = in(tables.auth());
      Optional<EtcdError> refused = need.refuse(tables, caller);
      if (refused.isPresent()) {
        throw new RefusedCall(refused.get());
      }
      return caller;
    };
  }
}
