package io.fireweed.restore.v2;

import io.fireweed.format.datadir.InUse;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileKind;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.raftlog.ConfState;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.HardState;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdVersion;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.v2.StoreMembers;
import io.fireweed.format.v2.StoreWriter;
import io.fireweed.format.wal.PaddingDisk;
import io.fireweed.format.wal.SegmentName;
import io.fireweed.format.wal.SnapshotPoint;
import io.fireweed.format.wal.WalFinding;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.format.wal.WalWriter;
import io.fireweed.restore.salvage.DbEvidence;
import io.fireweed.restore.salvage.Inquest;
import io.fireweed.restore.salvage.LogEvidence;
import io.fireweed.restore.salvage.Loss;
import io.fireweed.restore.salvage.Survivor;
import io.fireweed.restore.salvage.UncommittedTail;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Writes one member's state as the data directory of a new cluster of one, with new ids.
///
/// The log is applied here and not copied: without its membership changes it would lead to other
/// indexes, so to other keys. `member` appears last, by a rename.
public record LegacyBackup(Disk disk, V3State v3) {
  /// What `--force-new-cluster` gives a member that its log does not name.
  private static final String PEER_URL = "http://localhost:2380";

  /// A member may end a segment, or purge files, while they are read.
  private static final int ATTEMPTS = 5;

  /// Writes the backup. {@return warnings}
  ///
  /// @throws CorruptException if it would lack something that the member had
  public List<String> write(MemberDir source, MemberDir target) throws IOException {
    requireNew(target.memberDir());
    requireNew(target.walDir());
    RecoveredTree tree = read(source);
    SourceFiles.requireApart(tree, target.memberDir());
    SourceFiles.requireApart(tree, target.walDir());
    List<String> warnings = warnings(tree);
    Path member = staged(target.memberDir());
    Path log = target.walDir().toAbsolutePath().normalize();
    Path inside = target.memberDir().toAbsolutePath().normalize();
    boolean isApart = !log.startsWith(inside);
    Path wal = isApart ? log : member.resolve(inside.relativize(log));
    boolean isDone = false;
    disk.deleteTree(member);
    try {
      fill(tree, member.resolve("snap"), wal);
      disk.delete(target.memberDir());
      AtomicFile.publish(disk, member, target.memberDir().toAbsolutePath());
      isDone = true;
    } finally {
      disk.deleteTree(member);
      if (!isDone && isApart) {
        disk.delete(wal.resolve(SegmentName.FIRST.fileName()));
      }
    }
    return warnings;
  }

  private void requireNew(Path directory) throws IOException {
    if (disk.exists(directory)
        && (disk.kind(directory) != FileKind.DIRECTORY || !disk.list(directory).isEmpty())) {
      throw new RefusedException(
          directory + " is not a new or empty directory",
          "name another one; nothing is ever replaced");
    }
  }

  private static Path staged(Path directory) {
    return directory.toAbsolutePath().resolveSibling(".member.backup");
  }

