package io.fireweed.store.s3;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.http.BucketUrl;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.s3.model.S3Response;

/// The encryption and the lock that a location asks for each of its objects.
final class S3Protection {
  private static final String SSE = "x-amz-server-side-encryption";

  private final Map<String, String> headers = new HashMap<>();
  private final String lockMode;
  private final int lockDays;
  private volatile boolean isLockUnknown;

  S3Protection(BucketUrl url) {
    url.find("sse", "AES256|aws:kms", "AES256 or aws:kms").ifPresent(sse -> headers.put(SSE, sse));
    url.find("kms-key").ifPresent(key -> headers.put(SSE + "-aws-kms-key-id", key));
    if (url.find("kms-key").isPresent() && !"aws:kms".equals(headers.get(SSE))) {
      throw BucketUrl.wrong("kms-key", "sse=aws:kms beside it");
    }
    Optional<String> mode =
        url.find("lock", "(?i)governance|compliance", "governance or compliance");
    lockMode = mode.orElse("").toUpperCase(Locale.ROOT);
    lockDays = Integer.parseInt(url.find("lock-days", "[1-9]\\d{0,3}", "1 to 9999").orElse("0"));
    if (mode.isPresent() != locks()) {
      throw BucketUrl.wrong("lock", "both lock and lock-days, or neither");
    }
  }

  boolean locks() {
    return lockDays > 0;
  }

  String lockMode() {
    return lockMode;
  }

  Duration lockPeriod() {
    return Duration.ofDays(lockDays);
  }

  /// The credentials may not ask whether the bucket locks. They serve for reading all the same.
  void refuseWrites() {
    isLockUnknown = true;
  }

  void askWithoutLock(AwsRequestOverrideConfiguration.Builder request) {
    if (isLockUnknown) {
      throw new RefusedException(
          Code.STORAGE_MISCONFIGURED,
          "the credentials lack the permission s3:GetBucketObjectLockConfiguration (403 AccessDenied)",
          "grant it and s3:PutObjectRetention, or leave out lock and lock-days");
    }
    headers.forEach(request::putHeader);
  }

  void ask(AwsRequestOverrideConfiguration.Builder request) {
    askWithoutLock(request);
    if (locks()) {
      request.putHeader("x-amz-object-lock-mode", lockMode);
      request.putHeader(
          "x-amz-object-lock-retain-until-date",
          Instant.now().plus(lockPeriod()).truncatedTo(ChronoUnit.SECONDS).toString());
    }
  }

  /// Some stores pass over a header that they do not know.
  <T extends S3Response> T requireHonoured(T answer) {
    if (!isConfirmedBy(answer)) {
      throw new RefusedException(
          Code.STORAGE_MISCONFIGURED,
          "the store did not confirm sse="
              + headers.get(SSE)
              + ", so it may not encrypt the backups",
          "leave out sse, and encrypt with recipients instead");
    }
    return answer;
  }

  boolean isConfirmedBy(S3Response answer) {
    String asked = headers.get(SSE);
    return asked == null || answer.sdkHttpResponse().matchingHeaders(SSE).contains(asked);
  }
}
