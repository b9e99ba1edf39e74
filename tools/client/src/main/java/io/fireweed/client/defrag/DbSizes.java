package io.fireweed.client.defrag;

import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.format.text.Humanize;
import java.util.Map;

/// How large a member's db is, in bytes.
///
/// @param inUse what would be left of it after a defragmentation
/// @param quota what the member allows
public record DbSizes(long size, long inUse, long quota) {
  /// The quota of a member that was given none.
  public static final long USUAL_QUOTA_BYTES = 2L << 30;

  /// {@return the sizes of a member}
  ///
  /// @param quotaDefault what counts as the quota of a member that does not tell it, before 3.6
  public static DbSizes of(StatusResponse status, long quotaDefault) {
    long quota = status.getDbSizeQuota() < 0 ? Long.MAX_VALUE : status.getDbSizeQuota();
    return new DbSizes(
        status.getDbSize(), status.getDbSizeInUse(), quota > 0 ? quota : quotaDefault);
  }

  /// {@return the share of the quota that is taken}
  public double usage() {
    return quota <= 0 ? 0 : (double) size / quota;
  }

  /// {@return the names that a rule may use}
  public Map<String, Double> names() {
    return Map.of(
        "dbSize", (double) size,
        "dbSizeInUse", (double) inUse,
        "dbSizeFree", (double) (size - inUse),
        "dbQuota", (double) quota,
        "dbQuotaUsage", usage());
  }

  /// {@return the sizes for people}
  public String text() {
    return "db " + Humanize.bytes(size) + ", " + Humanize.bytes(inUse) + " in use";
  }
}
