package io.fireweed.archive.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Extends the locks of the current versions in a bucket.
record S3Locks(S3VersionCalls place, S3Versions versions, String mode, Duration period)
    implements ObjectLocks {
  @Override
  public void extend(String name) throws IOException {
    if (!versions.prunes(name)) {
      boolean _ = place.attempts().run(name, () -> extendOnce(place.prefix() + name));
    }
  }

  private boolean extendOnce(String key) {
    Instant until = Instant.now().plus(period).truncatedTo(ChronoUnit.SECONDS);
    try {
      // Many stores other than Amazon's accept only MD5 as the checksum of this request.
      place
          .s3()
          .putObjectRetention(
              put ->
                  put.bucket(place.bucket())
                      .key(key)
                      .overrideConfiguration(more -> more.addPlugin(LegacyMd5Plugin.create()))
                      .retention(lock -> lock.mode(mode).retainUntilDate(until)));
      return true;
    } catch (S3Exception refusal) {
      // A delete marker answers 405.
      if (refusal.statusCode() == 404
          || refusal.statusCode() == 405
          || (refusal.statusCode() < 500 && isLockedUntil(key, until))) {
        return false;
      }
      throw refusal;
    }
  }

  private boolean isLockedUntil(String key, Instant wanted) {
    Instant until =
        place
            .s3()
            .headObject(head -> head.bucket(place.bucket()).key(key))
            .objectLockRetainUntilDate();
    return until != null && !until.isBefore(wanted);
  }
}
