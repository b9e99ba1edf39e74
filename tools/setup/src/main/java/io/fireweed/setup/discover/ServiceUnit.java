package io.fireweed.setup.discover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Waiting;
import io.fireweed.recovery.control.UnitSettings;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A service of systemd, as `systemctl` shows and starts it.
///
/// @param environment for `systemctl`
public record ServiceUnit(String name, Map<String, String> environment) {
  /// Longer than systemd itself waits for the agent to start.
  private static final Duration LIMIT = Duration.ofMinutes(6);

  private static final Pattern LOADED = Pattern.compile("(?m)^(?:FragmentPath|DropInPaths)=(/.*)");

  /// The drop-ins for all services, and the one that comes with Fireweed's package.
  private static final Pattern NOT_ETCDS =
      Pattern.compile(".*/(service\\.d/[^/]+|fireweed-guard\\.conf)");

  private record Answer(boolean isSuccess, String text) {}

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

  /// {@return its unit file, drop-ins and environment files, and the places of an administrator's}
  ///
  /// An installer may have put its unit where the distribution keeps its own.
  List<Path> files() throws IOException {
    String shown = systemctl("show -p EnvironmentFiles -p FragmentPath -p DropInPaths").text();
    List<Path> usual =
        Stream.of(name, name.replaceFirst("@.*", "@.service"))
            .flatMap(unit -> Stream.of(unit, unit + ".d"))
            .map(Path.of("/etc/systemd/system")::resolve)
            .toList();
    Stream<Path> loaded =
        LOADED
            .matcher(shown)
            .results()
            .flatMap(found -> Stream.of(found.group(1).split(" (?=/)")))
            .filter(file -> !NOT_ETCDS.matcher(file).matches())
            .map(Path::of)
            .filter(file -> usual.stream().noneMatch(file::startsWith));
    return Stream.of(
            UnitSettings.environmentFiles(shown).stream().map(Path::of), usual.stream(), loaded)
        .flatMap(files -> files)
        .toList();
  }

  private Answer systemctl(String words) throws IOException {
    return systemctl(words + " -- " + ShellWord.of(name), environment);
  }

  /// The answers are a few lines, which fit into the pipe.
  private static Answer systemctl(String words, Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", "exec systemctl " + words).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    try (InputStream output = process.getInputStream()) {
      process.getOutputStream().close();
      return Waiting.on(
                  process.onExit().completeOnTimeout(process, LIMIT.toSeconds(), TimeUnit.SECONDS))
              .isAlive()
          ? new Answer(false, "systemctl does not answer")
          : new Answer(process.exitValue() == 0, new String(output.readAllBytes(), UTF_8));
    } finally {
      process.destroy();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
