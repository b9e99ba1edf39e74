package io.fireweed.recovery.node;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.RangeRequest;
import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.api.rpc.StatusResponse;
import io.fireweed.archive.object.DbUsage;
import io.fireweed.archive.point.write.QuotaCheck;
import io.fireweed.client.Rpc;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Humanize;
import io.fireweed.kubernetes.key.CompactionKey;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.machine.LocalQuota;
import io.fireweed.recovery.probe.ClientProbe;
import java.util.Optional;
import java.util.stream.Stream;

/// Asks this machine's member, once it has caught up, what its clients will find there.
record StartedMember(CommandContext context, ClientProbe.Responder member) {
  /// The usual prefix of Kubernetes' objects, and a key that an API server writes with any prefix.
  private static final RangeRequest OBJECTS =
      keysFrom("/registry/").setRangeEnd(ByteString.copyFromUtf8("/registry0")).build();

  private static final RangeRequest COMPACTION_KEY = keysFrom(CompactionKey.NAME).build();

  private static RangeRequest.Builder keysFrom(String key) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setCountOnly(true)
        .setSerializable(true);
  }

  boolean holdsKubernetes() {
    return Stream.of(COMPACTION_KEY, OBJECTS)
        .flatMap(range -> ClientProbe.tryCall(() -> member.ask(Rpc.RANGE, range)).stream())
        .anyMatch(found -> found.getCount() > 0);
  }

  /// Compares the db with the quota that the member really has, and warns if little room is left.
  ///
  /// @return a finding if the member refuses writes
  Optional<Finding> checkQuota() {
    // A member that has joined may have had no data yet when it gave its first status.
    StatusResponse status =
        ClientProbe.tryCall(() -> member.ask(Rpc.STATUS, StatusRequest.getDefaultInstance()))
            .orElse(member.status());
    long dbBytes = status.getDbSize();
    Optional<Long> quota = findQuotaBytes().filter(bytes -> bytes > 0);
    if (quota.isEmpty()) {
      context
          .waiter()
          .say(
              "note: the db of %s was not compared with the member's quota, which is not known; set cluster.quota"
                  .formatted(Humanize.bytes(dbBytes)));
      return Optional.empty();
    }
    String sizes =
        "its db has %s, and its quota is %s"
            .formatted(Humanize.bytes(dbBytes), Humanize.bytes(quota.get()));
    if (new QuotaCheck(quota).isExceededBy(dbBytes)) {
      return Optional.of(finding(" runs, but refuses writes: " + sizes + "; no key is lost"));
    }
    // A restore point is compared with the quota of the old cluster before the member is built.
    if (dbBytes >= DbUsage.WARNING_SHARE * quota.get()
        && !QuotaCheck.of(context.backups().catalog()).quotaBytes().equals(quota)) {
      context
          .waiter()
          .warn(finding(" is nearly full: " + sizes + "; at the quota, etcd refuses new writes"));
    }
    return Optional.empty();
  }

  private Optional<Long> findQuotaBytes() {
    return Optional.of(context.network().askQuotaBytes(member, context.client()))
        .filter(bytes -> bytes != 0)
        .or(() ->
            new LocalQuota(context.machine().place()).findBytes(member.clusterId(), member.id()))
        .or(context.machine().cluster()::quotaBytes);
  }

  private Finding finding(String afterName) {
    return new Finding(Code.DB_NEAR_QUOTA, context.machine().name() + afterName, QuotaCheck.HINT);
  }
}
