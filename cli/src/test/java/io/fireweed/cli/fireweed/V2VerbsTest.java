package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fireweed.fixtures.CrashedCluster;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.bbolt.Bucket;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.disk.LockMode;
import io.fireweed.format.raftlog.Dialect;
import io.fireweed.format.raftlog.RaftSnapshot;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.LeaseRow;
import io.fireweed.format.snap.SnapFile;
import io.fireweed.format.wal.LenientWal;
import io.fireweed.format.wal.WalRecord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.Origin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The recorded directories of etcd 2.3.8 and 3.4.23, held against what those answered.
@Tag("restore")
@Tag("gate")
class V2VerbsTest {
  private static final String WAL = "/member/wal/0000000000000000-0000000000000000.wal";

  private final Path folder;

  V2VerbsTest(@TempDir Path temporary) {
    folder = CrashedCluster.unpack("v2-store", temporary);
  }

  @ParameterizedTest
  @CsvSource({
    "@v23, v23",
    "@v23/member, v23",
    "@upgraded, upgraded",
    "@m1 @m2 @m3, v34",
    "@m3 @m2/member, v34"
  })
  void theTreeIsWhatTheServerAnswered(String sources, String answer) throws IOException {
    FireweedRun run = v2(0, "export " + sources);

    assertThat(V2Answers.listed(run)).isNotEmpty().isEqualTo(answer(answer));
    assertThat(run.err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"v23-backup, v23", "v34-backup, v34"})
  void aBackupByGoIsReadAndNotCalledProven(String backup, String answer) throws IOException {
    FireweedRun run = v2(3, "export --uncommitted keep @" + backup);

    assertThat(V2Answers.listed(run)).isEqualTo(answer(answer));
    assertThat(run.err())
        .contains("backup by etcd's own tool")
        .doesNotContain("entry index expected");
  }

  @Test
  void aBackupOf35HasOtherIndexesAndIsSaidTo() throws IOException {
    FireweedRun run = v2(3, "export --uncommitted keep @v35-backup");

    assertThat(V2Answers.listed(run)).hasSameSizeAs(answer("v34")).isNotEqualTo(answer("v34"));
    assertThat(run.err()).contains("may differ from what clients saw");
  }

  @Test
  void keysAreListedAndShown() {
    assertThat(v2(0, "ls @v23 --path app/").out())
        .contains("/app/_hidden = h")
        .doesNotContain("/queue");
    assertThat(v2(0, "get @v23 //app/./x/../name --value-only").out())
        .isEqualTo("Weidenröschen <\"&\">");
    assertThat(v2(0, "get @v23 /locks/c").out()).contains("with /locks");
    v2(5, "get @v23 /gone");
    assertThat(v2(5, "ls @m1/member/snap").err()).contains("the directory above");
    v2(5, "get @v23 /../0/version");
    v2(5, "get @v23 /app --value-only");
    v2(3, "get @m1 /gone --uncommitted keep");
    assertThat(v2(5, "ls @v23 @app").err()).contains("--path");
    assertThat(v2(5, "ls @m1/member/snap/db").err()).contains("holds no v2 keys");
    assertThat(v2(4, "ls @v23 @m1 @m2").err()).contains("choice", "not of one history");
  }

  @Test
  void aSalvageWithoutKeysPointsHere() {
    V2Answers.backup(folder.resolve("v23"), folder.resolve("b")).requireExit(0);

    assertThat(FireweedRun.of("salvage", folder.resolve("b"), "-o", folder.resolve("s.db")).out())
        .contains("fireweed v2 ls");
  }

