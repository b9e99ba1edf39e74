package io.fireweed.storage.watch;

import io.fireweed.api.error.EtcdError;
import io.fireweed.storage.auth.AuthStore;
import java.util.Optional;

/// Decides whether a watch may go on after users or roles have changed.
///
/// It is asked with the locks of the state and of the hub held, so it must be quick and must not
/// ask either of them.
@FunctionalInterface
public interface WatchRight {
  /// For a watch whose events stay inside the member.
  WatchRight GIVEN = _ -> Optional.empty();

  /// {@return why the watch must end, or nothing}
  Optional<EtcdError> refuse(AuthStore auth);
}
