package io.fireweed.recovery.saved;

import io.fireweed.archive.object.Repository;
import io.fireweed.host.Errand;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.time.Duration;

/// Reads a repository whose storage may hang, within a time limit.
public final class TimedRead {
  /// What is read while the repository is open.
  public interface Query<T> {
    T of(Repository repository) throws IOException;
  }

  private TimedRead() {}

  /// Opens, reads and closes a repository in the background. The limit covers all three steps.
  public static <T> Errand<T> start(
      Settings settings, String location, Duration limit, Query<T> query) {
    return new Errand<>(
        "repository-read",
        limit,
        () -> {
          try (ObjectStore store = Stores.open(location, settings.environment())) {
            return query.of(new Repository(store, settings.keys()));
          }
        });
  }
}
