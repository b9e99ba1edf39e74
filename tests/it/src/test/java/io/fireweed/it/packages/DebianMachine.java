package io.fireweed.it.packages;

import io.fireweed.fixtures.ProgramRun;
import io.fireweed.it.Checkout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A fresh layer over a Debian root, with processes, mounts and a network of its own.
final class DebianMachine implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  /// Ends with its standard input, and takes every process of the machine along.
  private static final String BOOT =
      """
      mkdir upper scratch top
      mount -t overlay overlay -o "lowerdir=$1,upperdir=upper,workdir=scratch" top
      mkdir -p top/srv/packages top/run/systemd/system
      mount --bind -o ro "$2" top/srv/packages
      mount -t proc proc top/proc
      mv top/usr/bin/systemctl top/usr/bin/systemctl.real
      install "$3" top/usr/bin/systemctl
      echo 127.0.0.1 localhost >top/etc/hosts
      : >top/etc/resolv.conf
      ip link set lo up
      ip address add 10.0.0.2/32 dev lo
      exec chroot top sh -c 'echo up; cat; exit'
      """;

  private final Process holder;
  private final long init;

  DebianMachine(Path root, Path packages, Path folder) throws IOException {
    ProcessBuilder boot =
        new ProcessBuilder("unshare --mount --net --pid --kill-child sh -ec".split(" ", -1));
    Path systemctl = Checkout.root().resolve("tests/it/src/test/resources/packages/systemctl");
    boot.command()
        .addAll(List.of(BOOT, "boot", root.toString(), packages.toString(), systemctl.toString()));
    holder = boot.directory(folder.toFile()).redirectErrorStream(true).start();
    String said = holder.inputReader().readLine();
    if (!"up".equals(said)) {
      holder.destroyForcibly();
      throw new IOException("the machine in " + folder + " did not start: " + said);
    }
    init = holder.children().findFirst().orElseThrow().pid();
  }

  /// {@return what a script printed} It runs in the folder of the packages, and must not fail.
  String run(String script) {
    String enter =
        "exec nsenter --target $0 --mount --net --pid --root --wd env -i PATH=/usr/sbin:/usr/bin"
            + " DEBIAN_FRONTEND=noninteractive ETCDCTL_COMMAND_TIMEOUT=2m ETCDCTL_DIAL_TIMEOUT=2m"
            + " bash -exc \"cd /srv/packages; $1\"";
    return ProgramRun.of(
            List.of("sh", "-c", enter, Long.toString(init), script), Map.of(), PATIENCE)
        .requireSuccess()
        .out()
        .strip();
  }

  /// {@return where a file of the machine is seen from outside}
  Path file(String inside) {
    return Path.of("/proc", Long.toString(init), "root", inside);
  }

  @Override
  public void close() throws IOException {
    holder.getOutputStream().close();
    holder.onExit().join();
  }
}
