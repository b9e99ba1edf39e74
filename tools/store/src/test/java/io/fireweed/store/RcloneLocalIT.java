package io.fireweed.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.PlayedServer;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("stores")
@Tag("gate")
class RcloneLocalIT extends ObjectStoreContract {
  @Override
  String start() throws IOException {
    StoreServer.assumeProgram("rclone");
    environment =
        Map.of(
            "RCLONE_CONFIG",
            file(Bytes.ofUtf8("[here]\ntype = local\n")).toString(),
            // Meant for another use of rclone.
            "RCLONE_DRY_RUN",
            "true",
            "RCLONE_QUIET",
            "true",
            "RCLONE_EXCLUDE",
            "*");
    return "rclone:here:" + scratch.resolve("a place");
  }

  @Test
  void filesArePrivateAndAbandonedUploadsGo(@TempDir Path place) throws IOException {
    Path parts = Files.createDirectory(place.resolve(Names.PART + "s"));
    Files.createFile(parts.resolve("1000-a"));
    Files.createFile(parts.resolve("99999999999-b"));
    try (ObjectStore other = Stores.open("rclone:here:" + place, environment)) {
      assertThat(other.list("")).isEmpty();
      other.put("a/b", ONE);
    }
    assertThat(parts.toFile().list()).containsExactly("99999999999-b");
    assertThat(FileStoreTest.mode(place.resolve("a/b"))).isEqualTo("rw-------");
    assertThat(FileStoreTest.mode(place.resolve("a"))).isEqualTo("rwx------");
  }

  @Test
  void aMissingProgramOrRemoteAndABrokenFileAreTold() throws IOException {
    assertThatThrownBy(() -> Stores.open(store.location(), with("PATH", scratch.toString())))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("not on the PATH");
    assertThatThrownBy(() -> Stores.open("rclone:other:x", environment))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("remote is not in rclone.conf");
    Path broken = file(Bytes.ofUtf8("[here]\nhunter2\n"));
    assertThatThrownBy(
            () -> Stores.open(store.location(), with("RCLONE_CONFIG", broken.toString())))
        .hasMessageContaining("could not parse")
        .hasMessageNotContaining("hunter2")
        .isInstanceOfSatisfying(
            Fault.class,
            told -> assertThat(told.hint().orElseThrow().text()).startsWith("correct that file"));
  }

  /// {@return the variables with which that script stands for rclone}
  private Map<String, String> withProgram(Path folder, String script) throws IOException {
    Files.writeString(
            folder.resolve("rclone"),
            "#!/bin/sh\nPATH='" + System.getenv("PATH") + "'\n" + script + "\n")
        .toFile()
        .setExecutable(true);
    return with("PATH", folder + ":" + System.getenv("PATH"));
  }

  @Test
  void aReleaseThatIsTooOldIsRefusedAtOnce(@TempDir Path folder) throws IOException {
    try (PlayedServer old =
        new PlayedServer(
            _ -> PlayedServer.Reply.of(200, "application/json", "{\"version\":\"v1.53.3-DEV\"}"))) {
      Map<String, String> variables =
          withProgram(
              folder,
              "echo 'Serving remote control on " + old.url() + "/'; exec tail -f /dev/null");
      assertThatThrownBy(() -> Stores.open(store.location(), variables))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("v1.53.3-DEV is too old: Fireweed needs 1.57");
    }
  }

  @Test
  void aConfinedOneIsCalledSo(@TempDir Path folder, @TempDir Path hidden) throws IOException {
    assumeTrue(
        ProgramRun.of(List.of("sh", "-c", "unshare -m true"), Map.of(), Duration.ofMinutes(5))
                .exitCode()
            == 0,
        "needs a mount namespace");
    Map<String, String> variables =
        withProgram(
            folder,
            "exec unshare -m sh -c 'mount -t tmpfs none \"$0\" && exec rclone \"$@\"' '"
                + hidden
                + "' \"$@\"");
    try (ObjectStore snap = Stores.open(store.location(), variables)) {
      assertThatThrownBy(() -> snap.put("confined", Files.writeString(hidden.resolve("a"), "a")))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("it is confined");
    }
  }

  @Test
  void rcloneDiesWithItsUser() throws IOException {
    ColdProcess.isSilentAndLeavesNothing(this, "software.amazon", "com.azure");
    assertThat(Files.readAllLines(scratch.resolve("children"))).hasSize(2);
  }

  @Test
  void aConfigurationInUtf16IsNamed() throws IOException {
    Path file =
        Files.writeString(
            scratch.resolve("wide.conf"),
            "\uFEFF[l]\r\ntype = local\r\n",
            StandardCharsets.UTF_16LE);
    assertThatThrownBy(
            () -> {
              try (ObjectStore wide =
                  Stores.open("rclone:l:" + scratch, with("RCLONE_CONFIG", file.toString()))) {
                wide.list("");
              }
            })
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal ->
                assertThat(refusal.hint().orElse(Advice.NONE).text()).contains("save it as UTF-8"));
  }
}