  @Test
  void belowAMajorityTheOperatorDecidesAboutTheTail() throws IOException {
    Path wal = folder.resolve("m1" + WAL);
    byte[] log = Files.readAllBytes(wal);
    List<WalRecord> records = new ArrayList<>();
    LenientWal.scanSegment(new LocalDisk(), wal, records::add);
    int last = new String(log, StandardCharsets.ISO_8859_1).indexOf("written-last");
    long next =
        records.stream()
            .mapToLong(record -> record.place().offset())
            .filter(at -> at > last)
            .min()
            .orElseThrow();
    Files.write(wal, Arrays.copyOf(log, (int) next));
    Files.delete(folder.resolve("m1/member/snap/db"));

    v2(4, "ls @m1");
    assertThat(v2(3, "ls @m1 --uncommitted keep").out()).contains("/last");
    assertThat(v2(3, "ls @m1 --uncommitted drop").out()).contains("/app").doesNotContain("/last");
  }

  @Test
  void aRunningEtcd2IsKnownByItsLock() throws IOException {
    try (DiskFile held = new LocalDisk().openRead(folder.resolve("v23" + WAL))) {
      held.lock(LockMode.EXCLUSIVE);

      v2(4, "ls @v23");
      V2Answers.backup(folder.resolve("v23"), folder.resolve("b"), "--with-v3=false")
          .requireExit(0);
    }
  }

  @Test
  void passwordHashesAreShownOnlyWhenAskedFor() {
    assertThat(v2(0, "export @m1 @m2").out())
        .contains("\"enabled\":true,\"users\":[\"root\"]")
        .doesNotContain("$2a$");
    assertThat(v2(0, "export @m1 @m2 --system").out()).contains("$2a$");
  }

  @Test
  void bytesThatASnapFileLostComeFromTheLog() throws IOException {
    assertThat(v2(0, "get @m1 @m2 /binary").out()).contains("a\\xff\\x00b");
    assertThat(v2(3, "ls " + snaps("m1").getLast()).err()).contains("U+FFFD", "alone lacks");
  }

  @Test
  void olderSnapFilesAndTheLogReplaceBrokenOnes() throws IOException {
    for (Path snap : snaps("v23").reversed()) {
      Files.write(snap, Arrays.copyOf(Files.readAllBytes(snap), 100));
      FireweedRun run = v2(0, "export @v23");
      assertThat(V2Answers.listed(run)).isEqualTo(answer("v23"));
      assertThat(run.err()).contains("passed over " + snap);
    }
    Files.delete(folder.resolve("v23" + WAL));
    assertThat(v2(3, "ls @v23").err()).contains("no intact .snap file");
  }

  @Test
  void aLogElsewhereIsMissedUntilItIsNamed() throws IOException {
    Files.move(folder.resolve("v23/member/wal"), folder.resolve("log"));

    assertThat(v2(3, "ls @v23").out()).contains("/app/name").doesNotContain("/last");
    assertThat(V2Answers.listed(v2(0, "export @v23 --wal-dir @log"))).isEqualTo(answer("v23"));
  }

  @Test
  void otherMembersFillAHole() throws IOException {
    Path wal = folder.resolve("m1" + WAL);
    String log = Files.readString(wal, StandardCharsets.ISO_8859_1);
    Files.writeString(
        wal, log.replace("written-last", "written-lost"), StandardCharsets.ISO_8859_1);

    assertThat(v2(3, "ls @m1 --uncommitted keep").out()).doesNotContain("/last");
    assertThat(V2Answers.listed(v2(0, "export @m1 @m2 @m3"))).isEqualTo(answer("v34"));
    V2Answers.backup(folder.resolve("m1"), folder.resolve("b")).requireExit(3);
    assertThat(folder.resolve("b")).doesNotExist();
  }

  @Test
  void noDamageToALogOfEtcd2GivesAWrongTreeThatIsProven() throws IOException {
    Path wal = folder.resolve("v23" + WAL);
    byte[] whole = Files.readAllBytes(wal);
    SeededRandom.check(
        TestTier.rounds(100, 2000),
        random -> {
          byte[] log = whole.clone();
          int at = random.nextInt(log.length);
          if (random.nextBoolean()) {
            log[at] ^= (byte) (1 << random.nextInt(8));
          } else {
            Arrays.fill(log, at, Math.min(log.length, at + random.nextInt(1500)), (byte) 0);
          }
          Files.write(wal, log);
          FireweedRun run = run("export @v23 --uncommitted keep");
          if (run.exitCode() == 0) {
            assertThat(V2Answers.listed(run)).isEqualTo(answer("v23"));
          } else {
            run.requireExit(3);
          }
        });
  }

