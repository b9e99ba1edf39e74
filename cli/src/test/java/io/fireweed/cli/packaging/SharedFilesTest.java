package io.fireweed.cli.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.server.config.FlagHelp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("packages")
class SharedFilesTest {
  @TempDir static Path share;

  @BeforeAll
  static void write() throws IOException {
    SharedFiles.main(new String[] {share.toString(), "1.2.3"});
  }

  @Test
  void pageHoldsNestedCommandsAndTheirFlags() {
    assertThat(share.resolve("man/man1/etcdctl.1"))
        .content()
        .startsWith(".TH ETCDCTL 1 \"\" \"Fireweed 1.2.3\"")
        .contains(".SS\netcdctl snapshot restore ", ".B\n\\-\\-data\\-dir ");
  }

  @Test
  void pageOfTheMemberHoldsEveryFlagOfItsHelp() throws IOException {
    String page = Files.readString(share.resolve("man/man1/etcd.1")).replace("\\-", "-");
    assertThat(FlagHelp.flags().lines().filter(line -> line.startsWith("  --")))
        .hasSizeGreaterThan(50)
        .allMatch(line -> page.contains(".B\n" + line.substring(2, line.indexOf(" '"))));
  }

  @Test
  void bashCompletesAFlagOfTheMember() {
    String typed =
        ". \"$0\"; COMP_WORDS=(etcd --data-d) COMP_CWORD=1; _etcd_complete; echo $COMPREPLY";
    List<String> bash = List.of("bash", "-c", typed, share + "/bash-completion/completions/etcd");
    assertThat(ProgramRun.of(bash, Map.of(), Duration.ofMinutes(2)).out())
        .isEqualTo("--data-dir\n");
  }
}
