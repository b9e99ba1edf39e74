package io.fireweed.undo.extract;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.restore.files.ServerToken;
import io.fireweed.restore.folder.TakenFile;
import io.fireweed.restore.snapshot.Cut;
import io.fireweed.restore.snapshot.WrittenSnapshot;
import java.nio.file.Path;
import java.util.Optional;

/// What an extraction has done.
///
/// @param sourceRevision the newest of the file that was read; users and members are as of then
/// @param built how far the point is proven and what it lacks, if it is of a repository
/// @param taken which file the point is, if it is of a folder of snapshots
/// @param isRecorded whether the repository was told of the bump
/// @param token which saved token fits, if the point is of k3s or RKE2 and tokens are saved
public record ExtractReport(
    Path output,
    Cut cut,
    WrittenSnapshot snapshot,
    long sourceRevision,
    Optional<BuiltPoint> built,
    Optional<TakenFile> taken,
    boolean isRecorded,
    Optional<ServerToken> token) {}
