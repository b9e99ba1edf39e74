package io.fireweed.server.state;

import io.fireweed.format.bbolt.Db;
import io.fireweed.storage.apply.Applier;
import io.fireweed.storage.apply.ApplyRules;
import io.fireweed.storage.auth.PasswordHasher;
import io.fireweed.storage.backend.BufferedBackend;
import java.io.IOException;

/// Everything that was read from one db. A snapshot from a leader replaces it as a whole.
record Stores(BufferedBackend backend, Applier applier, Tables tables) {
  /// Reads a db, which stays the caller's to close, after the stores.
  ///
  /// @throws io.fireweed.format.fault.CorruptException if a page or row that is needed is damaged
  static Stores over(Db db, ApplyRules rules, PasswordHasher hasher) throws IOException {
    BufferedBackend backend = BufferedBackend.open(db);
    Applier applier = Applier.over(backend, rules, hasher);
    return new Stores(
        backend,
        applier,
        new Tables(
            applier.keys(),
            applier.leases(),
            applier.auth(),
            applier.alarms(),
            applier.memberStore()));
  }

  /// Whoever still reads pinned rows goes on.
  void close() {
    applier.close();
  }
}
