package io.fireweed.it.backup;

import java.util.regex.Pattern;

/// What a round meets.
enum Trouble {
  LEADERS_CHANGE(""),
  COMPACTION_RACES(""),
  CLUSTER_RESTORED(""),
  TWO_MACHINES(""),
  EQUAL_IDS(""),
  PROCESS_KILLED(""),
  DIED_AT_A_WRITE("died here"),
  CLOCK_JUMPS(""),
  DISK_FULL("(?i)no space left|not enough space"),
  STALE_LISTS(""),
  STORE_500("500|InternalError"),
  STORE_503("503|SlowDown"),
  STORE_SLOW(""),
  STORE_CUT("s3://"),
  CREDENTIALS_EXPIRED("ExpiredToken|400");

  private final String words;

  /// @param words a pattern for what a failed backup must say; empty if none may fail
  Trouble(String words) {
    this.words = words;
  }

  boolean explains(Exception failure) {
    return !words.isEmpty()
        && Pattern.compile(words).matcher(String.valueOf(failure.getMessage())).find();
  }

  boolean needsS3() {
    return compareTo(STORE_500) >= 0;
  }
}
