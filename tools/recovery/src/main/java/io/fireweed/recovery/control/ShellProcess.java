package io.fireweed.recovery.control;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.FileOwner;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.format.text.ShellWord;
import io.fireweed.host.Reminder;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.machine.LocalQuota;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.recovery.process.EtcdUser;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Stops and starts this machine's member, by the commands of the configuration.
final class ShellProcess implements MemberProcess {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(2);

  /// The member's locks are tested rarely, because a test at the moment when etcd takes them makes
  /// its start fail.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  private final Machine machine;
  private final ShellCommand start;
  private final ShellCommand stop;
  private final Directories directories;
  private final Waiter waiter;
  private Optional<Process> starting = Optional.empty();
  private Set<Long> earlierPids = Set.of();
  private Duration lastCheck;
  private int missCount;
  private int elsewhereCount;

  ShellProcess(Machine machine, Disk disk, Directories directories, Waiter waiter) {
    this.start = new ShellCommand(machine, disk, ".start.log");
    this.stop = new ShellCommand(machine, disk, ".stop.log");
    this.machine = machine;
    this.directories = directories;
    this.waiter = waiter;
    this.lastCheck = waiter.elapsed();
  }

  /// A failure of `member.stop` is only a warning if the member is down afterwards, because the
  /// command may fail for a member that was already stopped.
  @Override
  public void stop() throws IOException {
    Process command = stop.launch(machine.member().stop().orElseThrow());
    Retry retry = Retry.every(Duration.ofMillis(20)).within(STOP_LIMIT);
    try (Reminder _ = new Reminder(waiter::say, "for member.stop to stop etcd")) {
      while (command.isAlive() || directories.isInUse()) {
        if (retry.isOver()
            || (!command.isAlive()
                && (command.exitValue() != 0 || waiter.isTimedOut())
                && directories.isInUse())) {
          command.destroy();
          throw new RefusedException(
              Code.COMMAND_FAILED,
              "member.stop did not stop the member on " + machine.place().dataDir() + stop.output(),
              "stop it, or correct member.stop; then run the command again");
        }
        Waiting.pause(retry.nextPause());
      }
    }
    if (command.exitValue() != 0) {
      waiter.warn(
          Code.COMMAND_FAILED,
          "member.stop exited with "
              + command.exitValue()
              + "; going on, since no member runs on "
              + machine.place().dataDir()
              + stop.output());
    }
  }

  @Override
  public void handOver(Supplier<Optional<EtcdUser>> saved) throws IOException {
    if (directories.isInUse() || !FileOwner.isRoots(Path.of("/proc/self"))) {
      return;
    }
    Optional<EtcdUser> user = findUser(saved).filter(found -> !found.isRoot());
    if (user.isPresent()) {
      findObstacle(user.get())
          .ifPresent(obstacle ->
              waiter.warn(
                  Code.COMMAND_FAILED,
                  "etcd runs as %s, and may be unable to open its files: %s"
                      .formatted(user.get().name(), obstacle)));
    }
  }

  /// If a unit runs etcd directly, the unit's user is certain. A script or a container may switch
  /// to another user. In that case the owner of the replaced directory is used, or if that
  /// directory is lost, the user that the backups have recorded.
  private Optional<EtcdUser> findUser(Supplier<Optional<EtcdUser>> saved) throws IOException {
    List<StartedUnit> units = units();
    List<StartedUnit> ofEtcd = units.stream().filter(StartedUnit::runsEtcdItself).toList();
    if (units.stream().anyMatch(StartedUnit::hasDynamicUser)) {
      return Optional.empty();
    }
    if (ofEtcd.size() == 1) {
      return ofEtcd.getFirst().findUser();
    }
    return EtcdUser.findOwner(machine.place().memberDir())
        .filter(owner -> !owner.isRoot())
        .or(saved)
        .or(() -> units.size() == 1 ? units.getFirst().findUser() : Optional.empty());
  }

