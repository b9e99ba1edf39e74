package io.fireweed.cli.fireweed;

import io.fireweed.archive.store.ObjectStore;
import io.fireweed.cli.command.Failures;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.UUID;

/// Tries on one small object all that backups and restores will ask of a store.
final class StoreProbe {
  private StoreProbe() {}

  /// A store that forbids deleting gets a warning only: that may be its purpose.
  static void run(ObjectStore store, PrintStream warnings) throws IOException {
    String name = "probe-" + UUID.randomUUID();
    Bytes content = Bytes.ofUtf8(name);
    // Twice, as a head is replaced.
    store.put(name, Bytes.ofUtf8("first"));
    store.put(name, content);
    try (InputStream in = store.open(name)) {
      if (!Bytes.of(in.readNBytes(name.length() + 1)).equals(content)) {
        throw new CorruptException(
            store.location() + ": expected " + name + " as it was written, found other bytes");
      }
      if (store.list("").stream().noneMatch(entry -> entry.name().equals(name))) {
        throw new UnavailableException(
            store.location() + ": expected " + name + " in the list of objects, found it missing",
            "a restore finds backups by that list: check the store's filters and caches");
      }
    } finally {
      try {
        store.delete(name);
      } catch (Fault | IOException e) {
        warnings.println(
            "warning: " + name + " stays, and old backups will not expire: " + Failures.message(e));
      }
    }
  }
}
