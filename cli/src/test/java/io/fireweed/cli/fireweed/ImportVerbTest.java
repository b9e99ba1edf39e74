package io.fireweed.cli.fireweed;

import static io.fireweed.cli.fireweed.BackedUp.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import io.fireweed.format.fault.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `fireweed import` on recorded files.
@Tag("restore")
class ImportVerbTest {
  private static final Instant TAKEN = Instant.parse("2026-03-04T05:06:07Z");

  @TempDir Path folder;
  private Path snapshot;
  private BackedUp repo;

  @BeforeEach
  void haveASnapshotAndARepository() throws IOException {
    snapshot = Fixtures.copyFile("v34-snapshot.db", folder.resolve("backup.db"));
    Files.setLastModifiedTime(snapshot, FileTime.from(TAKEN));
    repo = new BackedUp(folder.resolve("repo"));
    FireweedRun.of("init", repo.root, "--encrypt=false").requireExit(0);
  }

  private FireweedRun store(Object point, Object... more) {
    return storeAs("prod", point, more);
  }

  private FireweedRun storeAs(String cluster, Object point, Object... more) {
    return FireweedRun.of(
        Stream.concat(Stream.of("import", point, repo.root, "--cluster", cluster), Stream.of(more))
            .toArray());
  }

  private static List<String> keys(Object point) {
    return FireweedRun.of("ls", point, "--values", "-w", "json").requireExit(0).lines();
  }

  @Test
  void theBaseHasTheKeysAndTheTimeOfTheSnapshotAndIsNotProven() throws IOException {
    assertThat(store(snapshot).requireExit(0).out())
        .contains("revision 14 of " + TAKEN, "not confirmed", "fireweed recover " + repo.root);

    assertThat(repo.files("/base-")).singleElement().asString().contains("20260304t050607");
    assertThat(repo.ls("latest").requireExit(0).lines()).isEqualTo(keys(snapshot));
    assertThat(repo.ls("rev:7").requireExit(0).lines()).isEqualTo(keys(snapshot + "@rev:7"));
    assertThat(repo.ls("latest").err())
        .contains("complete, not confirmed")
        .doesNotContain("warning");
    assertThat(repo.ls("proven").exitCode()).isNotZero();
    repo.verify().requireExit(0);
    assertThat(repo.run("points", "").requireExit(0).out()).contains("imported", "ended");
    assertThat(repo.run("points", "", "--max-age=1h").exitCode()).isNotZero();
  }

  @Test
  void theBumpGrowsWithTheAgeOfTheSnapshot() {
    store(snapshot).requireExit(0);
    long seconds = Duration.between(TAKEN, Instant.now()).toSeconds();

    String told =
        repo.run("extract", "latest", "--bump=auto", "-o", folder.resolve("new.db"), "-w", "json")
            .requireExit(0)
            .out();

    assertThat(Long.parseLong(field(told, "start_revision"))).isGreaterThan(seconds * 50_000);
  }

  @Test
  void theTimeInTheNameCountsForAFileAndForAFolder() throws IOException {
    Path cron = Files.createDirectory(folder.resolve("cron"));
    Path file = Files.copy(snapshot, cron.resolve("db-2026-02-01_03-30"));
    Files.setLastModifiedTime(file, FileTime.from(TAKEN));

    for (Object point : List.of(file, cron + "@latest")) {
      String told = storeAs("c" + point.hashCode(), point, "-w", "json").requireExit(0).out();
      assertThat(field(told, "time")).isEqualTo("2026-02-01T03:30:00Z");
    }
  }

  @Test
  void aDamagedNewestSnapshotIsRefusedAndLeavesTheImportToAnother() throws IOException {
    Path cron = Files.createDirectory(folder.resolve("cron"));
    Path sound = Files.copy(snapshot, cron.resolve("db-2026-02-01_03-30"));
    Path empty = Files.createFile(cron.resolve("db-2026-02-01_04-00"));
    Files.setLastModifiedTime(sound, FileTime.from(TAKEN));
    Files.setLastModifiedTime(empty, FileTime.from(TAKEN));

    FireweedRun run = store(cron + "@latest").requireExit(3);

    assertThat(run.err()).contains("db-2026-02-01_04-00", sound.toString());
    assertThat(store(sound).requireExit(0).out()).contains("fireweed recover " + repo.root);

    assertThat(repo.ls("latest").requireExit(0).lines()).isEqualTo(keys(snapshot));
  }

  @Test
  void aTimeInTheFutureBecomesThePresent() throws IOException {
    Files.setLastModifiedTime(snapshot, FileTime.from(Instant.now().plus(Duration.ofDays(1))));

    String told = store(snapshot, "-w", "json").requireExit(0).out();

    assertThat(Instant.parse(field(told, "time"))).isBeforeOrEqualTo(Instant.now());
  }

