package io.fireweed.recovery.node;

import io.fireweed.api.rpc.StatusRequest;
import io.fireweed.client.Rpc;
import java.util.Optional;

/// How far a member is in its cluster's log, by numbers that never fall.
///
/// Members that etcd has restored, or that started empty or from old copies, have their old ids and
/// another log. An old directory that is started among them may win an election, and undo their
/// writes.
///
/// @param term of a directory, that of its last entry
/// @param surplus entries less revisions. No entry makes more than one revision, so only a restore
///     lowers it.
record RaftPlace(long term, long committed, long surplus) {
  /// {@return where a cluster is now; nothing if the member has stopped serving}
  private static Optional<RaftPlace> find(RollCall.Voice serving) {
    return serving
        .findRevision()
        .flatMap(
            revision ->
                RollCall.tried(() -> serving.ask(Rpc.STATUS, StatusRequest.getDefaultInstance()))
                    .map(
                        status ->
                            new RaftPlace(
                                status.getRaftTerm(),
                                status.getRaftIndex(),
                                status.getRaftIndex() - revision)));
  }

  /// {@return whether a cluster has certainly not gone on from here}
  boolean isForeignTo(RollCall.Voice serving) {
    return find(serving).filter(there -> !mayLeadTo(there)).isPresent();
  }

  /// {@return false if a place that was read later is certainly in another log}
  private boolean mayLeadTo(RaftPlace later) {
    return term <= later.term && committed <= later.committed && surplus <= later.surplus;
  }
}
