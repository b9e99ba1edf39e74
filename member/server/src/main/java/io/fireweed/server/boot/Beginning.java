package io.fireweed.server.boot;

import io.fireweed.format.raftlog.Entry;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.wal.WalMetadata;
import java.util.List;

/// How the log of a member without one begins.
///
/// @param metadata whose log it is
/// @param entries committed without a vote; none, if the cluster has them already
/// @param members whom the member can reach before its log tells, itself included
record Beginning(WalMetadata metadata, List<Entry> entries, List<MemberRow> members) {
  Beginning {
    entries = List.copyOf(entries);
    members = List.copyOf(members);
  }
}
