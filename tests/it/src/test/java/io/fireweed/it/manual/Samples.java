package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.CommandLine;
import io.fireweed.cli.command.Dialect;
import io.fireweed.cli.command.Terminal;
import io.fireweed.cli.fireweed.Fireweed;
import io.fireweed.fixtures.Authority;
import io.fireweed.fixtures.CrashedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The files that the pages take for granted.
final class Samples {
  private Samples() {}

  /// Makes `m1.etcd` and `backup.db`, each with `/registry/k1` to `k6` at the revisions 2 to 7.
  static void memberAndBackup(Path folder) throws IOException {
    Path member = folder.resolve("m1.etcd");
    Files.move(CrashedCluster.unpack("first-release", folder).resolve("m1"), member);
    printed(Fireweed.program(), "salvage", member.toString(), "-o", folder + "/backup.db");
  }

  /// Makes `AUTHORITY.crt`, and by it `HOLDER.crt` and `HOLDER.key` for 127.0.0.1.
  static void certificates(Path folder, String authority, String holder) throws IOException {
    Authority issuer = Authority.create(folder, authority);
    Authority.Identity identity = issuer.issue(holder);
    Files.move(issuer.certificateFile(), folder.resolve(authority + ".crt"));
    Files.move(identity.certificateFile(), folder.resolve(holder + ".crt"));
    Files.move(identity.keyFile(), folder.resolve(holder + ".key"));
  }

  /// {@return the standard output of a command that is run in this process; never empty}
  static String printed(Command program, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of());
    int code = new CommandLine(program, Dialect.FIREWEED, terminal).run(words);
    assertThat(out.size()).as("%s: exit %d, %s", List.of(words), code, err).isPositive();
    return out.toString(StandardCharsets.UTF_8);
  }
}
