package io.fireweed.server.rpc;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.wire.Bytes;
import io.fireweed.server.auth.Need;
import io.fireweed.server.cluster.LeaseTimes;
import io.fireweed.server.state.Tables;
import io.fireweed.storage.auth.AuthStore.Access;
import io.fireweed.storage.auth.AuthStore.Caller;
import io.fireweed.storage.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Who may touch all keys of a lease: root, or a user who may touch each.
final class LeaseRights {
  private LeaseRights() {}

  /// {@return that right on the keys which are attached to a lease}
  static Need onKeysOf(Access access, long lease) {
    return onEach(access, tables -> LeaseTimes.keys(tables, lease));
  }

  /// {@return the right to read the keys which the leader has named}
  static Need toRead(List<Bytes> keys) {
    return onEach(Access.READ, _ -> keys);
  }

  private static Need onEach(Access access, Function<Tables, List<Bytes>> keys) {
    return (tables, caller) ->
        Need.ROOT.refuse(tables, caller).isEmpty()
            ? Optional.empty()
            : Need.USER
                .refuse(tables, caller)
                .or(() -> refuse(tables, caller, access, keys.apply(tables)));
  }

  private static Optional<EtcdError> refuse(
      Tables tables, Caller caller, Access access, List<Bytes> keys) {
    return keys.stream()
        .flatMap(key -> tables.auth().refuse(caller, access, new KeyRange.Single(key)).stream())
        .findFirst();
  }
}
