package io.fireweed.archive.capture;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.rows.Users;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.Room;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Where the users of a head's base are. A copy that lacks a change of them can pass its auth
/// revision with other changes, and then only they tell.
///
/// @param stored nothing if the repository is out of reach
/// @param work the folder of a [Workspace], which may have them as [KeptUsers]
public record SavedUsers(Optional<Stored> stored, Optional<Path> work) {
  /// @param path of the head's history
  public record Stored(Repository repository, String path) {}

  /// {@return whether a later snapshot is shown to lack changes of them}
  ///
  /// @param file where a small base may be unpacked for a while
  boolean areLostIn(Users later, Head head, Disk disk, Path file) throws IOException {
    if (head.findBaseUsers().filter(saved -> saved.areBeyond(later.revision())).isPresent()) {
      return true;
    }
    Optional<Users> saved = findKept(head);
    if (saved.isEmpty() && stored.isPresent() && arePassedBy(later.revision(), head)) {
      saved = findStored(stored.get(), head, disk, file);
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

  private Optional<Users> findStored(Stored from, Head head, Disk disk, Path file)
      throws IOException {
    try (OpenObject base = from.repository().open(from.path(), head.base())) {
      long bytes = base.label().number("bytes");
      if (bytes > HeadCheck.SMALL_DB_BYTES || !Room.fits(file.resolveSibling(""), bytes)) {
        return Optional.empty();
      }
      Files.copy(base, file);
      base.finish();
      try (SnapshotImage image = SnapshotImage.open(disk, file);
          ReadTx tx = image.db().read()) {
        return Optional.of(Users.of(tx));
      }
    } catch (CorruptException | NotFoundException | RefusedException unread) {
      // It may be encrypted or archived. Damage is for `verify` to tell, and must not stop a base.
      return Optional.empty();
    } finally {
      disk.delete(file);
    }
  }
}
