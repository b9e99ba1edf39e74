package io.fireweed.restore.plan;

import io.fireweed.archive.object.Label;
import java.util.List;
import java.util.stream.Stream;

/// What a machine knows beside the revisions of its disk. A report of an earlier release has none.
///
/// @param isForced whether its member was made a cluster of one, so that its term says nothing
/// @param authRevision of what is certainly committed; 0 if the disk is behind the backups
/// @param loggedAuthRevision the same with every entry of its log
/// @param backedUpRevision how far the machine has backed up, where the repository lacks that
/// @param certainIndex the last entry that its disk shows to be committed, readable or not
/// @param users those of the backups and of its disk, without and with the end of its log
/// @param bumpRevision to which a restore has moved its disk since the backups; 0 if none has
public record Traits(
    boolean isForced,
    long authRevision,
    long loggedAuthRevision,
    long backedUpRevision,
    long certainIndex,
    List<UsersDigest> users,
    long bumpRevision) {
  public static final Traits NONE = new Traits(false, 0, 0, 0, 0, List.of(), 0);

  public Traits {
    users = List.copyOf(users);
  }

  /// {@return whether its disk may have changes of users that a point from another's lacks}
  ///
  /// It has none if both disks have the users of the backups.
  public boolean mayHaveOtherUsersThan(Traits source) {
    return Stream.concat(users.stream(), source.users.stream()).distinct().count() > 1
        || ((users.isEmpty() || source.users.isEmpty()) && authRevision > 1);
  }

  Traits withBackedUp(long revision) {
    return new Traits(
        isForced, authRevision, loggedAuthRevision, revision, certainIndex, users, bumpRevision);
  }

  static Traits of(Label label) {
    return new Traits(
        number(label, "forced") != 0,
        number(label, "committed-auth"),
        number(label, "auth"),
        number(label, "backed-up"),
        number(label, "certain"),
        label.all("users").stream().map(UsersDigest::parse).toList(),
        number(label, "bumped"));
  }

  private static long number(Label label, String field) {
    return label.find(field).isPresent() ? label.number(field) : 0;
  }

  Label into(Label label) {
    return label
        .with("forced", isForced ? 1 : 0)
        .with("committed-auth", authRevision)
        .with("auth", loggedAuthRevision)
        .with("backed-up", backedUpRevision)
        .with("certain", certainIndex)
        .with("bumped", bumpRevision)
        .withAll("users", users.stream().map(UsersDigest::text).toList());
  }
}