  private Optional<String> findObstacle(EtcdUser user) {
    try {
      Optional<FileOwner.Account> account = user.findAccount();
      if (account.isEmpty()) {
        return Optional.of(
            "this machine lacks that user or its group; create them, and run the command again");
      }
      return new HandOver(start.disk(), machine.place(), account.get())
          .run().stream()
              .findFirst()
              .map(closed ->
                  "%s holds other files too, and so has kept its owner; run: chown %s %s"
                      .formatted(closed, ShellWord.of(user.name()), ShellWord.of(closed)));
    } catch (IOException forbidden) {
      return Optional.of("cannot change the owner of " + FailureText.of(forbidden));
    }
  }

  /// Does not wait for the command, because `systemctl start` returns only once there is a quorum.
  @Override
  public void start() throws IOException {
    if (!directories.isInUse()) {
      waiter.say("starting " + machine.name());
      earlierPids = running().stream().map(RunningMember::pid).collect(Collectors.toSet());
      starting = Optional.of(start.launch(machine.member().start().orElseThrow()));
      lastCheck = waiter.elapsed();
    }
  }

  @Override
  public Optional<String> findForceFlag() throws IOException {
    return settings().entrySet().stream()
        .filter(one -> one.getValue().isForced())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public Optional<EtcdFlags> findUnitFlags() throws IOException {
    return startsOneUnit()
        ? Optional.of(units().getFirst())
            .filter(StartedUnit::areFlagsCertain)
            .map(StartedUnit::flags)
        : Optional.empty();
  }

  @Override
  public List<EtcdFlags> configuredFlags() throws IOException {
    return List.copyOf(settings().values());
  }

  @Override
  public Optional<EtcdRelease> findInstalledRelease() throws IOException {
    return EtcdProgram.findRelease(
        machine.member().start().orElse(""), configuredFlags(), machine.environment());
  }

  @Override
  public List<MemberDir> configuredDirectories() throws IOException {
    return settings().values().stream().flatMap(flags -> flags.findPlace().stream()).toList();
  }

  /// A plain command may inherit variables or run a script. So its quota is known only if the
  /// command itself names one.
  @Override
  public Optional<Long> findQuotaBytes() throws IOException {
    String command = machine.member().start().orElse("");
    if (!UnitSettings.startedBy(command).isEmpty()) {
      return startsOneUnit() ? units().getFirst().findQuotaBytes() : Optional.empty();
    }
    EtcdFlags flags =
        EtcdFlags.ofCommand(command, file -> UnitSettings.text(file, waiter::warnSkipped));
    return flags.find(EtcdFlags.QUOTA).flatMap(_ -> LocalQuota.findIn(flags));
  }

  /// {@return etcd's flags, keyed by a description of where they are set} Flags inside a script are
  /// not found.
  private Map<String, EtcdFlags> settings() throws IOException {
    String command = machine.member().start().orElse("");
    Map<String, EtcdFlags> settings = new LinkedHashMap<>();
    for (StartedUnit unit : units()) {
      settings.put(unit + " or a file that it names", unit.flags());
    }
    settings.put(
        "member.start",
        EtcdFlags.ofCommand(command, file -> UnitSettings.text(file, waiter::warnSkipped)));
    return settings;
  }

  private List<StartedUnit> units() throws IOException {
    List<StartedUnit> units = new ArrayList<>();
    for (String unit : UnitSettings.startedBy(machine.member().start().orElse(""))) {
      units.add(UnitSettings.ask(machine, start.disk(), unit, waiter::warnSkipped));
    }
    return units;
  }

  @Override
  public Optional<Finding> findFlaw() throws IOException {
    Optional<Finding> unfit =
        new CommandCheck(
                machine, running().stream().filter(one -> one.runsOn(machine.place())).findFirst())
            .findUnfit();
    return unfit.isPresent() ? unfit : findOtherDirectory();
  }

  @Override
  public Optional<Finding> findOtherDirectory() throws IOException {
    if (!startsOneUnit()) {
      return Optional.empty();
    }
    StartedUnit unit = units().getFirst();
    return unit.findOtherPlace(machine.place())
        .map(other -> onOtherDirectory(unit + " runs", other));
  }

  /// Returns whether `member.start` is a single command that starts a single unit. With several
  /// commands, an earlier command may change the unit's settings or start another etcd.
  private boolean startsOneUnit() {
    String command = machine.member().start().orElse("");
    return command.strip().matches("[^;&|\\n]*") && UnitSettings.startedBy(command).size() == 1;
  }

  private Finding onOtherDirectory(String starter, MemberDir other) {
    MemberDir place = machine.place();
    return new Finding(
        Code.WRONG_SETTING,
        other.dataDir().equals(place.dataDir())
            ? "%s etcd with its log in %s, but member.wal-dir is %s"
                .formatted(starter, other.walDir(), place.walDir())
            : "%s etcd on %s, but member.data-dir is %s"
                .formatted(starter, other.dataDir(), place.dataDir()),
        "make etcd's --data-dir and --wal-dir equal member.data-dir and member.wal-dir, and run the command again. A new machine needs the unit and settings of the old one, and then systemctl daemon-reload");
  }

  @Override
  public List<RunningMember> running() {
    return RunningMember.all();
  }

  @Override
  public void requireAlive() throws IOException {
    boolean hasFailed =
        starting.filter(command -> !command.isAlive() && command.exitValue() != 0).isPresent();
    if (hasFailed || waiter.elapsed().minus(lastCheck).compareTo(CHECK_INTERVAL) > 0) {
      lastCheck = waiter.elapsed();
      starting = starting.filter(Process::isAlive);
      int checkLimit = hasFailed ? 1 : 2;
      boolean isInUse = directories.isInUse();
      Optional<RunningMember> elsewhere = isInUse ? Optional.empty() : findStartedElsewhere();
      elsewhereCount = elsewhere.isPresent() ? elsewhereCount + 1 : 0;
      if (elsewhereCount >= checkLimit) {
        stopOrWarn(elsewhere.orElseThrow());
      }
      missCount = isInUse || starting.isPresent() ? 0 : missCount + 1;
      if (missCount >= checkLimit) {
        throw new UnavailableException(
            Code.COMMAND_FAILED,
            "member.start has run, but no member is running on "
                + machine.place().dataDir()
                + start.output(),
            Advice.of(
                    "see its log (journalctl -u etcd), check its --data-dir and the owner of that; then run the command again. If the directory is damaged, this replaces it, and loses the writes that only it has: ")
                .run("fireweed node join --directory ignore"));
      }
    }
  }

  /// {@return an etcd that `member.start` has started on other directories, unless it has also
  /// started an etcd on the member's directories}
  private Optional<RunningMember> findStartedElsewhere() {
    List<String> units = UnitSettings.startedBy(machine.member().start().orElse(""));
    List<RunningMember> started =
        running().stream()
            .filter(one -> !earlierPids.contains(one.pid()))
            .filter(one ->
                start.hasLaunched(one)
                    || one.findUnit()
                        .filter(unit ->
                            units.contains(unit)
                                || units.contains(unit.replaceFirst("\\.service$", "")))
                        .isPresent())
            .toList();
    return started.stream().anyMatch(one -> one.runsOn(machine.place()))
        ? Optional.empty()
        : started.stream().findFirst();
  }

  /// Stops an etcd that was started on the wrong directories, before clients write to what may be
  /// an empty cluster. If `member.start` is still running, this only warns, because the command may
  /// start several etcds, such as one for Kubernetes' events and then the member.
  private void stopOrWarn(RunningMember other) throws IOException {
    Finding flaw = onOtherDirectory("member.start has started", other.place());
    if (starting.filter(command -> command.pid() != other.pid()).isPresent() && !startsOneUnit()) {
      waiter.warn(
          flaw.withMessage(
              flaw.message() + "; waiting, since member.start still runs and may start another"));
      return;
    }
    String output = start.output();
    stop();
    throw new RefusedException(
        flaw.withMessage(flaw.message() + "; it was stopped again" + output));
  }
}
