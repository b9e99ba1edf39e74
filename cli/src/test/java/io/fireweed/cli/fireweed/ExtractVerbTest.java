package io.fireweed.cli.fireweed;

import static io.fireweed.cli.fireweed.BackedUp.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.bbolt.Cursor;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.AuthKey;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `fireweed extract` on recorded files.
@Tag("restore")
class ExtractVerbTest {
  @TempDir Path folder;
  private Path snapshot;
  private Path output;

  @BeforeEach
  void copySnapshot() throws IOException {
    snapshot = Fixtures.copyFile("v34-snapshot.db", folder.resolve("backup.db"));
    output = Files.createDirectory(folder.resolve("out")).resolve("new.db");
  }

  private FireweedRun extract(Object point, String... flags) {
    return FireweedRun.of(
        Stream.concat(Stream.of("extract", point, "--output", output), Stream.of(flags)).toArray());
  }

  private static String keys(Object point) {
    return FireweedRun.of("ls", point, "--values", "-w", "json").requireExit(0).out();
  }

  private static String verified(Object point) {
    return FireweedRun.of("verify", point, "-w", "json").requireExit(0).out();
  }

  private static List<Bytes> rows(Path file, EtcdBucket bucket) throws IOException {
    List<Bytes> rows = new ArrayList<>();
    try (DbFile db = DbFile.open(new LocalDisk(), file);
        ReadTx tx = db.read()) {
      for (Cursor cursor = tx.requireBucket(bucket.bytes()).cursor(); cursor.next(); ) {
        rows.add(Bytes.of(cursor.key()).plus(Bytes.of(cursor.value())));
      }
    }
    return rows;
  }

  @ParameterizedTest
  @CsvSource({"v34-snapshot.db, 6, 14", "v35-tombstone/db, 5, 9", "v35-bump/db, 1000014, 1000014"})
  void everyRevisionKeepsItsKeysAndItsHash(String name, long first, long last) throws IOException {
    Path file = Fixtures.copyFile(name, folder.resolve("source"));
    for (long revision = first; revision <= last; revision++) {
      String point = file + "@rev:" + revision;
      String told = extract(point, "--bump=none", "-w", "json").requireExit(0).out();

      assertThat(field(told, "hash_kv"))
          .isEqualTo(field(verified(point), "hash_kv"))
          .isEqualTo(field(verified(output), "hash_kv"));
      assertThat(field(verified(output), "hash_revision")).isEqualTo("" + revision);
      assertThat(field(told, "size")).isEqualTo("" + Files.size(output));
      assertThat(keys(output)).isEqualTo(keys(point));
      assertThat(output.getParent().toFile().list()).containsExactly("new.db");
      Files.delete(output);
    }
  }

  /// The hash is what Go's `etcdutl` gave for a bump of 1000.
  @Test
  void aBumpGivesWhatEtcdsOwnGives() {
    FireweedRun run = extract(snapshot, "--bump", "1000").requireExit(0);

    assertThat(run.out()).contains("14, moved up to 1014", "3022427146");
    assertThat(run.err()).isEmpty();
    assertThat(keys(output)).isEqualTo(keys(snapshot));
    FireweedRun.of("ls", output + "@rev:1013").requireExit(4);
  }

  @Test
  void aFileIsBumpedByAFixedAmountUnlessThatIsDeclined() throws IOException {
    assertThat(extract(snapshot).requireExit(0).out()).contains("14, moved up to 1000000014");
    Files.delete(output);
    assertThat(extract(snapshot, "--bump=none").requireExit(0).err())
        .contains("starts again at revision 14");
  }

  @Test
  void aSecondBumpTakesThePlaceOfTheFirst() throws IOException {
    Path bumped = Fixtures.copyFile("v35-bump/db", folder.resolve("bumped"));
    assertThat(extract(bumped, "--bump=1").requireExit(0).out()).contains("4 keys", "1000015");
    assertThat(rows(output, EtcdBucket.KEY)).hasSize(5);
  }

  @Test
  void anEmptyStoreCanBeBumped() {
    Path empty = Fixtures.copyFile("v34-dirty/member/snap/db", folder.resolve("empty"));
    extract(empty, "--bump=10").requireExit(0);
    assertThat(field(verified(output), "hash_revision")).isEqualTo("11");
  }

