package io.fireweed.cli.fireweed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.client.RangeQuery;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Who can read the values in the files that `put-back` saves.
@Tag("restore")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class EncryptedPlansIT extends BackupScene {
  private static final Bytes KEY = Bytes.ofUtf8("/password");

  private RecordedCluster etcd;
  private String endpoints;
  private Path undo;

  @BeforeEach
  void changeASavedPassword() throws IOException {
    etcd = only("etcd");
    endpoints = "--endpoints=" + plan.endpoints();
    undo = folder.resolve("first.undo");
    etcd.client.put(KEY, Bytes.ofUtf8("sesame"));
    repo.encrypted(Keys.newPair()).save(etcd, "a");
    etcd.client.put(KEY, Bytes.ofUtf8("hunter2"));
  }

  @Test
  void aPlanAndEachUndoFileNeedTheKitThatTheirCommandNames() throws IOException {
    Path saved = folder.resolve("saved.plan");
    FireweedRun preview =
        putBack(
            Map.of("FIREWEED_IDENTITY", repo.kit.toString()),
            repo.root + "@latest",
            endpoints,
            "--output=" + saved);
    requireEncrypted(saved);

    FireweedRun.of("put-back", "--plan", saved, endpoints).requireExit(4, Code.KEYS_NEEDED);
    Path stranger = Files.writeString(folder.resolve("other.key"), Keys.newPair().identity());
    FireweedRun.of("put-back", "--plan", saved, endpoints, "-i", stranger)
        .requireExit(4, Code.KEYS_NEEDED);

    FireweedRun applied = follow(preview, undo);
    assertThat(value()).isEqualTo("sesame");
    requireEncrypted(undo);
    follow(applied, folder.resolve("second.undo"));
    assertThat(value()).isEqualTo("hunter2");
    requireEncrypted(folder.resolve("second.undo"));
    assertThat(BackedUp.shell("age -d -i %s %s | grep -ac hunter2".formatted(repo.kit, undo)))
        .isEqualTo("1\n");
  }

  @Test
  void theKitMayComeFromTheConfigurationOrFromAPipe() throws IOException {
    Path configuration =
        Files.writeString(
            folder.resolve("fireweed.yaml"),
            """
            repository: '%s'
            cluster: {name: prod, endpoints: ['%s']}
            encryption: {identity-file: '%s'}
            """
                .formatted(repo.root, plan.endpoints(), repo.kit));
    FireweedRun configured =
        putBack(Map.of(), "@latest", "-c", configuration, "--confirm", "--undo-file=" + undo);
    requireEncrypted(undo);
    follow(configured, folder.resolve("second.undo"));
    assertThat(value()).isEqualTo("hunter2");

    Path third = folder.resolve("third.undo");
    FireweedRun piped =
        FireweedRun.piping(
            Files.readString(repo.kit),
            words(
                repo.root + "@latest", endpoints, "-i", "-", "--confirm", "--undo-file=" + third));
    assertThat(piped.requireExit(0).out()).contains(" --identity KIT ");
    requireEncrypted(third);
  }

  @Test
  void withoutAKeyOnlyTheModeGuardsAFileAndAKitOpensItToo() throws IOException {
    Path snapshot = folder.resolve("snapshot.db");
    repo.run("extract", "latest", "--output", snapshot, "--bump=none").requireExit(0);
    Map<String, String> absentKit = Map.of("FIREWEED_IDENTITY", folder.resolve("gone").toString());

    FireweedRun run = putBack(absentKit, snapshot, endpoints, "--confirm", "--undo-file=" + undo);

    assertThat(run.out()).doesNotContain("--identity");
    assertThat(undo).content(ISO_8859_1).startsWith("fireweed put-back plan 2\n");
    assertThat(Files.getPosixFilePermissions(undo))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    follow(run, folder.resolve("second.undo"), "-i", repo.kit);
    assertThat(value()).isEqualTo("hunter2");
    requireEncrypted(folder.resolve("second.undo"));
  }

  private static FireweedRun putBack(Map<String, String> environment, Object... words) {
    return FireweedRun.with(environment, words(words)).requireExit(0);
  }

  private static Object[] words(Object... own) {
    return Stream.concat(Stream.of("put-back", "--key=/password", "--overwrite"), Stream.of(own))
        .toArray();
  }

  /// Types the printed command in a shell without variables.
  private static FireweedRun follow(FireweedRun earlier, Path undoFile, Object... more) {
    String line = earlier.out().replaceFirst("(?s).*: fireweed (put-back [^\n]*).*", "$1");
    return FireweedRun.of(
            Stream.of(List.of(line.split(" ")), List.of("--undo-file", undoFile), List.of(more))
                .flatMap(List::stream)
                .toArray())
        .requireExit(0);
  }

  private static void requireEncrypted(Path file) throws IOException {
    assertThat(file)
        .content(ISO_8859_1)
        .doesNotContain("sesame", "hunter2", "password")
        .startsWith("age-encryption.org/v1\n");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  private String value() {
    return etcd.client.find(RangeQuery.key(KEY)).orElseThrow().getValue().toStringUtf8();
  }
}