  @ParameterizedTest
  @CsvSource({"v34-auth/db, 3.4", "v35-auth/db, 3.5", "v37-auth/db, 3.7"})
  void aBareDbKeepsItsReleaseUsersAndLeasesAndLosesItsAlarms(String name, String release)
      throws IOException {
    Path db = Fixtures.copyFile(name, folder.resolve("db"));

    assertThat(store(db).requireExit(0).err()).contains("alarm CORRUPT");

    assertThat(repo.files("/head").getFirst()).content().contains("\nrelease " + release + "\n");
    Path again = folder.resolve("again.db");
    assertThat(repo.run("extract", "latest", "-o", again).requireExit(0).err())
        .doesNotContain("alarm");
    for (String bucket : List.of("auth", "authUsers", "authRoles", "lease")) {
      assertThat(rows(again, bucket)).isNotEmpty().isEqualTo(rows(db, bucket));
    }
  }

  private static List<String> rows(Path db, String bucket) {
    return FireweedRun.of("inspect", db, "--bucket", bucket).requireExit(0).lines();
  }

  @Test
  void anEarlierRevisionAndAPointOfAnotherRepositoryCanBeImported() {
    store(snapshot + "@rev:9").requireExit(0);
    BackedUp first = repo;
    repo = new BackedUp(folder.resolve("second"));
    FireweedRun.of("init", repo.root, "--encrypt=false").requireExit(0);

    String told = store(first.root + "@latest", "-w", "json").requireExit(0).out();

    assertThat(field(told, "time")).isEqualTo(TAKEN.toString());
    assertThat(repo.ls("latest").requireExit(0).lines()).isEqualTo(keys(snapshot + "@rev:9"));
  }

  @Test
  void aClusterWithBackupsIsRefusedButAnotherNameIsFree() throws IOException {
    store(snapshot).requireExit(0);
    List<Path> before = repo.files("");

    store(snapshot).requireExit(4, Code.REPOSITORY_IN_USE);
    storeAs("PROD", snapshot + "@rev:9").requireExit(4, Code.REPOSITORY_IN_USE);

    assertThat(repo.files("")).isEqualTo(before);
    storeAs("pro", snapshot).requireExit(0);
    assertThat(repo.files("/history-").stream().map(file -> file.getParent().getFileName()))
        .hasSize(2)
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/head", "/head|/base-"})
  void anImportThatWasKilledCanBeRepeated(String unwritten) throws IOException {
    store(snapshot).requireExit(0);
    for (Path file : repo.files(unwritten)) {
      Files.delete(file);
    }

    store(snapshot).requireExit(0);

    assertThat(repo.ls("latest").requireExit(0).lines()).isEqualTo(keys(snapshot));
    repo.verify().requireExit(0);
  }

  @Test
  void anotherSnapshotDoesNotJoinABaseWithoutAHead() throws IOException {
    store(snapshot).requireExit(0);
    Files.delete(repo.files("/head").getFirst());

    store(snapshot + "@rev:9").requireExit(4, Code.REPOSITORY_IN_USE);
  }

  @Test
  void theRecoveryKitIsEnoughToEncrypt() throws IOException {
    repo = new BackedUp(folder.resolve("encrypted"));
    FireweedRun.of("init", repo.root, "--encrypt", "--output", repo.kit).requireExit(0);
    store(snapshot).requireExit(4, Code.KEYS_NEEDED);

    store(snapshot, "--identity", repo.kit).requireExit(0);
    Files.delete(repo.files("/head").getFirst());
    store(snapshot, "--identity", repo.kit).requireExit(0);

    assertThat(repo.files("/base-")).allMatch(file -> file.toString().endsWith(".age"));
    assertThat(repo.ls("latest").requireExit(0).lines()).isEqualTo(keys(snapshot));
    repo.verify().requireExit(0);
  }

  @Test
  void nothingIsWrittenAfterAMistake() throws IOException {
    List<Path> before = repo.files("");
    Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
    Path cut = Files.write(folder.resolve("cut.db"), Fixtures.head("v34-snapshot.db", 9000));

    assertThat(FireweedRun.of("import", snapshot, repo.root).requireExit(2).err())
        .contains("--cluster");
    storeAs("a/b", snapshot).requireExit(2);
    store(cut).requireExit(3);
    store(folder.resolve("absent.db")).requireExit(5);
    assertThat(store(Fixtures.copyTree("v34-dirty", folder.resolve("dirty"))).requireExit(4).err())
        .contains("fireweed salvage");
    FireweedRun.of("import", snapshot, elsewhere, "--cluster=prod")
        .requireExit(5, Code.BACKUPS_NOT_FOUND);

    assertThat(repo.files("")).isEqualTo(before);
    assertThat(elsewhere).isEmptyDirectory();
  }

  @Test
  void aPlanSaysThatTheGuardDoesNotKnowTheOldCluster() {
    store(snapshot).requireExit(0);

    repo.run("recover", "", "--members=new=http://127.0.0.1:1", "--dry-run")
        .requireExit(0, Code.OLD_CLUSTER_NOT_GUARDED);
  }
}
