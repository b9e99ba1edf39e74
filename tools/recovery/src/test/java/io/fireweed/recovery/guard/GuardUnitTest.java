package io.fireweed.recovery.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A machine on which the package has installed and enabled the guard, and what undoes that.
@Tag("recovery")
class GuardUnitTest {
  private static final String UNIT = "lib/systemd/system/fireweed-guard.service";
  private static final String LINK = "etc/systemd/system/etcd.service.wants/fireweed-guard.service";
  private static final String DROP_IN = "lib/systemd/system/etcd.service.d/fireweed-guard.conf";

  @TempDir Path root;
  private Optional<String> memberUnit = Optional.of("etcd.service");
  private Path workDir = Path.of("/var/lib/fireweed");

  @BeforeEach
  void install() throws IOException {
    Files.createDirectories(root.resolve(DROP_IN).resolveSibling(""));
    Files.createDirectories(root.resolve(LINK).resolveSibling(""));
    Files.createFile(root.resolve(DROP_IN));
    Files.createSymbolicLink(root.resolve(LINK), Files.createFile(root.resolve(UNIT)));
  }

  private String flaw() throws IOException {
    return new GuardUnit(root).findFlaw(memberUnit, workDir).map(Finding::message).orElse("");
  }

  @Test
  void asInstalledItGuards() throws IOException {
    assertThat(flaw()).isEmpty();
    memberUnit = Optional.empty();
    assertThat(flaw()).isEmpty();
  }

  @Test
  void aDisabledGuardDoesNotRun() throws IOException {
    Files.delete(root.resolve(LINK));
    assertThat(flaw()).contains("not enabled");
  }

  @Test
  void aMaskedGuardDoesNotRunThoughItIsEnabled() throws IOException {
    Files.createSymbolicLink(
        root.resolve("etc/systemd/system/fireweed-guard.service"), Path.of("/dev/null"));
    assertThat(flaw()).contains("masked");
  }

  @Test
  void withoutTheDropInItsRefusalStopsNothing() throws IOException {
    Files.delete(root.resolve(DROP_IN));
    assertThat(flaw()).contains("fireweed-guard.conf");
  }

  @Test
  void aMemberInAnotherUnitIsNotGuarded() throws IOException {
    memberUnit = Optional.of("etcd-main.service");
    assertThat(flaw()).contains("runs in etcd-main.service");
  }

  @Test
  void anotherWorkDirectoryIsHiddenFromTheUnit() throws IOException {
    workDir = Path.of("/srv/work");
    assertThat(flaw()).contains("backup.work-dir", "/srv/work");
  }
}
