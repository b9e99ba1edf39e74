package io.fireweed.backup.check.continuity;

import io.fireweed.archive.compare.Budget;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.choose.BaseCheck;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.replay.UnpackedBase;
import io.fireweed.archive.rows.Users;
import io.fireweed.backup.workdir.KeptUsers;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.Progress;
import io.fireweed.host.TemporaryFolders;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;

/// Compares a cluster's users and roles with those in the last full snapshot. An old copy of the
/// cluster can pass the saved auth revision with different changes, so the revision alone does not
/// reveal the copy.
///
/// Each change adds or removes one item, and raises the auth revision by one. So if the users
/// differ in more items than the auth revision has risen by, the cluster does not descend from the
/// backup.
///
/// @param stored where the full snapshot is; empty if the repository is unreachable
/// @param work the folder of a `Workspace`, which may hold a local copy as [KeptUsers]
public record SavedUsers(Optional<Stored> stored, Optional<Path> work) {
  /// Where the full snapshot with the saved users is stored.
  ///
  /// @param path the folder of its history in the repository
  public record Stored(Repository repository, String path) {}

  /// {@return whether the users of a later snapshot provably lack changes that were backed up}
  ///
  /// @throws Fault if the saved full snapshot is needed and cannot be read
  public boolean areLostIn(Users later, Head head) throws IOException {
    if (head.findBaseUsers().filter(saved -> saved.areBeyond(later.revision())).isPresent()) {
      return true;
    }
    Optional<Users> saved = findKept(head);
    if (saved.isEmpty() && arePassedBy(later.revision(), head)) {
      saved =
          Optional.of(
              read(
                  stored.orElseThrow(() -> new NotFoundException("the repository is out of reach")),
                  head));
    }
    return saved.filter(then -> !then.mayLeadTo(later, Users.Passwords.UNKNOWN)).isPresent();
  }

  /// {@return whether users or roles had been set up in the last full snapshot, and the given auth
  /// revision is higher than the snapshot's}
  static boolean arePassedBy(long authRevision, Head head) {
    return head.findBaseUsers()
        .filter(saved -> saved.areBeyond(0) && saved.authRevision() < authRevision)
        .isPresent();
  }

  private Optional<Users> findKept(Head head) throws IOException {
    try {
      return work.isEmpty() ? Optional.empty() : KeptUsers.find(work.get(), head.base());
    } catch (AccessDeniedException hidden) {
      // `node wait` often runs as a user who cannot read the work directory. The local copy of the
      // etcd users then counts as missing, and the stored full snapshot is read if needed.
      return Optional.empty();
    }
  }

  private static Users read(Stored from, Head head) throws IOException {
    long bytes;
    try (OpenObject base = from.repository().open(from.path(), head.base())) {
      bytes = base.label().number("bytes");
    }
    if (bytes > Budget.SMALL_DB_BYTES) {
      throw new RefusedException(
          "it has %d bytes, and only one of up to %d is fetched for that"
              .formatted(bytes, Budget.SMALL_DB_BYTES));
    }
    try (Scratch scratch = new Scratch(TemporaryFolders.withRoom(bytes))) {
      UnpackedBase base =
          UnpackedBase.of(
              from.repository(),
              from.path(),
              head.base(),
              BaseCheck.FAST,
              scratch,
              0,
              Progress.NONE);
      try (SnapshotImage image = SnapshotImage.open(scratch.disk(), base.file());
          ReadTx tx = image.db().read()) {
        return Users.of(tx);
      }
    }
  }
}
