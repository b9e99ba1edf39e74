package io.fireweed.server.auth;

import io.fireweed.api.error.EtcdError;
import io.fireweed.server.state.Tables;
import io.fireweed.storage.auth.AuthStore.Access;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.mvcc.KeyRange;
import java.util.Optional;

/// What a call requires of its caller while auth is on.
@FunctionalInterface
public interface Need {
  /// For a call that is open to all, or whose entry is checked when it is applied.
  Need NOTHING = (_, _) -> Optional.empty();

  /// A name. It may be one that no user has: a monitor with a certificate.
  Need USER = (tables, caller) -> tables.auth().refuseNameless(caller);

  /// The root role.
  Need ROOT = (tables, caller) -> tables.auth().refuseAdministration(caller);

  /// {@return the right to read these keys}
  static Need toRead(KeyRange range) {
    return (tables, caller) -> tables.auth().refuse(caller, Access.READ, range);
  }

  /// {@return why the caller is refused, or nothing}
  Optional<EtcdError> refuse(Tables tables, Caller caller);
}
