package io.fireweed.restore.folder;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.schema.SnapshotImage;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The verification of the snapshots in a folder.
///
/// @param results one for each file that was read, the oldest first
/// @param skipped why some files were not read, or do not count
public record FolderAudit(List<Result> results, List<String> skipped) {
  public FolderAudit {
    results = List.copyOf(results);
    skipped = List.copyOf(skipped);
  }

  /// The result of verifying one file.
  public sealed interface Result {
    ListedFile file();

    /// @param hasDigest whether a SHA-256 vouches for its bytes
    record Sound(ListedFile file, long revision, long keyCount, boolean hasDigest)
        implements Result {}

    /// @param text begins with the file's name
    record Damaged(ListedFile file, String text) implements Result {}
  }

  /// Reads the newest file of each series, and a random share of the others. A file that its writer
  /// has deleted meanwhile is left out. An older file may be encrypted to a key that is long gone.
  public static FolderAudit of(FolderReader reader, double share) throws IOException {
    Set<ListedFile> newest =
        reader.folder().series().stream().map(Series::newest).collect(Collectors.toSet());
    FileTrials trials = new FileTrials(reader);
    List<Result> results = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    for (ListedFile file : reader.folder().files()) {
      if (trials.isSideFile(file)
          || (!newest.contains(file) && ThreadLocalRandom.current().nextDouble() >= share)) {
        continue;
      }
      try (Scratch scratch = reader.scratches().next()) {
        trials
            .attempt(file, () -> reader.read(file, scratch, plain -> examine(file, plain.file())))
            .ifPresent(results::add);
      } catch (RefusedException closed) {
        if (newest.contains(file) || !FileTrials.isKeyLack(closed)) {
          throw closed;
        }
        skipped.add(file.shownName() + " is encrypted, and no given key opens it");
      }
      String damage = trials.damage().get(file);
      if (damage != null && reader.store().exists(file.name())) {
        results.add(new Result.Damaged(file, damage));
      }
    }
    if (results.isEmpty()) {
      // If the folder has no snapshot at all, the files with other content count as damaged.
      trials.requireNoKeyLack();
      trials.sideFiles().forEach((file, text) -> results.add(new Result.Damaged(file, text)));
    } else {
      trials
          .sideFiles()
          .values()
          .forEach(text -> skipped.add(text + "; the files named like it are skipped too"));
    }
    return new FolderAudit(results, skipped);
  }

  private static Result examine(ListedFile file, Path plain) throws IOException {
    try (SnapshotImage image = SnapshotImage.open(new LocalDisk(), plain)) {
      Examination.Contents contents = Examination.require(image);
      return new Result.Sound(
          file,
          contents.hashKv().hashRevision(),
          contents.status().userKeyCount(),
          image.form() == SnapshotImage.Form.DB_SNAPSHOT);
    }
  }

  /// {@return what is wrong with each damaged file}
  public List<String> findings() {
    return results.stream()
        .flatMap(
            one -> one instanceof Result.Damaged(_, String text) ? Stream.of(text) : Stream.empty())
        .toList();
  }
}
