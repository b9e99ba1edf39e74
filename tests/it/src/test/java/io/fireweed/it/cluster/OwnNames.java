package io.fireweed.it.cluster;

import io.fireweed.fixtures.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// Namespaces in which loopback is the only network, and names are what a test says.
public final class OwnNames {
  /// Where a name server that is started inside is asked.
  public static final int DNS_PORT = 53;

  private static final List<String> UNSHARE = List.of("env", "unshare", "-rmn", "sh", "-ec");
  private static final String ISOLATE =
      """
      ip link set lo up
      for file in hosts resolv.conf nsswitch.conf; do mount --bind "$0/$file" "/etc/$file"; done
      exec "$@"
      """;

  private final Path folder;

  private OwnNames(Path folder) {
    this.folder = folder;
  }

  /// {@return namespaces with that file of hosts} Where there can be none, the test is skipped.
  public static OwnNames assume(Path folder, String hosts) throws IOException {
    Files.writeString(folder.resolve("hosts"), hosts);
    Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    Files.writeString(folder.resolve("nsswitch.conf"), "hosts: files\n");
    OwnNames names = new OwnNames(folder);
    Assumptions.assumeTrue(names.run(List.of("true")).exitCode() == 0, "no user namespaces");
    return names;
  }

  public ProgramRun run(List<String> command) {
    return ProgramRun.of(
        Stream.of(UNSHARE, List.of(ISOLATE, folder.toString()), command)
            .flatMap(List::stream)
            .toList(),
        Map.of(),
        Member.PATIENCE.multipliedBy(4));
  }
}
