package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The data directory of a dead member where a verb wants a file: which state it stands for, and
/// what is said of writes that only its log has.
@Tag("restore")
@Tag("gate")
class DeadDirectoryTest {
  @TempDir Path scratch;

  private FireweedRun restore(Object point, Object... flags) {
    Object[] words = new Object[6 + flags.length];
    words[0] = "restore";
    words[1] = point;
    words[2] = "--members";
    words[3] = "a=http://127.0.0.1:2380";
    words[4] = "--output-dir";
    words[5] = scratch.resolve("new");
    System.arraycopy(flags, 0, words, 6, flags.length);
    return FireweedRun.of(words);
  }

  @Test
  void aDbThatWasReceivedIsTheStateOfTheMember() {
    Path member = CrashedCluster.unpack("received-db-waits", scratch);
    assertThat(restore(member).requireExit(0).out()).contains("restored  revision 107");
    assertThat(FireweedRun.of("ls", member).requireExit(0).lines()).hasSize(3);
    assertThat(FireweedRun.of("verify", member).requireExit(0).out()).contains("revision 107");
    assertThat(FireweedRun.of("get", member, "b").requireExit(0).out()).contains("revision 107");
    Path old = member.resolve("member/snap/db");
    for (FireweedRun run :
        new FireweedRun[] {
          FireweedRun.of("ls", old).requireExit(3),
          FireweedRun.of("verify", old).requireExit(0),
          restore(old, "--skip-hash-check").requireExit(4)
        }) {
      assertThat(run.err()).contains("a newer db lies beside it");
    }
  }

  @Test
  void aDbThatWasReceivedAndIsGoneLeavesAGap() throws IOException {
    Path member = CrashedCluster.unpack("received-db-waits", scratch);
    Files.delete(member.resolve("member/snap/0000000000000073.snap.db"));
    assertThat(restore(member).requireExit(4).err())
        .contains("the db ends with entry 14, the WAL knows of entries up to 116");
  }

  @Test
  void aDirectoryWithoutItsLogIsBehindByAnUnknownAmount() throws IOException {
    Path member = Fixtures.copyTree("v34-dirty", scratch.resolve("m1"));
    Path log = Files.move(member.resolve("member/wal"), scratch.resolve("wal"));
    for (FireweedRun run :
        new FireweedRun[] {
          restore(member),
          restore(member, "--dry-run"),
          restore(snapshot(), "--evidence", member),
          FireweedRun.of("drill", member, "--etcd", "none")
        }) {
      assertThat(run.requireExit(4).err()).contains("--wal-dir");
    }
    assertThat(FireweedRun.of("ls", member).requireExit(0).err()).contains("no log in");
    FireweedRun.of("drill", member, "--etcd", "none", "--wal-dir", log).requireExit(4);
    assertThat(restore(member, "--wal-dir", log).requireExit(4).err())
        .contains("the WAL with entry 10")
        .contains("fireweed salvage " + member + " --wal-dir " + log + " --output FILE");
    assertThat(restore(snapshot(), "--evidence", member, "--wal-dir", log).requireExit(0).err())
        .contains("bump: to revision ");
    restore(snapshot(), "--evidence", member, "--wal-dir", log + "," + log).requireExit(2);
  }

  @Test
  void aLogThatEndsBeforeItsMarkIsBelievedByNoVerb() throws IOException {
    Path copies = CrashedCluster.unpack("first-release", scratch);
    Path early = copies.resolve("early");
    FireweedRun.of("doctor", early).requireExit(0);
    String mark = "member/durable.mark";
    Files.copy(
        copies.resolve("m1").resolve(mark),
        early.resolve(mark),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(FireweedRun.of("doctor", early).requireExit(3).out()).contains(mark);
    assertThat(FireweedRun.of("ls", early).requireExit(0).err()).contains(mark);
    assertThat(restore(early).requireExit(4).err()).contains(mark, "fireweed salvage");
    assertThat(
            restore(early.resolve("member/snap/db"), "--skip-hash-check", "--evidence", early)
                .requireExit(0)
                .err())
        .contains("1000000000 are added");
  }

  @Test
  void logsThatAreOlderThanTheSnapshotProveNoCeiling() {
    Path copies = CrashedCluster.unpack("first-release", scratch);
    Path db = copies.resolve("m1/member/snap/db");
    assertThat(
            restore(db, "--skip-hash-check", "--evidence", copies.resolve("early"))
                .requireExit(0)
                .err())
        .contains("1000000000 are added, since all logs end before");
  }

  @Test
  void keysOfKubernetesAreNamedInTheWarningOfNoBump() {
    Path early = CrashedCluster.unpack("first-release", scratch).resolve("early");
    assertThat(restore(early, "--bump=none").requireExit(0).err())
        .contains("Kubernetes", "without --bump none");
  }

  @Test
  void aLogBesideANamedDbIsTold() {
    Path member = Fixtures.copyTree("v34-dirty", scratch.resolve("m1"));
    Path db = member.resolve("member/snap/db");
    assertThat(FireweedRun.of("get", db, "k1").requireExit(3).err())
        .contains("the WAL with entry 10");
    assertThat(FireweedRun.of("verify", db).requireExit(0).err()).contains("the WAL with entry 10");
  }

  @Test
  void aNamedDbIsNotRestoredWithoutTheWritesInItsLog() throws IOException {
    Path member = Fixtures.copyTree("v34-dirty", scratch.resolve("m1"));
    Path db = member.resolve("member/snap/db");
    for (FireweedRun run :
        new FireweedRun[] {
          restore(db, "--skip-hash-check"),
          FireweedRun.of("extract", db, "--output", scratch.resolve("extract.db"))
        }) {
      assertThat(run.requireExit(4).err())
          .contains("the WAL with entry 10", "fireweed salvage " + member, "copy");
    }
    restore(Files.copy(db, scratch.resolve("copy.db")), "--skip-hash-check").requireExit(0);
  }

  @Test
  void aDbThatIsBehindItsLogIsIncompleteExceptAtANamedRevision() {
    Path member = Fixtures.copyTree("v34-dirty", scratch.resolve("m1"));
    assertThat(FireweedRun.of("ls", member).requireExit(3).err()).contains("fireweed salvage");
    FireweedRun.of("diff", member + "@rev:1", member).requireExit(3);
    FireweedRun.of("ls", member + "@rev:1").requireExit(0);
  }

  @Test
  void aDbOfAnotherLogIsNotRestored() {
    Path cluster = CrashedCluster.unpack("foreign-db-beside-own-log", scratch);
    assertThat(restore(cluster.resolve("m2")).requireExit(4).err())
        .contains("does not belong to the log beside it");
    assertThat(FireweedRun.of("ls", cluster.resolve("m2")).requireExit(0).err())
        .contains("does not belong to the log beside it");
  }

  @Test
  void aMemberThatEndedWellIsRestoredWithoutAWord() {
    Path member = Fixtures.copyTree("v34-single", scratch.resolve("m1"));
    assertThat(restore(member).requireExit(0).out()).contains("restored  revision 14");
    assertThat(FireweedRun.of("ls", member).requireExit(0).err()).isEmpty();
  }

  private Path snapshot() {
    Path file = scratch.resolve("backup.db");
    return Files.exists(file) ? file : Fixtures.copyFile("v34-snapshot.db", file);
  }
}
