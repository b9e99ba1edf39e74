package io.fireweed.restore.v2;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.schema.DbMembers;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.v2.StoreMembers;
import java.io.IOException;
import java.util.List;

/// The members as a directory's log and `.snap` files describe them. Up to etcd 3.5, that is where
/// a member itself reads them when it starts, so they are right where the [DbMembers] are outdated.
public final class LoggedMembers {
  private LoggedMembers() {}

  /// {@return the members at the end of the log; none if the log cannot be read} The member may be
  /// running.
  public static List<MemberRow> read(Disk disk, MemberDir place) throws IOException {
    try {
      return new StoreMembers(TreeRecovery.currentStore(disk, place)).rows();
    } catch (Fault unreadable) {
      // Other checks report a missing or damaged log.
      return List.of();
    }
  }

  /// {@return the members of a db, corrected by the log of a directory if they may be outdated}
  public static DbMembers correct(DbMembers stored, Disk disk, MemberDir place) throws IOException {
    return stored.mayBeOutdated() ? stored.correctedBy(read(disk, place)) : stored;
  }
}
