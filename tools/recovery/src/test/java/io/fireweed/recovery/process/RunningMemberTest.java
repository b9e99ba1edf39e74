package io.fireweed.recovery.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.datadir.MemberDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("recovery")
class RunningMemberTest {
  private static final int CLIENT_COUNT = 3;

  /// A member opens a new WAL file now and then, and a new db after a defragmentation. Those get
  /// descriptors behind those of its clients.
  @ParameterizedTest
  @CsvSource({"etcd, /usr/bin/etcd", "java, io.fireweed.cli.etcd.Etcd"})
  void aMemberIsFoundHoweverManyClientsItHas(String name, String word, @TempDir Path proc)
      throws IOException {
    Path descriptors = Files.createDirectories(proc.resolve("4194305/fd"));
    Files.writeString(descriptors.resolveSibling("comm"), name + "\n");
    Files.writeString(descriptors.resolveSibling("cmdline"), name + "\0" + word + "\0");
    for (int client = 0; client < CLIENT_COUNT; client++) {
      Files.createSymbolicLink(
          descriptors.resolve("" + client), Path.of("socket:[" + client + "]"));
    }
    Files.createSymbolicLink(descriptors.resolve("8"), Path.of("/data/member/snap/db"));
    Files.createSymbolicLink(descriptors.resolve("9"), Path.of("/log/0-0.wal"));

    assertThat(RunningMember.all(proc, 1))
        .extracting(RunningMember::place)
        .containsExactly(MemberDir.of(Path.of("/data"), Path.of("/log")));
  }
}
