package io.fireweed.store.s3;

import io.fireweed.store.ObjectLocks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRetentionRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Extends the locks of the current versions in a bucket.
///
/// An object may have been locked in another mode than the location now asks for. Nobody can turn
/// compliance into governance, and the reverse may need `s3:BypassGovernanceRetention`. Where the
/// mode cannot change, the lock is extended in the mode that it has.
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
      place.s3().putObjectRetention(request(key, mode, until).build());
      return true;
    } catch (S3Exception refusal) {
      // A delete marker answers 405.
      if (refusal.statusCode() == 404 || refusal.statusCode() == 405) {
        return false;
      }
      if (refusal.statusCode() >= 500) {
        throw refusal;
      }
      return extendPresentLock(key, until, refusal);
    }
  }

  private boolean extendPresentLock(String key, Instant until, S3Exception refusal) {
    HeadObjectResponse present =
        place.s3().headObject(head -> head.bucket(place.bucket()).key(key));
    Instant end = present.objectLockRetainUntilDate();
    String presentMode = present.objectLockModeAsString();
    if (end == null || presentMode == null) {
      throw refusal;
    }
    boolean isLongEnough = !end.isBefore(until);
    if (presentMode.equals("GOVERNANCE")
        && mode.equals("COMPLIANCE")
        && tryToTighten(key, isLongEnough ? end : until)) {
      return true;
    }
    if (isLongEnough) {
      return false;
    }
    if (presentMode.equals(mode)) {
      throw refusal;
    }
    place.s3().putObjectRetention(request(key, presentMode, until).build());
    return true;
  }

  private boolean tryToTighten(String key, Instant until) {
    try {
      place
          .s3()
          .putObjectRetention(request(key, mode, until).bypassGovernanceRetention(true).build());
      return true;
    } catch (S3Exception refusal) {
      if (refusal.statusCode() >= 500) {
        throw refusal;
      }
      return false;
    }
  }

  private PutObjectRetentionRequest.Builder request(String key, String lockMode, Instant until) {
    // Many stores other than Amazon's accept only MD5 as the checksum of this request.
    return PutObjectRetentionRequest.builder()
        .bucket(place.bucket())
        .key(key)
        .overrideConfiguration(more -> more.addPlugin(LegacyMd5Plugin.create()))
        .retention(lock -> lock.mode(lockMode).retainUntilDate(until));
  }
}
