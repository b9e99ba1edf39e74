package io.fireweed.restore.files;

import io.fireweed.archive.catalog.Moment;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/// Which saved token fits a point of k3s or RKE2. Their restore is useless without it.
public sealed interface ServerToken {
  /// A saved file holds the token.
  ///
  /// @param machine the id of the machine that saved it
  /// @param savedAt the time of the last set of files that has it
  /// @param moment at which `fireweed files restore` gives this token
  /// @param isNewest whether that machine has saved no other token in this file since
  record Fits(String machine, Path path, Instant savedAt, Moment moment, boolean isNewest)
      implements ServerToken {}

  /// No saved token fits.
  ///
  /// @param tokenCount how many different tokens were tried
  /// @param unread why some saved files could not be read; present if the count is 0
  record NoneFits(int tokenCount, Optional<String> unread) implements ServerToken {}
}
