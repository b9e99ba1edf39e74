package io.fireweed.storage.apply;

import io.fireweed.api.error.EtcdError;
import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.raftlog.EntryType;
import io.fireweed.format.wire.Bytes;
import io.fireweed.storage.auth.AuthStore;
import java.util.Optional;

/// What must hold of a request before it may become an entry: that every member can apply the
/// entry, those of Go's too. One that cannot would end it, at every start.
public final class ProposalCheck {
  private ProposalCheck() {}

  /// {@return why the request must not be proposed, or nothing}
  ///
  /// @param data an encoded `InternalRaftRequest`
  /// @throws io.fireweed.format.fault.CorruptException if a member could not read it
  /// @throws io.fireweed.format.fault.UnsupportedException if it is of a kind it does not know
  public static Optional<EtcdError> refuse(Bytes data) {
    Command command = CommandDecoder.decode(new Entry(1, 1, EntryType.NORMAL, data)).command();
    boolean fits =
        switch (command) {
          case Command.UserAdd add -> AuthStore.isKey(add.name());
          case Command.RoleAdd(Bytes name) -> AuthStore.isKey(name);
          default -> true;
        };
    return fits ? Optional.empty() : Optional.of(EtcdError.INVALID_AUTH_MGMT);
  }
}