  private RecoveredTree read(MemberDir source) throws IOException {
    if (disk.kind(source.dataDir()) != FileKind.DIRECTORY
        || source.inUse(new PaddingDisk(disk)) instanceof InUse.Free) {
      return whole(disk, source);
    }
    if (v3 == V3State.KEEP) {
      throw new RefusedException(
          source.dataDir() + ": cannot copy the v3 keys while the member is running",
          "stop it; or take --with-v3=false, and etcdctl snapshot save for the v3 keys");
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return whole(new RunningDisk(disk, source), source);
      } catch (CorruptException | NoSuchFileException | EOFException moving) {
        if (attempt == ATTEMPTS) {
          throw moving;
        }
      }
    }
  }

  private static RecoveredTree whole(Disk from, MemberDir source) throws IOException {
    Inquest inquest = TreeRecovery.inquest(from, List.of(source));
    Survivor survivor = inquest.survivors().getFirst();
    List<String> damage = new ArrayList<>();
    switch (survivor.log()) {
      case LogEvidence.Absent(Path directory, String reason) ->
          throw new NotFoundException(
              directory + ": there is no usable log: " + reason,
              "if it lies elsewhere: --wal-dir DIR");
      case LogEvidence.Present log ->
          log.survey().findings().stream()
              .filter(finding -> finding.severity() == WalFinding.Severity.DAMAGE)
              .forEach(finding -> damage.add(finding.message()));
    }
    survivor.markObjection().ifPresent(damage::add);
    // The log of a running member may have a torn end, which is no damage.
    if (!(from instanceof RunningDisk) && !survivor.isWitness()) {
      damage.add(source.walDir() + ": the log is truncated");
    }
    RecoveredTree tree = TreeRecovery.of(inquest, UncommittedTail.KEEP);
    tree.logs().orElseThrow().plan().losses().stream()
        .filter(Loss.Unreachable.class::isInstance)
        .forEach(loss -> damage.add(source.dataDir() + ": " + loss.message()));
    tree.logs().orElseThrow().mixture().ifPresent(damage::add);
    requireNone(
        damage,
        Advice.of("take another member, or get out what survives: ")
            .run("fireweed v2 export " + ShellWord.of(source.dataDir())));
    return tree;
  }

  private static void requireNone(List<String> damage, Advice hint) {
    if (!damage.isEmpty()) {
      throw new CorruptException(damage.getFirst(), hint);
    }
  }

  private void fill(RecoveredTree tree, Path snap, Path wal) throws IOException {
    SecureRandom random = new SecureRandom();
    WalMetadata ids = new WalMetadata(random.nextLong() | 1, random.nextLong() | 1);
    MemberRow only = MemberRow.voter(new MemberId(ids.nodeId()), List.of(PEER_URL), "");
    disk.createDirectories(snap);
    requireNone(
        v3.write(disk, tree, List.of(only), snap.resolve("db")),
        Advice.of("take another member, or get out its v2 keys: ").run("fireweed v2 export DIR"));
    StoreMembers members = new StoreMembers(tree.store());
    // The version keeps an older release away from a newer db; a v2 store fits them all.
    Optional<EtcdVersion> version = members.version().filter(_ -> v3 == V3State.KEEP);
    members.refound(only);
    version.ifPresent(known -> members.setVersion(known.encode()));
    long index = tree.end().index();
    long term = tree.end().term();
    ConfState voters = ConfState.ofVoters(List.of(ids.nodeId()));
    RaftSnapshot snapshot = new RaftSnapshot(StoreWriter.write(tree.store()), voters, index, term);
    SnapFile.write(disk, snap, snapshot, Dialect.EXPLICIT_ZEROS);
    try (WalWriter writer = WalWriter.create(disk, wal, ids, Dialect.EXPLICIT_ZEROS)) {
      writer.saveSnapshot(new SnapshotPoint(index, term, Optional.of(voters)));
      writer.save(List.of(), new HardState(term, 0, index));
      writer.force();
    }
  }

  private List<String> warnings(RecoveredTree tree) {
    List<String> warnings = new ArrayList<>(tree.notes());
    warnings.addAll(tree.losses());
    v3.note(tree).ifPresent(warnings::add);
    if (!V3State.mayExist(tree)) {
      warnings.add("etcd 2 cannot start from this backup: take 3.1 to 3.5");
    }
    long binary =
        tree.store()
            .root()
            .walk()
            .filter(node -> node.name().findUtf8().isEmpty() || node.value().findUtf8().isEmpty())
            .count();
    if (binary > 0) {
      warnings.add(
          "bytes that are no UTF-8 become U+FFFD, as in every .snap file; fireweed v2 export keeps"
              + " them; keys affected: "
              + binary);
    }
    boolean hasNoV3Keys =
        tree.survivors().getFirst().dbs().getFirst() instanceof DbEvidence.Whole db
            && db.revision() == 0;
    if (v3 == V3State.DROP && !hasNoV3Keys) {
      warnings.add("v3 keys, if there are any, are not in this backup: see --with-v3");
    }
    return warnings;
  }
}