  @Test
  void prefixesKeepTheirLivingKeysAndTheRevision() throws IOException {
    FireweedRun run =
        extract(snapshot, "--bump=none", "--prefix=t", "--prefix=bi", "--prefix=z\033")
            .requireExit(0);

    assertThat(run.err()).contains("no key of the snapshot begins with z\\x1b");
    assertThat(keys(output).lines())
        .containsExactlyElementsOf(
            keys(snapshot).lines().filter(row -> field(row, "key").matches("t1|big")).toList())
        .hasSize(2);
    assertThat(field(verified(output), "revision")).isEqualTo("14");
    assertThat(rows(output, EtcdBucket.KEY)).as("two keys, and the revision").hasSize(3);
    assertThat(rows(output, EtcdBucket.LEASE)).isEmpty();
  }

  @Test
  void aSelectedKeyKeepsItsLease() throws IOException {
    extract(snapshot, "--hex", "--prefix=6c65").requireExit(0);
    assertThat(rows(output, EtcdBucket.LEASE))
        .hasSize(1)
        .isEqualTo(rows(snapshot, EtcdBucket.LEASE));
  }

  @Test
  void usersStayOnlyWithAllKeysAndAlarmsNever() throws IOException {
    Path guarded = Fixtures.copyFile("v35-auth/db", folder.resolve("guarded"));
    assertThat(extract(guarded, "--bump=none").requireExit(0).err()).contains("the alarm CORRUPT");
    assertThat(rows(output, EtcdBucket.ALARM)).isEmpty();
    for (EtcdBucket bucket : EnumSet.complementOf(EnumSet.of(EtcdBucket.ALARM))) {
      assertThat(rows(output, bucket)).as(bucket.label()).isEqualTo(rows(guarded, bucket));
    }
    Files.delete(output);

    extract(guarded + "@rev:2", "--prefix=foo").requireExit(0);
    assertThat(rows(output, EtcdBucket.AUTH_USERS)).isEmpty();
    assertThat(rows(output, EtcdBucket.AUTH_ROLES)).isEmpty();
    assertThat(rows(output, EtcdBucket.AUTH))
        .noneMatch(row -> row.startsWith(AuthKey.ENABLED.bytes()));
  }

  @Test
  void aDirectoryIsTakenUnlessItsLogHoldsMore() throws IOException {
    Path dirty = Fixtures.copyTree("v34-dirty", folder.resolve("dirty"));
    assertThat(extract(dirty).requireExit(4).err()).contains("fireweed salvage");
    assertThat(output).doesNotExist();

    Path stopped = Fixtures.copyTree("v34-single", folder.resolve("stopped"));
    FireweedRun run = extract(stopped, "--bump=auto", "-w", "json").requireExit(0);
    assertThat(run.err()).contains("bump: to revision " + field(run.out(), "start_revision"));
    assertThat(Long.parseLong(field(run.out(), "start_revision"))).isGreaterThan(15);
    assertThat(keys(output)).isEqualTo(keys(snapshot));
  }

  @ParameterizedTest
  @CsvSource({
    "'', --prefix=, 2, an empty text",
    "'', --namespace=, 2, must not be empty",
    "'', --hex --prefix=6, 2, hexadecimal",
    "'', --users=newest, 2, keeps its own users",
    "'', --bump=0, 2, a number from 1",
    "'', --bump=auto, 4, --bump 1000000000",
    "'', --bump=9223372036854775807, 4, at most",
    "'', --prefix=dir/, 5, no key matches",
    "'', --namespace=shop, 5, no key matches",
    "@rev:5, --bump=none, 4, compacted",
    "@rev:15, --bump=none, 4, ends at 14",
    ".absent, --bump=none, 5, no such file"
  })
  void aRefusalLeavesNothing(String suffix, String flags, int code, String words) {
    assertThat(extract(snapshot + suffix, flags.split(" ", -1)).requireExit(code).err())
        .contains(words);
    assertThat(output.getParent()).isEmptyDirectory();
  }

  @Test
  void aWrongDigestGetsNoNewOne() throws IOException {
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length - 1] ^= 1;
    extract(Files.write(snapshot, bytes)).requireExit(3);
    assertThat(output.getParent()).isEmptyDirectory();
  }

  @Test
  void nothingIsReplaced() throws IOException {
    Path part = Files.copy(snapshot, Path.of(output + ".part"));
    extract(part).requireExit(0);
    assertThat(part).hasSameBinaryContentAs(snapshot);

    Files.writeString(output, "mine");
    extract(snapshot).requireExit(4);
    assertThat(output).hasContent("mine");
  }
}
