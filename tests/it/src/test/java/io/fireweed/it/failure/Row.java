package io.fireweed.it.failure;

import io.fireweed.it.history.Finding;
import java.util.List;
import java.util.Set;

/// A line of the table.
///
/// @param size how many members there are
/// @param expected what a control must be found guilty of; nothing for every other row
record Row(
    String name,
    int size,
    Set<Need> needs,
    List<Mix> mixes,
    Play play,
    Set<Finding.Kind> expected) {
  private static final List<Mix> USUAL = List.of(Mix.OURS, Mix.WITH_3_5);
  private static final List<Mix> OLD_TOO = List.of(Mix.OURS, Mix.WITH_3_5, Mix.WITH_3_4);
  private static final List<Mix> TIMED = List.of(Mix.OURS, Mix.WITH_3_5, Mix.GO);

  static final List<Row> ALL =
      List.of(
          of("follower-killed", 3, OLD_TOO, ProcessFailures::minorityKilled),
          of("followers-killed-2-of-5", 5, USUAL, ProcessFailures::minorityKilled),
          of("leader-killed", 3, TIMED, ProcessFailures::leaderKilled),
          of("leader-frozen", 3, TIMED, ProcessFailures::leaderFrozen),
          of("leader-cut-off", 3, TIMED, ProcessFailures::leaderCutOff),
          of("majority-lost", 3, USUAL, ProcessFailures::majorityLost),
          of("partitions", 5, OLD_TOO, NetworkFailures::partition),
          of("disk-clock-packets", 3, USUAL, MachineFailures::oneSuffers, Need.DISKS, Need.CLOCKS),
          of("power-cut", 3, USUAL, MachineFailures::powerCut, Need.DISKS),
          of("far-behind", 3, USUAL, NetworkFailures::farBehind, Need.SHORT_LOGS),
          of("bootstrap", 3, USUAL, Mistakes::bootstrap),
          of("voter-with-wrong-url", 1, USUAL, Mistakes::wrongVoter),
          of("lost-directory", 3, USUAL, Mistakes::lostDirectory),
          control(
              "serializable-reads",
              Controls::serializableReads,
              Finding.Kind.STALE_READ,
              Finding.Kind.NOT_LINEARIZABLE),
          control(
              "entry-on-one-member",
              Controls::entryOnOneMember,
              Finding.Kind.MEMBERS_DIFFER,
              Finding.Kind.LOST_WRITE,
              Finding.Kind.WATCH));

  /// What members need besides a network.
  enum Need {
    /// A file system each, which can be filled and lose its power.
    DISKS,
    /// A wall clock that can be set, for ours; Go's programs cannot be given one.
    CLOCKS,
    /// Few entries are kept for members that are behind.
    SHORT_LOGS
  }

  /// Begins a round, brings its failure about and ends that.
  interface Play {
    void on(Round round) throws Exception;
  }

  private static Row of(String name, int size, List<Mix> mixes, Play play, Need... needs) {
    return new Row(name, size, Set.of(needs), mixes, play, Set.of());
  }

  private static Row control(String name, Play play, Finding.Kind... expected) {
    return new Row("control-" + name, 3, Set.of(), List.of(Mix.OURS), play, Set.of(expected));
  }

  boolean isControl() {
    return !expected.isEmpty();
  }
}
