package io.fireweed.recovery.guard;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Checks that systemd runs the [Guard] before it starts a member, and obeys the answer.
///
/// @param root the root directory of the machine's files
public record GuardUnit(Path root) {
  private static final String NAME = "fireweed-guard.service";
  private static final String GUARDED = "etcd.service";

  /// The unit file reads the bans from this fixed path when the program answers too slowly.
  private static final Path WORK_DIR = Path.of("/var/lib/fireweed");

  private static final List<String> FOLDERS =
      List.of(
          "etc/systemd/system",
          "run/systemd/system",
          "lib/systemd/system",
          "usr/lib/systemd/system");

  /// @param memberUnit the unit in which the member runs, if that is known
  public Optional<Finding> findFlaw(Optional<String> memberUnit, Path workDir) throws IOException {
    if (memberUnit.filter(unit -> !unit.equals(GUARDED)).isPresent()) {
      return unguarded(
          "the member runs in " + memberUnit.get(),
          Advice.of("let that unit skip its start if this exits with 4: ")
              .run("fireweed node guard"));
    }
    if (isMasked()) {
      return unguarded("it is masked", Advice.of("systemctl unmask fireweed-guard"));
    }
    if (!has(GUARDED + ".wants/" + NAME)) {
      return unguarded(
          "it is not enabled",
          Advice.of(
                  "systemctl enable fireweed-guard; an etcd that is not etcd.service must be started after: ")
              .run("fireweed node guard"));
    }
    if (!has(GUARDED + ".d/fireweed-guard.conf")) {
      return unguarded(
          "fireweed-guard.conf is missing",
          Advice.of(
              "copy that file from share/systemd of the package into /etc/systemd/system/etcd.service.d, then: systemctl daemon-reload"));
    }
    return workDir.toAbsolutePath().normalize().equals(WORK_DIR)
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Code.GUARD_NOT_ACTIVE,
                "backup.work-dir is %s, but the guard's unit reads %s: on a machine so busy that the guard takes over 30 s, an empty member can start after a recovery"
                    .formatted(workDir, WORK_DIR),
                "leave backup.work-dir out, and mount or link its disk there"));
  }

  private static Optional<Finding> unguarded(String reason, Advice hint) {
    return Optional.of(
        new Finding(
            Code.GUARD_NOT_ACTIVE,
            "%s does not protect this member, because %s: after a recovery, nothing keeps an old or empty member from starting"
                .formatted(NAME, reason),
            hint));
  }

  private boolean has(String file) {
    return FOLDERS.stream().anyMatch(folder -> Files.exists(root.resolve(folder, file)));
  }

  /// A masked unit still has the link that enables it, so the mask is checked separately.
  private boolean isMasked() throws IOException {
    for (String folder : FOLDERS) {
      Path unit = root.resolve(folder, NAME);
      if (Files.isSymbolicLink(unit) && Files.readSymbolicLink(unit).equals(Path.of("/dev/null"))) {
        return true;
      }
    }
    return false;
  }
}
