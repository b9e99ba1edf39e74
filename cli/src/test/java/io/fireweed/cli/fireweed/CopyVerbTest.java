package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Repository;
import io.fireweed.fixtures.Cloud;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.Code;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("restore")
@Execution(ExecutionMode.CONCURRENT)
class CopyVerbTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "~/source, 2, name both",
    "~/source ~/new --before now, 2, requires --everything",
    "~/copy ~/new --everything --before latest, 2, needs a time",
    "~/source ~/new --keep 1m, 2, at least a day",
    "~/source ~/new --bandwidth fast, 2, bytes a second",
    "~/source ~/new --everything --keep 7d, 2, only one of",
    "~/source ~/source/new, 4, within the other",
    "~/copy ~/source, 4, is not a protected copy",
    "~/source ~/copy --everything, 4, is a protected copy",
    "~/other ~/copy, 4, is the copy of",
    "~/other ~/source --everything, 4, not copied from this source",
    "~/nothing ~/new, 5, not the top folder",
    "~/source ~/new --acknowledge, 5, is not there",
    "~/source ~/new --everything --before now, 5, not a protected copy"
  })
  void aMistakeIsRefusedAndWritesNothing(String words, int exitCode, String message)
      throws IOException {
    begin();
    assertThat(run("copy " + words).requireExit(exitCode).err()).contains(message);
    assertThat(folder.resolve("new")).doesNotExist();
  }

  @Test
  void anAlarmStaysUntilItIsAcknowledged() throws IOException {
    begin();
    configure("copy: {from: source, bandwidth: 10MB/s}");
    Files.delete(folder.resolve("source/repository"));
    assertThat(run("copy -c ~/copy.yaml -w json").requireExit(3).out())
        .contains("\"problem\":{\"code\":\"source-changed\"");
    assertThat(run("copy -c ~/copy.yaml").requireExit(3).err())
        .contains("fireweed copy --acknowledge -c " + folder.resolve("copy.yaml"));
    assertThat(run("copy -c ~/copy.yaml --acknowledge").requireExit(0).err())
        .contains("repository is gone");
    run("copy -c ~/copy.yaml").requireExit(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "copy: {keep: 7d}",
        "copy: {from: a, keep: 1m}",
        "copy: {from: a, every: 2m}",
        "copy: {from: a}\ncapture: on",
        "copy: {from: a}\nkeep: {last: 1}"
      })
  void aWrongSettingIsRefusedWithItsLine(String yaml) throws IOException {
    configure(yaml);
    assertThat(run("copy -c ~/copy.yaml").requireExit(2).err()).contains("copy.yaml: line ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"copy", "copy/repository"})
  void aCopyThatIsGoneOrEmptiedIsReportedAndOnlyInitBeginsItAnew(String taken) throws IOException {
    begin();
    configure("copy: {from: source}");
    run("init ~/copy --copy-from ~/source -c ~/copy.yaml").requireExit(0);
    Files.move(folder.resolve(taken), folder.resolve("away"));

    assertThat(run("status -c ~/copy.yaml").requireExit(3, Code.BACKUPS_NOT_FOUND).out())
        .contains("1 alarm", "alarm     copy: ", "is gone, or was emptied", "--copy-from")
        .doesNotContain("start the agent");
    assertThat(run("copy -c ~/copy.yaml").requireExit(5).err()).contains("is gone, or was emptied");
    assertThat(folder.resolve(taken)).doesNotExist();

    run("init ~/copy --copy-from ~/source -c ~/copy.yaml").requireExit(0);
    run("copy -c ~/copy.yaml").requireExit(0);
  }

  @Tag("release")
  @Test
  void aDeletedBucketRaisesTheAlarmAndAMistypedOneDoesNot() throws IOException {
    begin();
    try (StoreServer server = StoreServer.standIn(folder.resolve("server"), Cloud.B2);
        FaultyProxy proxy = new FaultyProxy(server.port())) {
      Map<String, String> shell = server.environment();
      String bucket = server.location("etcd", proxy.port());
      Path vault = folder.resolve("vault");
      FireweedRun.with(shell, "copy", folder.resolve("source"), bucket, "--everything")
          .requireExit(0);
      String mistyped = bucket.replace(StoreServer.BUCKET, "bakcups");
      FireweedRun.with(shell, "copy", mistyped, vault).requireExit(4, Code.STORAGE_MISCONFIGURED);
      FireweedRun.with(shell, "copy", bucket, vault).requireExit(0);
      FireweedRun.with(shell, "copy", mistyped, vault, "--acknowledge").requireExit(4);

      proxy.treat(_ -> new FaultyProxy.Fail(403, "AccessDenied"));
      FireweedRun.with(shell, "copy", bucket, vault).requireExit(4, Code.STORAGE_MISCONFIGURED);
      assertThat(vault.resolve(".copier/alarm")).doesNotExist();
      proxy.treat(_ -> new FaultyProxy.Fail(404, "NoSuchBucket"));
      for (String source : List.of(bucket, bucket + "&lock=compliance&lock-days=9")) {
        assertThat(
                FireweedRun.with(shell, "copy", source, vault)
                    .requireExit(3, Code.SOURCE_CHANGED)
                    .err())
            .contains("the bucket does not exist");
      }
    }
  }

  @Tag("release")
  @Test
  void refusedAccessToTheRecordsOfACopyIsAnAlarm() throws IOException {
    begin();
    try (StoreServer server = StoreServer.standIn(folder.resolve("server"), Cloud.B2);
        FaultyProxy proxy = new FaultyProxy(server.port())) {
      String vault = server.location("vault", proxy.port());
      FireweedRun.with(server.environment(), "copy", folder.resolve("source"), vault)
          .requireExit(0);
      configure("copy: {from: source}");
      Path file = folder.resolve("copy.yaml");
      Files.writeString(
          file, Files.readString(file).replace("repository: copy", "repository: '" + vault + "'"));
      proxy.treat(request ->
          request.target().contains(".copier")
              ? new FaultyProxy.Fail(403, "AccessDenied")
              : new FaultyProxy.Pass());
      assertThat(FireweedRun.with(server.environment(), "status", "-c", file).requireExit(3).out())
          .contains("alarm     copy: [storage-misconfigured]", "403 AccessDenied");
    }
  }

  private void configure(String yaml) throws IOException {
    Files.writeString(
        folder.resolve("copy.yaml"),
        "repository: copy\ncluster: {name: prod}\nmachine-id: copier\nbackup: {work-dir: work}\n"
            + yaml);
  }

  private void begin() throws IOException {
    for (String name : List.of("source", "other")) {
      try (ObjectStore store = Stores.open(folder.resolve(name).toString(), Map.of())) {
        new Repository(store, Keys.NONE).initialize(Instant.ofEpochSecond(name.length()));
      }
    }
    run("copy ~/source ~/copy").requireExit(0);
  }

  private FireweedRun run(String words) {
    return FireweedRun.of(
        Stream.of(words.split(" ")).map(word -> word.replace("~", folder.toString())).toArray());
  }
}