  @Test
  void zerosUpToTheLastRecordDoNotPassForAPowerCut() throws IOException {
    Path wal = folder.resolve("v23" + WAL);
    byte[] log = Files.readAllBytes(wal);
    int insideLastWrite = 5628;
    int lastRecord = 6151;
    Arrays.fill(log, insideLastWrite, lastRecord, (byte) 0);
    Files.write(wal, log);

    assertThat(v2(3, "ls @v23 --uncommitted keep").out()).contains("/app").doesNotContain("/last");
  }

  @Test
  void theEarliestExpiryAboveAKeyIsItsLease() throws IOException {
    assertThat(v2(0, "migrate @v23 -o @s.db").out())
        .contains(
            "3 leases", "empty directories left out: 1", "the last time in the log", "m1=http://");

    assertThat(row("/locks/c").path("lease")).isEqualTo(row("/locks/a").path("lease"));
    assertThat(ttl("/locks/c")).isBetween(3550L, 3599L);
    assertThat(ttl("/locks/b")).isBetween(550L, 599L);
    assertThat(ttl("/session")).isBetween(1750L, 1799L);
    assertThat(row("/app/_hidden").path("lease").asText()).isEqualTo("0");
    FireweedRun.of("verify", folder.resolve("s.db")).requireExit(0);
    v2(4, "migrate @v23 -o @s.db");
  }

  @Test
  void theTimeOfACopyEndsNoKeyUnasked() throws IOException {
    Path snap = snaps("v23").getLast();
    Files.setLastModifiedTime(snap, FileTime.from(Instant.parse("2037-01-01T00:00:00Z")));

    assertThat(v2(4, "migrate -o @s.db " + snap).err()).contains("--at");
    assertThat(v2(3, "migrate -o @s.db --at 2037-01-01T00:00:00Z " + snap).out())
        .contains("had expired: 4");
  }

  @ParameterizedTest
  @CsvSource({"--collisions v2, 2", "--collisions v3, v3", "--prefix /old/, v3", "--v3 drop, 2"})
  void aCollisionIsTheOperatorsToSettle(String flags, String value) throws IOException {
    Map<Path, Bytes> before = contents();
    assertThat(v2(4, "migrate @m1 @m2 -o @s.db").err()).contains("v2 key: 1, the first /cas");
    assertThat(contents()).isEqualTo(before);

    assertThat(v2(0, "migrate @m1 @m2 -o @s.db " + flags).out()).contains("NO LONGER PROTECT");
    assertThat(row("/cas").path("value").asText()).isEqualTo(value);
    assertThat(row("only-v3").isMissingNode()).isEqualTo(flags.contains("drop"));
    assertThat(contents()).containsAllEntriesOf(before).hasSize(before.size() + 1);
  }

  @ParameterizedTest
  @CsvSource({
    "dirs=none, binary=keep, Yf8AYg==, 0",
    "dirs=empty, binary=base64, WWY4QVlnPT0=, 1",
    "dirs=all, binary=drop, '', 2"
  })
  void directoriesAndBytesAreTransformed(String dirs, String binary, String base64, int kept)
      throws IOException {
    v2(2, "migrate @m1 @m2 -o @s.db --transform dirs");
    v2(0, "migrate @m1 @m2 -o @s.db --prefix /old --transform " + dirs + "," + binary);

    assertThat(row("/old/binary").path("value_base64").asText()).isEqualTo(base64);
    assertThat(List.of(row("/old/empty/"), row("/old/app/")))
        .filteredOn(JsonNode::isObject)
        .hasSize(kept);
  }

