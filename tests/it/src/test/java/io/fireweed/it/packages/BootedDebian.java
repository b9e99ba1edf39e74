package io.fireweed.it.packages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.Eventually;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A Debian whose own kernel boots systemd, as processes of this machine: User-Mode Linux.
///
/// It has loopback only. A unit inside runs the scripts that appear in a shared folder.
final class BootedDebian implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(25);
  private static final String BOOT =
      "TMPDIR=/dev/shm exec unshare --net --pid --fork --kill-child --mount-proc linux.uml mem=2G"
          + " ubd0=disk root=/dev/ubda rw hostfs=\"$PWD/share\" uml_dir=. con=null con0=null,fd:1"
          + " init=/lib/systemd/systemd";

  /// The root is changed in a layer, of which the disk is made.
  private static final String MAKE_DISK =
      """
      mkdir upper scratch top share
      mount -t overlay overlay -o "lowerdir=$1,upperdir=upper,workdir=scratch" top
      mkdir top/srv/packages top/srv/share
      cp "$2"/*.deb top/srv/packages
      install -m 644 "$3/scripts.service" top/etc/systemd/system
      install "$3/scripts" top/usr/local/bin
      systemctl --root top enable scripts.service
      echo m1 >top/etc/hostname
      echo 127.0.0.1 localhost m1 >top/etc/hosts
      mkfs.ext4 -q -d top disk 4G
      """;

  private final Path folder;
  private Process kernel;
  private int scriptCount;

  BootedDebian(Path root, Path packages, Path folder) throws IOException {
    this.folder = folder;
    Path resources = Checkout.root().resolve("tests/it/src/test/resources/packages");
    List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--wd=" + folder));
    command.addAll(List.of("sh", "-ec", MAKE_DISK, "disk"));
    Stream.of(root, packages, resources).map(Path::toString).forEach(command::add);
    ProgramRun.of(command, Map.of(), PATIENCE).requireSuccess();
    kernel = boot(folder);
  }

  private static Process boot(Path folder) throws IOException {
    return new ProcessBuilder("sh", "-c", BOOT)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("console").toFile())
        .start();
  }

  /// {@return what a script printed} It runs in the folder of the packages, and must not fail.
  String run(String script) throws IOException {
    String name = "share/" + ++scriptCount;
    Files.move(Files.writeString(folder.resolve(name), script), folder.resolve(name + ".sh"));
    Path code = folder.resolve(name + ".code");
    Eventually.within(
        PATIENCE, () -> "the end of " + script, () -> Files.exists(code) || !kernel.isAlive());
    assertThat(code).as("%s", Files.readString(folder.resolve("console"), ISO_8859_1)).exists();
    String out = Files.readString(folder.resolve(name + ".out"));
    assertThat(Files.readString(code).strip())
        .as("%s%s", out, Files.readString(folder.resolve(name + ".err")))
        .isEqualTo("0");
    return out.strip();
  }

  /// Pulls the plug, and boots again.
  void cutPower() throws IOException {
    close();
    kernel = boot(folder);
  }

  @Override
  public void close() {
    List<ProcessHandle> all = kernel.descendants().toList();
    kernel.destroyForcibly();
    all.forEach(process -> process.onExit().join());
  }
}
