package io.fireweed.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.host.verify.CheckedDb;
import io.fireweed.host.verify.Examination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The restore of a db that has no digest, because this process has built it.
@Tag("restore")
class MemberDbsTest {
  private static final String FIRST = "a=http://127.0.0.1:1";

  private final Disk disk = new LocalDisk();

  @TempDir Path folder;

  @Test
  void theFileBecomesTheFirstMembersDbAndStillHoldsThePoint() throws IOException {
    CheckedDb built = build();
    Object inode = Files.getAttribute(built.file(), "unix:ino");

    restore(built, SourceUse.MOVE, FIRST + ",b=http://127.0.0.1:2");

    assertThat(Files.getAttribute(db("a"), "unix:ino")).isEqualTo(inode);
    assertThat(db("b")).hasSameBinaryContentAs(db("a"));
    try (DbFile file = DbFile.open(disk, db("a"));
        ReadTx point = file.readAt(built.findBeforeLastCommit(file).orElseThrow())) {
      assertThat(Examination.of(point).contents()).isEqualTo(built.examination().contents());
    }
    try (Db started = Db.open(disk, db("a"), DbOptions.existing());
        WriteTx tx = started.begin()) {
      tx.createBucket(Bytes.ofUtf8("later"));
      tx.commit();
    }
    try (DbFile file = DbFile.open(disk, db("a"))) {
      assertThat(built.findBeforeLastCommit(file)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"key, MOVE", "key, COPY", "cluster, MOVE", "cluster, COPY"})
  void oneBitThatHasChangedSinceTheBuildLeavesNoMember(String bucket, SourceUse use)
      throws IOException {
    CheckedDb built = build();
    flipBit(built, bucket);

    requireNoMember(built, use);
  }

  /// A failing disk does not change the time of a file.
  @Test
  void aFileThatHasWaitedIsCheckedAgain() throws IOException {
    CheckedDb built = build();
    flipBit(built, "key");
    Files.setLastModifiedTime(built.file(), built.modified());
    long earlier = built.checkedNanos() - Duration.ofMinutes(1).toNanos();

    requireNoMember(
        new CheckedDb(
            built.examination(), built.meta(), built.otherRowsHash(), built.modified(), earlier),
        SourceUse.MOVE);
  }

  private void flipBit(CheckedDb built, String bucket) throws IOException {
    byte[] bytes = Files.readAllBytes(built.file());
    try (DbFile file = DbFile.open(disk, built.file());
        ReadTx tx = file.read()) {
      Cursor row = tx.requireBucket(Bytes.ofUtf8(bucket)).cursor();
      assertThat(row.first()).isTrue();
      bytes[(int) (row.leaf().valueOffset(row.leafIndex()) + row.value().byteSize() - 1)] ^= 1;
    }
    Files.write(built.file(), bytes);
  }

  private void requireNoMember(CheckedDb built, SourceUse use) {
    assertThatThrownBy(() -> restore(built, use, FIRST))
        .isInstanceOf(CorruptException.class)
        .hasMessageContaining("has changed since it was built");
    assertThat(folder.resolve("out")).isEmptyDirectory();
  }

  private CheckedDb build() throws IOException {
    Path file = Fixtures.copyFile("v34-snapshot.db", folder.resolve("point.db"));
    try (DiskFile snapshot = disk.openWrite(file)) {
      snapshot.truncate(snapshot.size() - Sha256Trailer.LENGTH);
    }
    // A change in the same tick of the kernel's clock would leave the time as it is.
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    return CheckedDb.of(disk, file);
  }

  private void restore(CheckedDb built, SourceUse use, String pairs) throws IOException {
    MembersFile members = MembersFile.ofPairs(pairs);
    RestorePlan plan =
        RestorePlan.ofAll(built.file(), members, folder.resolve("out"), Proof.DIGEST)
            .withBump(new Bump.To(1000));
    assertThat(new Restore(disk, Progress.NONE).execute(plan, built, use).revision())
        .isEqualTo(1000);
  }

  private Path db(String member) {
    return MemberDir.of(folder.resolve("out").resolve(member)).db();
  }
}
