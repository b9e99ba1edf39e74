package io.fireweed.restore.plan;

import io.fireweed.archive.object.Label;
import java.util.Comparator;
import java.util.List;

/// The voters that one member lists, with that member's position, which shows how recent the list
/// is.
///
/// @param index the member's raft index
public record Roster(long cluster, long revision, long index, List<Peer> voters) {
  /// Sorts the most recent list of voters last.
  public static final Comparator<Roster> ORDER =
      Comparator.comparingLong(Roster::revision).thenComparingLong(Roster::index);

  public Roster {
    voters = voters.stream().sorted(Comparator.comparing(Peer::name)).toList();
  }

  static Roster of(Label label) {
    return new Roster(
        label.number("cluster-id"),
        label.number("revision"),
        label.number("index"),
        label.all("old").stream().map(Peer::parse).toList());
  }

  public Label label() {
    return Plan.blank()
        .with("cluster-id", cluster)
        .with("revision", revision)
        .with("index", index)
        .withAll("old", voters.stream().map(Peer::text).toList());
  }
}
