package io.fireweed.cli.fireweed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Fixtures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `fireweed serve` refuses before it starts a member.
@Tag("restore")
class ServeVerbTest {
  @TempDir Path folder;

  private FireweedRun serve(String suffix, String... flags) {
    Path snapshot = Fixtures.copyFile("v34-snapshot.db", folder.resolve("backup.db"));
    return FireweedRun.of(
        Stream.concat(Stream.of("serve", snapshot + suffix), Stream.of(flags)).toArray());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "127.0.0.1",
        ":23790",
        "127.0.0.1:0",
        "127.0.0.1:65536",
        "https://127.0.0.1:23790",
        "name.invalid:23790",
        "unix://",
        "unix:a,b"
      })
  void aPlaceThatIsNoneIsWrongUsage(String place) {
    assertThat(serve("", "--listen=" + place).requireExit(2).err()).contains("--listen expected");
  }

  @Test
  void aPathThatNoClientCouldDialIsWrongUsage() {
    assertThat(serve("", "--listen=unix:/" + "x".repeat(103)).requireExit(2).err())
        .contains("at most 103 bytes");
  }

  @Test
  void aFileInThePlaceOfTheSocketStays() throws IOException {
    Path mine = Files.writeString(folder.resolve("mine"), "mine");
    serve("", "--listen=unix:" + mine).requireExit(4);
    assertThat(mine).hasContent("mine");
  }

  @Test
  void aLinkOfSomebodyElseStaysEvenIfItLeadsNowhere() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("gone"));
    serve("", "--listen=unix:" + link).requireExit(4);
    assertThat(link).isSymbolicLink();
  }

  @Test
  void aPortThatIsTakenIsRefused() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      assertThat(serve("", "--listen=localhost:" + taken.getLocalPort()).requireExit(4).err())
          .contains("cannot listen on");
    }
  }

  @ParameterizedTest
  @CsvSource({"@rev:5, 4", "@rev:15, 4", ".absent, 5"})
  void aPointThatIsNotThereEndsAsInOtherVerbs(String suffix, int code) {
    serve(suffix).requireExit(code);
  }
}
