package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.files.FileSelection;
import io.fireweed.archive.files.FileSource;
import io.fireweed.archive.object.Keys;
import io.fireweed.format.fault.Code;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `fireweed extract` says which saved token fits a point of k3s or RKE2.
@Tag("restore")
@Tag("release")
class ServerTokenIT extends BackupScene {
  /// The keys for the passwords `first` and `second`, by `printf first | sha256sum`.
  private static final Bytes FIRST_KEY = Bytes.ofUtf8("/bootstrap/a7937b64b8ca");

  private static final Bytes SECOND_KEY = Bytes.ofUtf8("/bootstrap/16367aacb67a");

  private Path token;
  private RecordedCluster etcd;

  @BeforeEach
  void runAServer() throws IOException {
    Path server = Files.createDirectories(folder.toRealPath().resolve("server"));
    token =
        Files.writeString(server.resolve("token"), "K10" + "ab".repeat(32) + "::server:first\n");
    Files.writeString(server.resolve("agent-token"), "for agents");
    repo.encrypted(Keys.newPair());
    repo.files = new FileSelection(List.of(server), List.of(), List.of(), FileSource.UNKNOWN);
    etcd = only("etcd");
  }

  private FireweedRun extract(String point, String... more) throws IOException {
    Path output = folder.resolve("out.db");
    Files.deleteIfExists(output);
    return repo.run(
            "extract",
            point,
            Stream.concat(Stream.of("--output=" + output), Stream.of(more)).toArray())
        .requireExit(0);
  }

  @Test
  void eachPointIsToldItsOwnTokenAcrossARotation() throws IOException {
    long first = etcd.client.put(FIRST_KEY, Bytes.ofUtf8("certificates"));
    repo.save(etcd, "a");
    String before = repo.now.toString();
    etcd.client.delete(FIRST_KEY);
    long second = etcd.client.put(SECOND_KEY, Bytes.ofUtf8("certificates"));
    repo.save(etcd, "a");
    FireweedRun unsaved = extract("latest", "-w", "json");
    assertThat(unsaved.err()).contains("warning: no saved token fits");
    assertThat(unsaved.out()).contains("\"token\":{\"fits\":false}");

    Files.writeString(token, "\uFEFFsecond\r\n");
    etcd.client.put(Bytes.ofUtf8("later"), Bytes.EMPTY);
    repo.save(etcd, "a");

    assertThat(extract("latest", "--bump=auto").err())
        .contains("needs the token that machine a saved as " + token + " at " + repo.now)
        .doesNotContain("does not fit", "no saved token");
    FireweedRun earlier = extract("rev:" + first, "-w", "json");
    assertThat(earlier.err())
        .contains(
            "its newer token does not fit",
            "fireweed files restore " + repo.root + "@rev:" + first);
    assertThat(earlier.out()).contains("\"fits\":true", "\"time\":\"" + before);
    Path root = folder.resolve("root");
    repo.run("files restore", "rev:" + first, token, "--machine=a", "--root=" + root)
        .requireExit(0);
    assertThat(Path.of(root + token.toString())).content().endsWith(":first\n");

    // The rotation reached the data before the file was saved.
    assertThat(extract("rev:" + second).err()).contains(repo.root + "@" + repo.now);
    repo.run(
            "files restore",
            repo.now.toString(),
            token,
            "--machine=a",
            "--root=" + root,
            "--overwrite")
        .requireExit(0);
    assertThat(Path.of(root + token.toString())).content().contains("second");
  }

  @Test
  void nothingIsSaidWithoutTheKeyOrWithoutSavedTokens() throws IOException {
    long other = etcd.client.put(Bytes.ofUtf8("/bootstrap/of-another-program"), Bytes.EMPTY);
    etcd.client.put(SECOND_KEY, Bytes.ofUtf8("certificates"));
    repo.save(etcd, "a");
    assertThat(extract("rev:" + other).err()).doesNotContain("k3s");

    Path files = repo.files("files-").getFirst();
    Files.writeString(files, "damaged");
    assertThat(extract("latest").err())
        .contains(Code.CHECK_SKIPPED.tag())
        .doesNotContain("no saved token fits");

    Files.delete(files);
    assertThat(extract("latest").err()).doesNotContain("k3s");
  }
}
