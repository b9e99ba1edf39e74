package io.fireweed.restore.salvage;

import io.fireweed.format.wal.EntryCursor;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What some entries are about, for a person who has to decide about them.
///
/// @param writes how many of them write keys, or would if their conditions are met
/// @param lastKeys the keys written last, the very last one first, at most [#SHOWN]
public record LoggedKeys(long writes, List<String> lastKeys) {
  /// How many keys are named.
  public static final int SHOWN = 3;

  public LoggedKeys {
    lastKeys = List.copyOf(lastKeys);
  }

  /// Reads a part of a chain, as far as it has it.
  static LoggedKeys of(Inquest inquest, Optional<LogChain> chain, long first, long last)
      throws IOException {
    long writes = 0;
    Set<String> keys = new LinkedHashSet<>();
    List<LogChain.Stretch> stretches =
        chain
            .flatMap(entries -> entries.from(first))
            .flatMap(entries -> entries.upTo(last))
            .map(LogChain::stretches)
            .orElse(List.of());
    for (LogChain.Stretch stretch : stretches) {
      try (EntryCursor cursor =
          inquest.piece(stretch.fragment()).read(inquest.disk(), stretch.first(), stretch.last())) {
        while (cursor.next()) {
          Optional<LoggedWrite> write = LoggedWrite.of(cursor.entry());
          if (write.isPresent() && write.get().kind() != LoggedWrite.Kind.UNSETTLING) {
            writes++;
            write.get().keys().forEach(key -> remember(keys, key));
          }
        }
      }
    }
    return new LoggedKeys(writes, List.copyOf(keys).reversed());
  }

  private static void remember(Set<String> keys, String key) {
    keys.remove(key);
    keys.add(key);
    if (keys.size() > SHOWN) {
      keys.remove(keys.iterator().next());
    }
  }
}
