package io.fireweed.storage.apply;

import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.Membership;
import io.fireweed.storage.backend.Backend;
import io.fireweed.storage.membership.MemberStore;
import io.fireweed.storage.membership.RaftConfiguration;

/// Writes anew what a db says of its cluster, from a raft snapshot and the entries behind it. What
/// the entries say of anything else is passed over.
public final class MembershipReplay {
  private final MembershipApply membership;

  /// Begins with what a snapshot says.
  ///
  /// @param voters who votes there, as raft has it
  public MembershipReplay(Backend backend, ApplyRules rules, Membership members, ConfState voters) {
    MemberStore store = MemberStore.open(backend);
    store.correct(members);
    RaftConfiguration configuration = RaftConfiguration.open(backend, store.members());
    configuration.correct(voters, backend);
    this.membership = new MembershipApply(rules, backend, store, configuration);
  }

  /// Follows the log; what was refused is refused again.
  public void apply(Entry entry) {
    if (CommandDecoder.read(entry).command() instanceof Command.Cluster change) {
      ApplyResult _ = membership.apply(change, entry.index());
    }
  }
}
