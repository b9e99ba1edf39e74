package io.fireweed.store;

import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A process that uses a store as one run of a backup does, and then dies without closing it.
final class EightCalls {
  private EightCalls() {}

  public static void main(String[] words) throws IOException {
    ObjectStore store = Stores.open(words[0], System.getenv());
    store.exists("cold/head");
    for (String name : List.of("cold/segment", "cold/head")) {
      store.put(name, Bytes.of(new byte[1000]));
      try (InputStream in = store.open(name)) {
        in.readAllBytes();
      }
    }
    store.list("cold/");
    store.exists("cold/head");
    store.delete("cold/segment");
    Files.write(
        Path.of(words[1]),
        ProcessHandle.current().descendants().map(child -> Long.toString(child.pid())).toList());
    Runtime.getRuntime().halt(0);
  }
}
