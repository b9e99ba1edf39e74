package io.fireweed.recovery.disks;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Revisions;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.RecoveryPoint;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Collects what this machine's directories hold.
///
/// A command stops members and moves directories, so each call here looks at the disk afresh. Only
/// the replay of a log is remembered from one look to the next, until that log changes.
public final class Disks {
  private final CommandContext context;
  private final Map<Replay, Optional<Revisions>> replayed = new HashMap<>();
  private final Map<Replay, Boolean> changedUsers = new HashMap<>();

  /// If a member runs on the directory, the log grows, so an earlier replay no longer matches.
  private record Replay(
      MemberDir place, Optional<Long> cluster, long logEnd, UncommittedTail tail) {
    static Replay of(SeenDirectory directory, UncommittedTail tail) throws IOException {
      return new Replay(directory.place(), directory.findCluster(), directory.logEnd(), tail);
    }
  }

  public Disks(CommandContext context) {
    this.context = context;
  }

  /// {@return the configured data directory, which need not exist}
  public SeenDirectory own() {
    return at(context.machine().place());
  }

  public SeenDirectory at(MemberDir place) {
    return new SeenDirectory(context, this, place);
  }

  /// {@return the data directory, if it still holds a log or a db that was used}
  Optional<SeenDirectory> findRemains() throws IOException {
    return context.directories().findRemains().map(this::at);
  }

  public List<SeenDirectory> nearby() throws IOException {
    return context.nearbyDirectories().stream().map(this::at).toList();
  }

  Optional<Revisions> replay(SeenDirectory directory, UncommittedTail tail) throws IOException {
    if (directory.isInUse()) {
      return context.dbOperations().findExtent(directory.place(), tail);
    }
    Replay replay = Replay.of(directory, tail);
    if (!replayed.containsKey(replay)) {
      replayed.put(replay, context.dbOperations().findExtent(directory.place(), tail));
    }
    return replayed.getOrDefault(replay, Optional.empty());
  }

  /// Returns whether users or roles were changed in a directory since a plan built it. The revision
  /// does not show such changes.
  boolean hasChangedUsers(SeenDirectory built, Plan maker) throws IOException {
    Replay replay = Replay.of(built, UncommittedTail.KEEP);
    if (!changedUsers.containsKey(replay)) {
      RecoveryPoint point = maker.findRecoveryPoint().orElseThrow();
      changedUsers.put(replay, context.dbOperations().hasLaterUsers(built.place(), maker, point));
    }
    return changedUsers.getOrDefault(replay, false);
  }
}
