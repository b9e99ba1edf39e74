package io.fireweed.it.backup;

import io.fireweed.fixtures.FaultyProxy;
import java.time.Duration;
import java.util.Random;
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

  /// {@return what a store does to a request}
  FaultyProxy.Treatment treatment(FaultyProxy.Request request, Random random) {
    return switch (this) {
      case STORE_500 -> new FaultyProxy.Fail(500, "InternalError");
      case STORE_503 -> new FaultyProxy.Fail(503, "SlowDown");
      case STORE_SLOW -> new FaultyProxy.Delay(Duration.ofMillis(random.nextInt(200)));
      case STORE_CUT ->
          random.nextBoolean()
              ? new FaultyProxy.LoseAnswer()
              : request.method().equals("PUT")
                  ? new FaultyProxy.CutRequest(random.nextInt(200))
                  : new FaultyProxy.CutAnswer(random.nextInt(200));
      default -> new FaultyProxy.Fail(400, "ExpiredToken");
    };
  }
}
