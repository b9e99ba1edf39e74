package io.fireweed.setup.init;

import io.fireweed.archive.object.Keys;
import io.fireweed.restore.repository.StoreProbe;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// What every workflow needs from the program that runs it. Besides listening, the caller does the
/// steps that `init` shares with other commands, so that all of them report a mistake alike.
public interface InitCaller {
  /// One way to read the configuration file.
  interface Reading<T> {
    T of(Path file, Map<String, String> environment) throws IOException;
  }

  void hear(InitRemark remark);

  Settings readSettings() throws IOException;

  <T> T readConfiguration(Reading<T> reading) throws IOException;

  Keys parseKeys(WritingKeys keys);

  /// Tries to write, read, list and delete in a store.
  StoreProbe.Report probe(ObjectStore store) throws IOException;

  /// {@return the location, unless it may contain a secret}
  Optional<String> findShowable(String location);
}
