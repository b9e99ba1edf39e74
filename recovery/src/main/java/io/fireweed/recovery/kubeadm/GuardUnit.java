package io.fireweed.recovery.kubeadm;

import io.fireweed.format.disk.AtomicFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Waiting;
import io.fireweed.kubernetes.kubeadm.KubeadmFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The systemd unit that runs `fireweed node guard --hold` before each start of the kubelet. It
/// belongs to no package of Kubernetes, so an upgrade leaves it alone.
public record GuardUnit(KubeadmFolder folder) {
  public static final String NAME = "fireweed-kubelet-guard.service";

  private Path unit() {
    return folder.resolve(Path.of("/etc/systemd/system", NAME));
  }

  private Path link() {
    return unit().resolveSibling("kubelet.service.wants").resolve(NAME);
  }

  public List<Path> files() {
    return List.of(unit(), link());
  }

  public boolean isEnabled() {
    return Files.isRegularFile(link());
  }

  /// Writes and enables it.
  ///
  /// @param programs the folder of `fireweed`
  public void install(Path programs, Path configuration) throws IOException {
    Files.createDirectories(link().resolveSibling(""));
    try (AtomicFile file = AtomicFile.replacing(LocalDisk.allowingShares(), unit())) {
      file.file()
          .write(
              Bytes.ofUtf8(text(escaped(programs), escaped(configuration).replace("$", "$$")))
                  .buffer(),
              0);
      Files.setAttribute(file.file().path(), "unix:mode", 0644);
      file.publish();
    }
    if (!isEnabled()) {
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

  /// Tells systemd of it, if that runs. Else, or if it fails, the next boot does.
  public void reload() throws IOException {
    if (isEnabled() && Files.isDirectory(folder.resolve(Path.of("/run/systemd/system")))) {
      Process systemctl =
          new ProcessBuilder("/bin/sh", "-c", "systemctl daemon-reload")
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      Waiting.on(systemctl.onExit().completeOnTimeout(systemctl, 1, TimeUnit.MINUTES)).destroy();
    }
  }

  private static String text(String programs, String configuration) {
    return """
      # Written by: fireweed init --kubeadm --guard
      # The kubelet only wants this unit, so it starts whatever happens here.
      [Unit]
      Description=Keep etcd's static pod from starting on a blank or replaced disk (Fireweed)
      Documentation=man:fireweed(1)
      After=network-online.target local-fs.target
      Wants=network-online.target
      Before=kubelet.service
      StartLimitIntervalSec=0

      [Service]
      Type=oneshot
      User=root
      Environment="PATH=%s:/usr/local/bin:/usr/bin:/bin:/opt/fireweed/bin:/snap/bin"
      EnvironmentFile=-/etc/default/fireweed
      ExecStart=/usr/bin/env fireweed node guard --hold -c "%s"
      SyslogIdentifier=fireweed-guard
      UMask=0077
      TimeoutStartSec=60s
      TimeoutStopSec=2s

      [Install]
      WantedBy=kubelet.service
      """
        .formatted(programs, configuration);
  }
}
