package io.fireweed.setup.discover;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.recovery.control.SystemQuery;
import io.fireweed.recovery.control.SystemQuery.Answer;
import io.fireweed.recovery.control.UnitFiles;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A service of systemd, as `systemctl` shows and starts it.
///
/// @param environment for `systemctl`
public record ServiceUnit(String name, Map<String, String> environment) {
  /// Longer than systemd itself waits for the agent to start.
  private static final Duration LIMIT = Duration.ofMinutes(6);

  public ServiceUnit {
    environment = Map.copyOf(environment);
  }

  /// {@return the service whose main process has that folder in `/proc`}
  static Optional<ServiceUnit> findOf(Path process, Map<String, String> environment)
      throws IOException {
    String groups;
    try {
      groups = Files.readString(process.resolve("cgroup"));
    } catch (IOException ended) {
      return Optional.empty();
    }
    Optional<ServiceUnit> unit =
        RunningMember.findUnit(groups).map(name -> new ServiceUnit(name, environment));
    long pid = Long.parseLong(String.valueOf(process.getFileName()));
    return unit.isPresent() && unit.get().hasMainProcess(pid) ? unit : Optional.empty();
  }

  public static boolean isSystemdRunning() {
    return Files.isDirectory(Path.of("/run/systemd/system"));
  }

  public boolean isEnabledAndActive() throws IOException {
    return systemctl("is-enabled").isSuccess() && systemctl("is-active").isSuccess();
  }

  /// Tells systemd of new and changed units, if it runs. If that fails, the next boot does.
  public static void reloadAll(Map<String, String> environment) throws IOException {
    if (isSystemdRunning()) {
      Answer _ = systemctl("daemon-reload", environment);
    }
  }

  public void enableAndStart() throws IOException {
    requireStarted(systemctl("enable --now"));
  }

  public void restartIfRunning() throws IOException {
    requireStarted(systemctl("try-restart"));
  }

  private void requireStarted(Answer answer) {
    if (!answer.isSuccess()) {
      throw new UnavailableException(
          Code.COMMAND_FAILED,
          "the configuration and the backup are in place, but %s did not start: %s"
              .formatted(name, String.join(" ", answer.text().lines().toList())),
          "remove the cause, and run this command again; see: systemctl status " + name);
    }
  }

  /// {@return whether the service exists to run an etcd that is in its control group} A service
  /// such as cron or a supervisor may only have launched it, and a recovery must not stop that.
  boolean isDedicatedTo(long pid) throws IOException {
    return name.contains("etcd") || hasMainProcess(pid);
  }

  private boolean hasMainProcess(long pid) throws IOException {
    return systemctl("show -p MainPID").text().lines().anyMatch(("MainPID=" + pid)::equals);
  }

  Overrides.Commands commands() {
    String word = ShellWord.of(name.replaceFirst("^([^.]+)\\.service$", "$1"));
    return new Overrides.Commands("systemctl start " + word, "systemctl stop " + word);
  }

  List<Path> files() throws IOException {
    return new UnitFiles(environment).of(name);
  }

  private Answer systemctl(String words) throws IOException {
    return systemctl(words + " -- " + ShellWord.of(name), environment);
  }

  private static Answer systemctl(String words, Map<String, String> environment)
      throws IOException {
    return new SystemQuery(environment, LIMIT).ask("systemctl", words);
  }

  @Override
  public String toString() {
    return name;
  }
}