  @Test
  void v3KeysThatCannotBeRebuiltAreALoss() throws IOException {
    V2Answers.backup(folder.resolve("m1"), folder.resolve("b")).requireExit(0);
    Files.delete(folder.resolve("b/member/snap/db"));

    assertThat(v2(3, "migrate @b -o @s.db --at now").out()).contains("v3 keys, if there were any");
    assertThat(run("migrate @b -o @t.db --at now --v3 drop").out())
        .contains("as asked")
        .doesNotContain("v3 keys, if");
  }

  @Test
  void ourBackupHoldsTheSameTreeAndReplacesNothing() throws IOException {
    String elsewhere = "--backup-wal-dir=" + folder.resolve("log");
    V2Answers.backup(folder.resolve("v23"), folder.resolve("b"), elsewhere).requireExit(0);

    assertThat(V2Answers.listed(v2(0, "export @b --wal-dir @log"))).isEqualTo(answer("v23"));
    Map<Path, Bytes> before = contents();
    V2Answers.backup(folder.resolve("v23"), folder.resolve("v23")).requireExit(1);
    V2Answers.backup(folder.resolve("v23"), folder.resolve("c"), elsewhere).requireExit(1);
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void aLogThatIsCutIsNoSourceOfABackup() throws IOException {
    Path log;
    try (Stream<Path> files = Files.walk(folder.resolve("v23"))) {
      log =
          files.filter(file -> file.toString().endsWith(".wal")).max(Path::compareTo).orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(bytes, bytes.length - 3));

    V2Answers.backup(folder.resolve("v23"), folder.resolve("b")).requireExit(3);
    assertThat(folder.resolve("b/member")).doesNotExist();
  }

  @Test
  void aSnapFileOfAnotherLifeWithTheRightNameIsNotBelieved() throws IOException {
    rewrite(snaps("v23").getLast(), 0);

    assertThat(v2(3, "ls @v23").err()).contains(snaps("v23").getLast() + ": its keys differ");
    V2Answers.backup(folder.resolve("v23"), folder.resolve("b")).requireExit(3);
    Files.delete(snaps("v23").getLast());
    assertThat(V2Answers.listed(v2(0, "export @v23"))).isEqualTo(answer("v23"));
  }

  @Test
  void aSnapFileThatNoLogNamesIsPointedOut() throws IOException {
    rewrite(snaps("m3").getLast(), 1000);

    assertThat(v2(3, "ls @m1 @m2 @m3").err()).contains("no log refers to this file");
    assertThat(v2(3, "ls @m3").err()).contains("no log refers to this file");
  }

  @ParameterizedTest
  @CsvSource({
    "v23, v23/member/wal, log",
    "v23, link/snap/new, log",
    "v23, b, v23/member/wal/new",
    "v23/member, v23/member, log",
    "v23/member, v23/member/snap, log"
  })
  void noBackupIsWrittenAmongTheFilesOfItsSource(String from, String to, String log)
      throws IOException {
    Files.createSymbolicLink(folder.resolve("link"), folder.resolve("v23/member"));
    Map<Path, Bytes> before = contents();

    V2Answers.backup(
            folder.resolve(from), folder.resolve(to), "--backup-wal-dir=" + folder.resolve(log))
        .requireExit(1);
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void noMigrationIsWrittenAmongTheFilesOfItsSource() {
    v2(4, "migrate @v23 -o @v23/member/snap/db");
    v2(0, "migrate @v23 -o @v23/beside.db");
  }

  @ParameterizedTest
  @CsvSource({"stepwise", "copied"})
  void theTreeOf31To33IsWhatTheServerAnswered(String name) throws IOException {
    CrashedCluster.unpack("v2-early", folder);

    assertThat(V2Answers.listed(v2(0, "export @v2-early/" + name)))
        .isNotEmpty()
        .isEqualTo(answer("v2-early/" + name));
  }

  @Test
  void v3KeysThatWentPastTheLogAreNotLostInSilence() throws IOException {
    Path copied = CrashedCluster.unpack("v2-early", folder).resolve("copied");

    assertThat(v2(3, "migrate -o @s.db " + copied).out()).containsPattern("loss .*etcdctl migrate");
    V2Answers.backup(copied, folder.resolve("b")).requireExit(3);
    V2Answers.backup(copied, folder.resolve("b"), "--with-v3=false").requireExit(0);
    v2(0, "migrate -o @t.db --v3 drop " + copied);
    Files.delete(copied.resolve("member/snap/db"));
    assertThat(v2(0, "migrate -o @u.db " + copied).out()).containsPattern("note .*etcdctl migrate");
    assertThat(V2Answers.backup(copied, folder.resolve("c")).err()).contains("etcdctl migrate");
  }

  @Test
  void aBackupOfEtcd2SaysWhatStartsIt() {
    assertThat(V2Answers.backup(folder.resolve("v23"), folder.resolve("b")).err())
        .contains("etcd 2 cannot start");
  }

  @Test
  void aSecretIsHiddenUnlessItIsAskedForOrExported() throws IOException {
    Path snap = snaps("v23").getLast();
    String secret = "{'kind':'Secret','apiVersion':'v1','a':'sesame'}".replace("'", "\\\"");
    rewrite(
        snap,
        0,
        tree ->
            tree.replaceFirst(
                "(?<=\"Value\":\")Weiden.*?(?=\",\"Children)", Matcher.quoteReplacement(secret)));

    assertThat(run("ls " + snap).out()).contains("(hidden, 48 bytes)").doesNotContain("sesame");
    assertThat(run("ls -w json " + snap).out()).contains("value_hidden").doesNotContain("sesame");
    assertThat(run("ls --show-secrets " + snap).out()).contains("sesame");
    assertThat(run("export " + snap).out()).contains("sesame");
  }

  /// Writes a whole file with one other value, some entries later.
  private static void rewrite(Path snap, long later) throws IOException {
    rewrite(snap, later, tree -> tree.replace("Weiden", "Heiden"));
  }

  private static void rewrite(Path snap, long later, UnaryOperator<String> change)
      throws IOException {
    RaftSnapshot was = SnapFile.read(new LocalDisk(), snap);
    Bytes data = Bytes.ofUtf8(change.apply(was.data().toUtf8()));
    Files.delete(snap);
    SnapFile.write(
        new LocalDisk(),
        snap.getParent(),
        new RaftSnapshot(data, was.confState(), was.index() + later, was.term()),
        Dialect.EXPLICIT_ZEROS);
  }

  private FireweedRun v2(int exitCode, String words) {
    return run(words).requireExit(exitCode);
  }

  /// `@` stands for the folder.
  private FireweedRun run(String words) {
    return FireweedRun.of(
        Stream.of(("v2 " + words).split(" ", -1))
            .map(word -> word.replaceFirst("^@", folder + "/"))
            .toArray());
  }

  private List<String> answer(String name) throws IOException {
    return V2Answers.ofEtcd(Files.readString(folder.resolve(name + ".json")));
  }

  private JsonNode row(String key) throws IOException {
    return V2Answers.parse(FireweedRun.of("get", folder.resolve("s.db"), key, "-w", "json").out());
  }

  private long ttl(String key) throws IOException {
    Bytes id = Bytes.ofLong(Long.parseLong(row(key).path("lease").asText(), 16));
    try (DbFile file = DbFile.open(new LocalDisk(), folder.resolve("s.db"));
        ReadTx tx = file.read()) {
      Bucket leases = tx.requireBucket(EtcdBucket.LEASE.bytes());
      return LeaseRow.decode(id.segment(), leases.find(id).orElseThrow(), new Origin(key, 0))
          .ttlSeconds();
    }
  }

  private List<Path> snaps(String member) throws IOException {
    return new LocalDisk()
        .list(folder.resolve(member + "/member/snap")).stream()
            .filter(file -> file.toString().endsWith(".snap"))
            .toList();
  }

  private Map<Path, Bytes> contents() throws IOException {
    Map<Path, Bytes> contents = new HashMap<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try (InputStream in = Files.newInputStream(file)) {
          contents.put(file, Bytes.of(in.readNBytes(1 << 20)));
        }
      }
    }
    return contents;
  }
}
