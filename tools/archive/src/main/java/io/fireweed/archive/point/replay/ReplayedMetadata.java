package io.fireweed.archive.point.replay;

import io.fireweed.archive.object.EndedLeases;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.point.choose.ReplayPlan;
import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.ClusterMetadata;
import io.fireweed.archive.rows.LeaseTable;
import io.fireweed.archive.rows.SegmentMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Tracks leases, members, alarms and users during a replay, from the base on.
///
/// Leases are decoded only when they are asked for, and only from the last segment on that has all
/// of them.
public final class ReplayedMetadata {
  /// How many segments' leases are kept. If a lease was saved at all, it is in the segment just
  /// before or just after the revision.
  static final int METADATA_KEPT = 3;

  private final BaseRest base;
  private final long revision;
  private final Map<Long, Long> tickLeases = new HashMap<>();

  /// The recent segments, and before them those on which their leases build.
  private final List<SegmentMetadata> passed = new ArrayList<>();

  /// The label of the last of them.
  private Optional<Label> lastLabel = Optional.empty();

  /// Whether the last of them ends after the chain's revision.
  private boolean isBeyond;

  /// What [#recent()] returns, or empty until that is called.
  private List<LeaseTable> recent = List.of();

  /// What was last read at or before the chain's revision. [#metadata()] adds the leases.
  private ClusterMetadata metadata;

  private String accounts;

  /// The users and roles that the cluster had at the end of the last segment before the point.
  private String accountsSeen;

  private Optional<Follower> follower = Optional.empty();

  /// Tracks the same for an earlier point, from only the objects of that point.
  private record Follower(ReplayedMetadata metadata, Set<ObjectName> segments, boolean hasTicks) {}

  /// @param revision the revision of the chain, without ticks
  ReplayedMetadata(BaseRest base, long revision) {
    this.base = base;
    this.revision = revision;
    this.metadata = base.metadata();
    this.accounts = base.accounts();
    this.accountsSeen = accounts;
  }

  /// {@return what a replay of an earlier plan would track} Ask before the first segment is read.
  ///
  /// @param earlier a plan that this replay passes through
  public ReplayedMetadata followedFor(ReplayPlan earlier) {
    ReplayedMetadata other = new ReplayedMetadata(base, earlier.chain().revision());
    follower =
        Optional.of(
            new Follower(other, Set.copyOf(earlier.segments()), earlier.ticks().isPresent()));
    return other;
  }

  /// Records the segments on which the first recorded segment builds, as [EarlierSegments] has
  /// found them, for a replay that does not begin at the base.
  void beginWith(List<SegmentMetadata> earlier) {
    passed.addAll(earlier);
  }

  /// Records the next segment.
  void pass(ObjectName name, Label label, SegmentMetadata stored) {
    follower
        .filter(other -> other.segments().contains(name))
        .ifPresent(other -> other.metadata().pass(name, label, stored));
    if (name.from() < revision || name.to() == revision) {
      accounts = label.text("accounts");
      passed.add(stored);
      lastLabel = Optional.of(label);
      recent = List.of();
      if (passed.get(firstRecent()).hasAllLeases()) {
        passed.subList(0, firstRecent()).clear();
      }
      isBeyond = name.to() > revision;
      if (!isBeyond) {
        metadata = stored.withoutLeases();
        accountsSeen = label.find("accounts-seen").orElse(accounts);
      }
    }
  }

  private int firstRecent() {
    return Math.max(0, passed.size() - METADATA_KEPT);
  }

  /// {@return the leases of the base, and then those at the end of each recent segment}
  private List<LeaseTable> recent() {
    if (recent.isEmpty()) {
      LeaseTable leases = base.metadata().leases();
      List<LeaseTable> tables = new ArrayList<>(List.of(leases));
      // The changes of hundreds of segments are collected, so that a large table is copied once.
      Map<Long, Long> changes = new HashMap<>();
      for (int i = 0; i < passed.size(); i++) {
        if (passed.get(i).hasAllLeases()) {
          leases = passed.get(i).leases();
          changes.clear();
        } else {
          changes.putAll(passed.get(i).leases());
        }
        if (i >= firstRecent()) {
          tables.add(leases.with(changes));
        }
      }
      recent = tables;
    }
    return recent;
  }

  /// Records the TTLs of the leases in a tick, in seconds.
  void passTick(Map<Long, Long> leases) {
    tickLeases.putAll(leases);
    follower.filter(Follower::hasTicks).ifPresent(other -> other.metadata().passTick(leases));
  }

  public BaseRest base() {
    return base;
  }

  /// {@return the leases, members and alarms that were last read at or before the chain's revision}
  public ClusterMetadata metadata() {
    return metadata.withLeases(recent().get(recent().size() - (isBeyond ? 2 : 1)));
  }

  /// {@return the compact revision of [#metadata], without decoding any leases}
  public long compactRevision() {
    return metadata.compactRevision();
  }

  /// {@return the granted seconds of the leases around the chain's revision}
  public Map<Long, Long> knownLeases() {
    return recent().stream().reduce(LeaseTable::with).orElseThrow().with(tickLeases);
  }

  /// {@return the granted seconds of the [EndedLeases] of the segment with the chain's revision}
  public Map<Long, Long> endedLeases() {
    return lastLabel.isPresent() ? EndedLeases.of(lastLabel.get()).seconds() : Map.of();
  }

  /// {@return whether a run had seen other users or roles than the base has, by the chain's
  /// revision}
  public boolean lacksAccounts() {
    return !accounts.equals(base.accounts()) || !accountsSeen.equals(base.accounts());
  }
}
