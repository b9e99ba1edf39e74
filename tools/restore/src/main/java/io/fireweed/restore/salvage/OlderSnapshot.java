package io.fireweed.restore.salvage;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NewerEtcdException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.format.text.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A db file that the operator gave, of which only the newest state will do.
///
/// There is no other member to make up for it, and an older state would be a silent loss.
final class OlderSnapshot {
  private OlderSnapshot() {}

  /// {@return its state}
  ///
  /// @throws NotFoundException if there is no such file
  /// @throws CorruptException if pages or rows are damaged, or its digest does not fit
  static DbEvidence.Whole require(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      throw new NotFoundException(path + ": no such snapshot file");
    }
    try (SnapshotImage image = SnapshotImage.open(disk, path)) {
      image.requireSound(image.digest());
    }
    return switch (DbTriage.look(disk, path)) {
      case DbEvidence.Whole whole -> {
        if (!whole.damage().isEmpty()) {
          throw damaged(path, whole.damage());
        }
        yield whole;
      }
      case DbEvidence.Absent _ -> throw new NotFoundException(path + ": no such snapshot file");
      case DbEvidence.Blank _ ->
          throw damaged(path, List.of("bucket meta: consistent_index is missing"));
      case DbEvidence.Foreign(_, _, _, _, String reason) -> throw damaged(path, List.of(reason));
      case DbEvidence.Damaged db ->
          throw db.unknownEncoding().isPresent()
              ? new NewerEtcdException(db.unknownEncoding().get().message(path.toString()))
              : damaged(path, db.damage());
    };
  }

  private static CorruptException damaged(Path path, List<String> damage) {
    return new CorruptException(
        path + " is damaged: " + String.join("; ", damage),
        Advice.of("use another snapshot, or see all of it with: ")
            .run("fireweed verify " + ShellWord.of(path)));
  }
}
