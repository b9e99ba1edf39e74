package io.fireweed.recovery.node;

import io.fireweed.client.ClientOptions;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.recovery.plan.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Whether a quorum of the old cluster may live.
///
/// | a member that | counts as |
/// |---|---|
/// | answers, or takes connections from peers | alive, whatever anybody says |
/// | its own machine has reported stopped | stopped |
/// | the operator calls lost | stopped, unless a backup has just read from a quorum |
/// | is silent | alive |
final class OldQuorum {
  static final String UNTOUCHED = "; nothing was touched";
  private static final String HEAL =
      "heal the cluster instead: start the members that are down, or replace one by fireweed node join on its machine. If you want it gone (it started empty, or you go back in time), stop etcd on every machine first";

  private final List<Peer> voters;
  private final ClientOptions client;

  /// What may be done.
  sealed interface Finding {
    /// No quorum can live.
    record Gone() implements Finding {}

    /// None can, if the operator is right.
    record CalledLost() implements Finding {}

    /// So many are silent that one could.
    record Unknown(List<String> silent) implements Finding {}

    /// A backup has read from one a moment ago; other machines may yet report that it has died.
    record Recent(String evidence, String hint) implements Finding {}

    record Alive(String evidence, String hint) implements Finding {}
  }

  OldQuorum(List<Peer> voters, ClientOptions client) {
    this.voters = voters.stream().sorted(Comparator.comparing(Peer::name)).toList();
    this.client = client;
  }

  /// Refuses a cluster that is seen to live.
  void requireNotAlive() throws IOException {
    if (look(Set.of(), Set.of(), Optional.empty())
        instanceof Finding.Alive(String evidence, String hint)) {
      throw new RefusedException(evidence + UNTOUCHED, hint);
    }
  }

  /// @param fresh how long the last read of a backup will still count
  Finding look(Set<String> stopped, Collection<String> lost, Optional<Duration> fresh)
      throws IOException {
    List<Peer> answering;
    try (RollCall call = new RollCall(client, voters, RollCall.Haste.THOROUGH)) {
      Optional<RollCall.Voice> serving = call.findServing(_ -> true);
      if (serving.isPresent()) {
        return alive(
            "cluster "
                + new ClusterId(serving.get().clusterId())
                + " answers at "
                + serving.get().endpoint()
                + ", at revision "
                + serving.get().status().getHeader().getRevision());
      }
      answering = voters.stream().filter(voter -> call.find(voter.id()).isPresent()).toList();
    }
    List<Peer> running =
        voters.stream()
            .filter(voter -> answering.contains(voter) || RollCall.listens(voter))
            .toList();
    if (isQuorum(running)) {
      return alive(
          Peer.names(running)
              + " take connections at "
              + running.stream().flatMap(voter -> voter.peerUrls().stream()).toList()
              + ", and may only be slow");
    }
    List<Peer> unreported =
        voters.stream()
            .filter(voter -> running.contains(voter) || !stopped.contains(voter.name()))
            .toList();
    if (!isQuorum(unreported)) {
      return new Finding.Gone();
    }
    List<Peer> counted =
        unreported.stream()
            .filter(voter -> running.contains(voter) || !lost.contains(voter.name()))
            .toList();
    if (fresh.isPresent()) {
      return new Finding.Recent(
          "expected no quorum, found that a backup has just read from one",
          "if it has died since, run the command again in "
              + (fresh.get().toSeconds() + 1)
              + " s. Else "
              + HEAL);
    }
    return isQuorum(counted)
        ? new Finding.Unknown(
            Peer.names(counted.stream().filter(voter -> !running.contains(voter)).toList()))
        : new Finding.CalledLost();
  }

  private boolean isQuorum(List<Peer> some) {
    return some.size() > voters.size() / 2;
  }

  private static Finding alive(String evidence) {
    return new Finding.Alive("expected no quorum, found that " + evidence, HEAL);
  }
}
