package io.fireweed.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.fireweed.history.LsVerb;
import io.fireweed.fixtures.OwnJvm;
import io.fireweed.it.Page;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The new command that the page for contributors shows compiles, and does what it says.
@Tag("manual")
@Tag("release")
class WorkedExampleTest {
  private static final String HEAD =
      """
      package io.fireweed.cli.fireweed.history;
      import io.fireweed.cli.fireweed.flags.*;
      import io.fireweed.cli.command.*; import io.fireweed.restore.point.*;
      import io.fireweed.format.disk.*; import io.fireweed.restore.history.*;
      import io.fireweed.archive.rows.Excerpt; import io.fireweed.archive.rows.KeyFilter;
      import io.fireweed.format.wire.Bytes;
      import io.fireweed.storage.mvcc.*; import java.io.*; import java.util.*;
      """;

  @Test
  void theNewVerbCountsKeys(@TempDir Path folder) throws Exception {
    Path source = folder.resolve("CountVerb.java");
    Files.writeString(source, HEAD + Page.of("docs/internals/extending.md").listing("java"));
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(javac.run(System.out, System.err, "-cp", OwnJvm.classPath(), source.toString()))
        .isZero();
    Method command =
        MethodHandles.privateLookupIn(LsVerb.class, MethodHandles.lookup())
            .defineClass(Files.readAllBytes(folder.resolve("CountVerb.class")))
            .getDeclaredMethod("command");
    command.setAccessible(true);

    Samples.memberAndBackup(folder);
    assertThat(
            Samples.printed(
                (Command) command.invoke(null), folder + "/backup.db@rev:4", "/registry/"))
        .isEqualTo("3\n");
  }
}
