package io.fireweed.it.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.it.fault.SmallDisk;
import io.fireweed.it.node.site.Call;
import io.fireweed.it.node.site.SuccessorScenarios;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Messages name the real cause when a machine or a flag is not as a recovery needs it.
@Tag("recovery")
@Tag("release")
class MachineAdviceIT extends SuccessorScenarios {

  @Test
  void aFullWorkDiskIsNamed() throws IOException {
    site.size = 1;
    Path work = m1.home.resolve("work");
    try (SmallDisk _ = SmallDisk.assume(work, "80m")) {
      site.begin();
      assertThatThrownBy(() -> Files.write(work.resolve("ballast"), new byte[81 << 20]))
          .isInstanceOf(IOException.class);
      m1.fireweed("doctor").ends(3, "cannot use the work directory", "backup.work-dir");
      site.age();
      m1.kill();
      site.awaitStaleBackup();
      m1.node("recover").ends(6, "cannot use the work directory", "backup.work-dir");
      Files.delete(work.resolve("ballast"));
      m1.node("recover").ends(0);
    }
  }

  @Test
  void aBackupThatMayNotReadTheDataDirectoryCountsForItsMember() throws IOException {
    site.size = 1;
    m1.start();
    site.write("base");
    assumeTrue(Files.getAttribute(m1.data, "unix:uid").equals(0), "only root can give files away");
    Files.setAttribute(m1.data, "unix:mode", 0700);
    Files.setAttribute(m1.data, "unix:uid", 12345);
    Call backup =
        m1.process(List.of("env", "setpriv", "--bounding-set=-all", "--inh-caps=-all"), "backup");
    assumeTrue(
        backup.exitCode() == 0 || !backup.text().contains("setpriv:"),
        "setpriv does not work here");
    backup.ends(0);
    assertThat(m1.fireweed("doctor").ends(0, "did not check it").text())
        .doesNotContain("no recent backup from");
  }

  @Test
  void aFileWithoutTheSecretKeyAndAFutureTimeAreNamed() throws IOException {
    site.size = 1;
    encrypt();
    site.begin();
    m1.fireweed("ls @latest -i " + m1.configure()).ends(4, "holds only the keys for writing");
    m1.fireweed("recover --at 2999-01-01" + identity).ends(4, "is in the future");
  }
}
