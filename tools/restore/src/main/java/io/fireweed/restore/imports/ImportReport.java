package io.fireweed.restore.imports;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.backup.save.write.ImportedHistory;
import io.fireweed.restore.snapshot.WrittenSnapshot;
import java.util.Optional;

/// What an import has done.
///
/// @param snapshot what the base holds; its file is gone
/// @param built how far the point is proven and what it lacks, if it is of a repository
public record ImportReport(
    String cluster,
    ImportedHistory.Stored stored,
    WrittenSnapshot snapshot,
    Optional<BuiltPoint> built) {}
