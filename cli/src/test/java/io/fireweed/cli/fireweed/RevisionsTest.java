package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Db;
import io.fireweed.format.bbolt.DbOptions;
import io.fireweed.format.bbolt.WriteBucket;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which revision a db stands at, and where a restored cluster begins.
@Tag("restore")
class RevisionsTest {
  private static final String MEMBERS = "a=http://127.0.0.1:2380";

  @TempDir Path scratch;
  private Path snapshot;

  @BeforeEach
  void expand() {
    snapshot = Fixtures.copyFile("v34-snapshot.db", scratch.resolve("backup.db"));
  }

  /// The last write of the snapshot, revision 14, deletes `t2`. A compaction there takes away the
  /// key and, by 3.4, its tombstone.
  private Path compactedAtItsLastDelete() throws IOException {
    byte[] bytes = Files.readAllBytes(snapshot);
    Path file = Files.write(scratch.resolve("raw.db"), Arrays.copyOf(bytes, bytes.length - 32));
    try (Db db = Db.open(new LocalDisk(), file, DbOptions.existing());
        WriteTx tx = db.begin()) {
      WriteBucket keys = tx.requireBucket(EtcdBucket.KEY.bytes());
      assertThat(keys.delete(RevisionKey.tombstone(Revision.of(14)).encode())).isTrue();
      WriteBucket meta = tx.requireBucket(EtcdBucket.META.bytes());
      meta.put(MetaKey.SCHEDULED_COMPACT.bytes(), MetaRows.encodeCompact(14));
      meta.put(MetaKey.FINISHED_COMPACT.bytes(), MetaRows.encodeCompact(14));
      tx.commit();
    }
    return file;
  }

  private FireweedRun restore(Path file, Object... flags) {
    Object[] words = new Object[7 + flags.length];
    words[0] = "restore";
    words[1] = file;
    words[2] = "--skip-hash-check";
    words[3] = "--members";
    words[4] = MEMBERS;
    words[5] = "--output-dir";
    words[6] = scratch.resolve("new" + flags.length);
    System.arraycopy(flags, 0, words, 7, flags.length);
    return FireweedRun.of(words).requireExit(0);
  }

  @Test
  void deletesThatWereCompactedCountEverywhere() throws IOException {
    Path file = compactedAtItsLastDelete();
    assertThat(FireweedRun.of("verify", file).requireExit(0).out())
        .contains("content    revision 14, ", " at revision 14, compacted at 14");
    assertThat(restore(file).out()).contains("restored  revision 14, ");
    assertThat(restore(file, "--bump", 10).out()).contains("revision 14, moved up to 24");
    assertThat(FireweedRun.of("verify", scratch.resolve("new2/a")).requireExit(0).out())
        .contains("revision 24", "compacted at 24");
    assertThat(FireweedRun.of("ls", file, "--rev", 14).requireExit(0).lines()).isNotEmpty();
  }

  @Test
  void verifyAnswersForAMomentOfAFile() {
    assertThat(FireweedRun.of("verify", snapshot + "@rev:12").requireExit(0).out())
        .contains("hashkv     1344467492 at revision 12, compacted at 6");
    assertThat(FireweedRun.of("verify", snapshot + "@rev:0").requireExit(0).out())
        .contains("hashkv     1823695027 at revision 14");
    FireweedRun.of("verify", snapshot + "@rev:15").requireExit(4);
    FireweedRun.of("verify", snapshot + "@rev:5").requireExit(4);
    FireweedRun.of("verify", snapshot + "@rev:-1").requireExit(2);
    assertThat(FireweedRun.of("ls", snapshot + "@rev:0").requireExit(0).lines())
        .isEqualTo(FireweedRun.of("ls", snapshot).lines());
  }

  @Test
  void withoutTheLogsOfAllVotersTheBumpIsGenerous() {
    Path lost = Fixtures.copyTree("v34-restored/m1", scratch.resolve("m1"));
    assertThat(restore(snapshot, "--evidence", lost).err())
        .contains("1000000000 are added, since the logs of these members are not here: ");
  }

  @Test
  void withTheLogsOfAllVotersTheNextRevisionIsCompactedToo() {
    Path lost = Fixtures.copyTree("v34-single", scratch.resolve("m1"));
    FireweedRun run = restore(snapshot, "--evidence", lost, "--bump", "auto");
    assertThat(run.err()).contains("bump: to revision 16", "the logs of all voters are here");
    assertThat(run.out()).contains("revision 14, moved up to 16");
    assertThat(FireweedRun.of("verify", scratch.resolve("new4/a")).requireExit(0).out())
        .contains("compacted at 16");
  }

  @Test
  void evidenceIsNeverIgnored() {
    Path lost = Fixtures.copyTree("v34-single", scratch.resolve("m1"));
    assertThat(
            FireweedRun.of(
                    "restore", snapshot, "--members", MEMBERS, "--evidence", lost, "--bump", 5)
                .requireExit(2)
                .err())
        .contains("--evidence requires --bump auto");
  }

  @Test
  void aRestoreWithoutABumpWarns() {
    assertThat(restore(snapshot, "--bump=none").err())
        .contains("warning: revisions start again", "--bump ");
    assertThat(restore(snapshot, "--bump=none", "--dry-run").err())
        .contains("warning: revisions start again");
    assertThat(restore(snapshot).err()).isEmpty();
  }
}
