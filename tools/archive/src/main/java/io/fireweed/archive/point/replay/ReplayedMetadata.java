package io.fireweed.archive.point.replay;

import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.ClusterMetadata;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Tracks leases, members, alarms and users during a replay, from the base on.
public final class ReplayedMetadata {
  /// How many segments' leases are kept. If a lease was saved at all, it is in the segment just
  /// before or just after the revision.
  static final int METADATA_KEPT = 3;

  private final BaseRest base;
  private final long revision;
  private final Deque<ClusterMetadata> recent = new ArrayDeque<>();
  private final Map<Long, Long> tickLeases = new HashMap<>();
  private ClusterMetadata metadata;
  private String accounts;

  /// The users and roles that the cluster had at the end of the last segment before the point.
  private String accountsSeen;

  /// @param revision the revision of the chain, without ticks
  ReplayedMetadata(BaseRest base, long revision) {
    this.base = base;
    this.revision = revision;
    this.metadata = base.metadata();
    this.accounts = base.accounts();
    this.accountsSeen = accounts;
    recent.add(metadata);
  }

  /// Records the next segment. Only the last [#METADATA_KEPT] segments affect the result.
  void pass(ObjectName name, Label label, Supplier<ClusterMetadata> around) {
    if (name.from() < revision || name.to() == revision) {
      accounts = label.text("accounts");
      recent.add(around.get());
      if (recent.size() > METADATA_KEPT) {
        recent.remove();
      }
      if (name.to() <= revision) {
        metadata = recent.getLast();
        accountsSeen = label.find("accounts-seen").orElse(accounts);
      }
    }
  }

  /// Records the TTLs of the leases in a tick, in seconds.
  void passTick(Map<Long, Long> leases) {
    tickLeases.putAll(leases);
  }

  public BaseRest base() {
    return base;
  }

  /// {@return the leases, members and alarms that were last read at or before the chain's revision}
  public ClusterMetadata metadata() {
    return metadata;
  }

  /// {@return the granted seconds of the leases around the chain's revision}
  public Map<Long, Long> knownLeases() {
    Map<Long, Long> known = new HashMap<>(base.metadata().leases());
    recent.forEach(around -> known.putAll(around.leases()));
    known.putAll(tickLeases);
    return known;
  }

  /// {@return whether a run had seen other users or roles than the base has, by the chain's
  /// revision}
  public boolean lacksAccounts() {
    return !accounts.equals(base.accounts()) || !accountsSeen.equals(base.accounts());
  }
}
