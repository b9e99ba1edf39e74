package io.fireweed.store.s3;

import io.fireweed.host.Waiting;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps a second between two changes of one name on Backblaze B2, which may otherwise apply them
/// in the wrong order without an error. Stores that answer 429 instead need no such care.
///
/// Source: "Successive Calls" in Backblaze's documentation of its S3-compatible API.
final class SameNamePause {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// Unlike a host name, the form of B2's version ids is the same behind a proxy.
  private static final Pattern VERSION_OF_B2 = Pattern.compile("\\d+_z\\p{XDigit}+_f.+");

  /// The [System#nanoTime] from which each recently changed name may be changed again.
  private final Map<String, Long> freeNanos = new ConcurrentHashMap<>();

  /// Notes an upload or a deletion, with the version id in its answer.
  void note(String name, @Nullable String version) {
    if (version != null && VERSION_OF_B2.matcher(version).matches()) {
      long now = System.nanoTime();
      freeNanos.values().removeIf(free -> free - now < 0);
      freeNanos.put(name, now + PAUSE.toNanos());
    }
  }

  void await(String name) throws InterruptedIOException {
    long now = System.nanoTime();
    long leftNanos = freeNanos.getOrDefault(name, now) - now;
    if (leftNanos > 0) {
      Waiting.pause(Duration.ofNanos(leftNanos));
    }
  }

  /// Waits for every name, since the next command knows nothing of these changes.
  void awaitAll() throws InterruptedIOException {
    for (String name : List.copyOf(freeNanos.keySet())) {
      await(name);
    }
  }
}
