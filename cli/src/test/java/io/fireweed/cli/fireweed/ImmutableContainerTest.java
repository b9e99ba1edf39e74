package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.PlayedServer.Asked;
import io.fireweed.fixtures.PlayedServer.Reply;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `init` says about an Azure container whose blobs are immutable.
@Tag("restore")
@Tag("release")
class ImmutableContainerTest {
  private final Map<String, byte[]> blobs = new ConcurrentSkipListMap<>();

  /// A policy on versions forbids deleting a blob. One on the container also forbids replacing it.
  private enum Scope {
    VERSION,
    CONTAINER
  }

  private Reply answer(Asked asked, Scope scope, String code) {
    if (asked.target().contains("comp=list")) {
      return list();
    }
    String name =
        asked
            .target()
            .replaceFirst("\\?.*", "")
            .replace("%2F", "/")
            .replace("/account/bucket/", "");
    byte[] blob = blobs.get(name);
    if (asked.method().equals("PUT") && (blob == null || scope == Scope.VERSION)) {
      blobs.put(name, asked.body());
      return new Reply(201, Map.of(), new byte[0]);
    }
    if (blob == null) {
      return error(404, "BlobNotFound");
    }
    return switch (asked.method()) {
      case "HEAD" -> new Reply(200, Map.of("Content-Length", "" + blob.length), blob);
      case "GET" -> range(blob, Integer.parseInt(asked.header("x-ms-range").split("[=-]", -1)[1]));
      default -> error(409, code);
    };
  }

  private Reply list() {
    String entry =
        "<Blob><Name>%s</Name><Properties><Content-Length>%d</Content-Length></Properties></Blob>";
    return Reply.xml(
        blobs.entrySet().stream()
            .map(blob -> entry.formatted(blob.getKey(), blob.getValue().length))
            .collect(
                Collectors.joining(
                    "",
                    "<EnumerationResults><Blobs>",
                    "</Blobs><NextMarker/></EnumerationResults>")));
  }

  private static Reply range(byte[] blob, int from) {
    String range = "bytes %d-%d/%d".formatted(from, blob.length - 1, blob.length);
    return new Reply(
        206,
        Map.of("ETag", "\"1\"", "Content-Range", range),
        Arrays.copyOfRange(blob, from, blob.length));
  }

  private static Reply error(int status, String code) {
    return Reply.error(status, code).with("x-ms-error-code", code);
  }

  @ParameterizedTest
  @CsvSource({
    "VERSION, BlobImmutableDueToPolicy, 0, backup.tick: off",
    "VERSION, BlobImmutableDueToLegalHold, 0, backup.tick: off",
    "CONTAINER, BlobImmutableDueToPolicy, 4, error"
  })
  void theCauseAndAProtectionThatWorksAreNamed(Scope scope, String code, int exit, String words)
      throws IOException {
    try (PlayedServer azure = new PlayedServer(asked -> answer(asked, scope, code))) {
      FireweedRun init =
          FireweedRun.with(
              PlayedServer.keys(), "init", azure.location("azblob"), "--encrypt=false");
      assertThat(init.requireExit(exit).err())
          .contains("immutability policy or legal hold", "blob versioning")
          .containsIgnoringCase(words)
          .doesNotContain("credentials");
    }
  }
}
