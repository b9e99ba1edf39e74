package io.fireweed.recovery.kubeadm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Installs and starts Fireweed's systemd units on a machine of the control plane.
///
/// The guard's unit runs `fireweed node guard --hold` before each start of the kubelet. No
/// Kubernetes package owns that unit, so an upgrade of Kubernetes does not change it.
public record Units(KubeadmFolder folder) {
  public static final String GUARD = "fireweed-kubelet-guard.service";

  private static final String START_AGENT =
      "unless a DaemonSet backs this machine up, start the agent: systemctl enable --now fireweed-agent";

  /// The links that enable the agent or the backup timer. If both exist, the agent is started.
  private static final List<String> BACKUP_LINKS =
      List.of(
          "multi-user.target.wants/fireweed-agent.service",
          "timers.target.wants/fireweed-backup.timer");

  private Path unit() {
    return folder.resolve(Path.of("/etc/systemd/system", GUARD));
  }

  private Path link() {
    return unit().resolveSibling("kubelet.service.wants").resolve(GUARD);
  }

  /// {@return the files that a new machine needs to run the guard and the backups as this machine
  /// does} Some of the files may not exist.
  List<Path> files() {
    Stream<String> units =
        Stream.of(
                GUARD, "fireweed-agent.service", "fireweed-backup.service", "fireweed-backup.timer")
            .flatMap(name -> Stream.of(name, name + ".d"));
    return Stream.concat(
            Stream.concat(units, BACKUP_LINKS.stream()).map(unit()::resolveSibling),
            Stream.of(link(), folder.resolve(Path.of("/etc/default/fireweed"))))
        .toList();
  }

  public boolean isGuardEnabled() {
    return Files.isRegularFile(link());
  }

  /// Writes and enables the guard's unit.
  ///
  /// @param programs the folder that contains the program `fireweed`
  /// @param needed the paths that the guard reads; the unit starts after their disks are mounted
  public void installGuard(
      Path programs, Path configuration, List<Path> needed, EtcdRestart restart)
      throws IOException {
    Files.createDirectories(link().resolveSibling(""));
    try (AtomicFile file = AtomicFile.replacing(LocalDisk.allowingShares(), unit())) {
      file.file()
          .write(
              Bytes.ofUtf8(
                      text(
                          mounts(needed),
                          escaped(programs),
                          escaped(configuration).replace("$", "$$"),
                          restart))
                  .buffer(),
              0);
      Files.setAttribute(file.file().path(), "unix:mode", 0644);
      file.publish();
    }
    if (!isGuardEnabled()) {
      Files.deleteIfExists(link());
      Files.createSymbolicLink(link(), unit());
    }
    reload();
  }

  private static String escaped(Path path) {
    return path.toAbsolutePath()
        .normalize()
        .toString()
        .replace("\\", "\\\\")
        .replace("\"", "\\\"")
        .replace("\n", "\\n")
        .replace("%", "%%");
  }

  /// {@return the names that systemd's mount units would have for the given paths and all their
  /// parents}
  private static String mounts(List<Path> paths) {
    SortedSet<String> units = new TreeSet<>();
    for (Path path : paths) {
      for (int depth = 1; depth <= path.getNameCount(); depth++) {
        StringBuilder name = new StringBuilder();
        for (byte one : path.subpath(0, depth).toString().getBytes(UTF_8)) {
          boolean isPlain =
              Character.toString(one & 0xff).matches(name.isEmpty() ? "[\\w:]" : "[\\w:.]");
          name.append(
              one == '/'
                  ? "-"
                  : isPlain ? Character.toString(one) : "\\x" + HexFormat.of().toHexDigits(one));
        }
        units.add(name + ".mount");
      }
    }
    return String.join(" ", units);
  }

  /// Makes systemd read new units. A failure is ignored, because systemd reads them at the next
  /// boot anyway.
  public void reload() throws IOException {
    ifSystemdRuns("systemctl daemon-reload");
  }

  /// The kubelet may not be running: a package may install it disabled, and `kubeadm reset` stops
  /// it.
  void startKubelet() throws IOException {
    ifSystemdRuns("systemctl is-active -q kubelet || systemctl enable --now --no-block kubelet");
  }

  private void ifSystemdRuns(String command) throws IOException {
    if (Files.isDirectory(folder.resolve(Path.of("/run/systemd/system")))) {
      Process systemctl =
          new ProcessBuilder("/bin/sh", "-c", command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      Waiting.on(systemctl.onExit().completeOnTimeout(systemctl, 1, TimeUnit.MINUTES)).destroy();
    }
  }

  /// Starts the agent or the timer if it is enabled. On a new machine, the enabling link was
  /// restored with the other files, so the backups would otherwise begin only at the next boot.
  public void resumeBackups(Consumer<String> say) throws IOException {
    Optional<String> enabled = findEnabledBackup();
    if (enabled.isPresent()) {
      say.accept("starting " + enabled.get() + ", unless it runs");
      ifSystemdRuns("systemctl start --no-block " + enabled.get());
    }
  }

  /// {@return what to do if neither the agent nor the timer is enabled}
  public Optional<String> findAgentAdvice() {
    return findEnabledBackup().isPresent() ? Optional.empty() : Optional.of(START_AGENT);
  }

  private Optional<String> findEnabledBackup() {
    return BACKUP_LINKS.stream()
        .map(unit()::resolveSibling)
        .filter(Files::exists)
        .map(link -> String.valueOf(link.getFileName()))
        .findFirst();
  }

  private static String text(
      String mounts, String programs, String configuration, EtcdRestart restart) {
    boolean mayRestart = restart == EtcdRestart.ALLOWED;
    return """
    # Written by: fireweed init --kubeadm%s
    # The kubelet only wants this unit, so it starts whatever happens here.
    [Unit]
    Description=Keep etcd's static pod from starting on a blank or replaced disk (Fireweed)
    Documentation=man:fireweed(1)
    After=network-online.target local-fs.target remote-fs.target
    # The disks that the data and the repository may be on. It runs also if one fails to mount.
    After=%s
    Wants=network-online.target
    Before=kubelet.service
    StartLimitIntervalSec=0

    [Service]
    Type=oneshot
    User=root
    Environment="PATH=%s:/usr/local/bin:/usr/bin:/bin:/opt/fireweed/bin:/snap/bin"
    EnvironmentFile=-/etc/default/fireweed
    ExecStart=/usr/bin/env fireweed node guard --hold%s -c "%s"
    SyslogIdentifier=fireweed-guard
    UMask=0077
    TimeoutStartSec=60s
    TimeoutStopSec=2s

    [Install]
    WantedBy=kubelet.service
    """
        .formatted(
            mayRestart ? " --guard" : "",
            mounts,
            programs,
            mayRestart ? "" : " --no-restart",
            configuration);
  }
}
