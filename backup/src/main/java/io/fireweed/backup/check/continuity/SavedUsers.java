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

/// Finds the users and roles of a head's base. An old copy of the cluster can pass the saved auth
/// revision with different changes, so the revision alone does not reveal it.
///
/// Each change adds or removes one thing, and raises the auth revision by one. So a snapshot that
/// differs from the saved users in more things than its auth revision has risen by is of another
/// history.
///
/// @param stored nothing if the repository is out of reach
/// @param work the folder of a `Workspace`, which may have them as [KeptUsers]
public record SavedUsers(Optional<Stored> stored, Optional<Path> work) {
  /// @param path of the head's history
  public record Stored(Repository repository, String path) {}

  /// {@return whether a later snapshot is shown to lack changes of them}
  ///
  /// @throws Fault if that takes the base, and it cannot be read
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

  /// {@return whether there are any, and an auth revision is beyond theirs}
  static boolean arePassedBy(long authRevision, Head head) {
    return head.findBaseUsers()
        .filter(saved -> saved.areBeyond(0) && saved.authRevision() < authRevision)
        .isPresent();
  }

  private Optional<Users> findKept(Head head) throws IOException {
    try {
      return work.isEmpty() ? Optional.empty() : KeptUsers.find(work.get(), head.base());
    } catch (AccessDeniedException hidden) {
      // The user of a client's unit may not look there.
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
