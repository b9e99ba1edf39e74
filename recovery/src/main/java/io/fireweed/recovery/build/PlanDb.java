package io.fireweed.recovery.build;

import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.Meta;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.kubernetes.meta.Encryption;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.kubeadm.SecretKeys;
import io.fireweed.recovery.saved.Backups;
import io.fireweed.restore.plan.Plan;
import io.fireweed.restore.plan.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Reads the db of a plan's point, also after its file has become the new member's db.
///
/// The restore changes that file in one transaction, which overwrites no page. So the point stays
/// readable there until etcd starts. After that it has to be built again.
public final class PlanDb {
  private final Backups backups;
  private final Directories directories;
  private final Map<String, Set<Encryption>> encryptionsByPlan = new HashMap<>();
  private Optional<Moved> moved = Optional.empty();

  /// @param fileKey tells the file from the old member's db, whose place it takes
  private record Moved(String plan, BuiltPoint point, MemberDir stage, Object fileKey) {}

  /// Reads a value from a point. It is called again if etcd has started meanwhile.
  interface Reading<T> {
    T of(BuiltPoint point, ReadTx rows) throws IOException;
  }

  public PlanDb(Backups backups, Directories directories) {
    this.backups = backups;
    this.directories = directories;
  }

  /// Notes that a member was built from the point of a plan.
  void noteStaged(Plan plan, BuiltPoint point, MemberDir stage) throws IOException {
    moved =
        Files.exists(point.file())
            ? Optional.empty()
            : findFileKey(stage.db()).map(key -> new Moved(plan.id(), point, stage, key));
  }

  <T> T read(Plan plan, Verdict verdict, Reading<T> reading) throws IOException {
    if (moved.isPresent() && moved.get().plan().equals(plan.id())) {
      for (MemberDir place : List.of(moved.get().stage(), directories.place())) {
        Optional<T> value = readIn(place, moved.get(), reading);
        if (value.isPresent()) {
          return value.get();
        }
      }
    }
    BuiltPoint point = backups.build(plan, verdict.offer());
    try (DbFile db = DbFile.open(backups.scratch().disk(), point.file());
        ReadTx rows = db.read()) {
      return reading.of(point, rows);
    }
  }

  /// {@return how the point's objects of Kubernetes are encrypted} The answer is remembered.
  Set<Encryption> encryptions(Plan plan, Verdict verdict) throws IOException {
    Set<Encryption> used = encryptionsByPlan.get(plan.id());
    if (used == null) {
      used = read(plan, verdict, (_, rows) -> SecretKeys.usedBy(rows));
      encryptionsByPlan.put(plan.id(), used);
    }
    return used;
  }

  /// A service manager may start etcd at any moment, so the file is checked again afterwards.
  private <T> Optional<T> readIn(MemberDir place, Moved file, Reading<T> reading)
      throws IOException {
    Optional<Meta> state = findUntouched(place, file);
    if (state.isEmpty()) {
      return Optional.empty();
    }
    try (DbFile db = DbFile.open(backups.scratch().disk(), place.db());
        ReadTx rows = db.readAt(state.get())) {
      T value = reading.of(file.point(), rows);
      return findUntouched(place, file).map(_ -> value);
    } catch (RuntimeException failure) {
      if (findUntouched(place, file).isPresent()) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  private Optional<Meta> findUntouched(MemberDir place, Moved file) throws IOException {
    if (!findFileKey(place.db()).equals(Optional.of(file.fileKey()))
        || directories.isInUse(place)) {
      return Optional.empty();
    }
    try (DbFile db = DbFile.open(backups.scratch().disk(), place.db())) {
      return file.point().db().findBeforeLastCommit(db);
    }
  }

  private static Optional<Object> findFileKey(Path file) throws IOException {
    return Files.exists(file)
        ? Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey())
        : Optional.empty();
  }
}
