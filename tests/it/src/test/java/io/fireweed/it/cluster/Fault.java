package io.fireweed.it.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// What happens to some members at once.
///
/// @param who it strikes
/// @param what it does to them
record Fault(Who who, What what) {
  /// What a few rounds must see.
  private static final List<Fault> FIRST =
      List.of(
          new Fault(Who.LEADER, What.KILL),
          new Fault(Who.ALL, What.KILL),
          new Fault(Who.LEADER, What.FREEZE),
          new Fault(Who.FOLLOWER, What.KILL),
          new Fault(Who.LEADER, What.STOP));

  /// Whom a fault strikes.
  enum Who {
    LEADER,
    FOLLOWER,
    MAJORITY,
    ALL
  }

  /// What a fault does.
  enum What {
    /// SIGKILL, and another start.
    KILL,
    /// SIGTERM, and another start.
    STOP,
    /// SIGSTOP and SIGCONT.
    FREEZE
  }

  /// {@return the fault of that round, counted from 0}
  static Fault of(int round, Random random) {
    return round < FIRST.size()
        ? FIRST.get(round)
        : new Fault(
            Who.values()[random.nextInt(Who.values().length)],
            What.values()[random.nextInt(What.values().length)]);
  }

  /// {@return whether those who are left can go on}
  boolean leavesQuorum() {
    return switch (who) {
      case LEADER, FOLLOWER -> true;
      case MAJORITY, ALL -> false;
    };
  }

  /// {@return whom it struck}
  List<Member> strike(Cluster cluster, Random random) {
    Member leader = cluster.awaitLeader();
    List<Member> others = new ArrayList<>(cluster.members());
    others.remove(leader);
    Collections.shuffle(others, random);
    List<Member> victims =
        switch (who) {
          case LEADER -> List.of(leader);
          case FOLLOWER -> List.of(others.getFirst());
          case MAJORITY -> List.copyOf(others.subList(0, cluster.members().size() / 2 + 1));
          case ALL -> List.copyOf(cluster.members());
        };
    for (Member victim : victims) {
      switch (what) {
        case KILL -> victim.kill();
        case STOP -> victim.stop();
        case FREEZE -> victim.freeze();
      }
    }
    return victims;
  }

  /// Lets them come back.
  void mend(List<Member> victims) {
    for (Member victim : victims) {
      switch (what) {
        case KILL, STOP -> victim.restart();
        case FREEZE -> victim.thaw();
      }
    }
  }
}
