package io.fireweed.recovery.control;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Reminder;
import io.fireweed.host.Waiting;
import io.fireweed.kubernetes.kubeadm.Component;
import io.fireweed.recovery.kubeadm.StaticPods;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Stops and starts the clients with the commands under `clients:`. With kubeadm, the other pods of
/// the control plane are clients too.
public final class MachineClients implements Clients {
  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(10);

  /// This work file exists from before `clients.stop` runs until `clients.start` has succeeded.
  private static final String STOPPED = ".clients";

  private final Optional<Settings.Clients> commands;
  private final Optional<StaticPods> pods;
  private final ShellCommand shell;
  private final WorkFiles files;
  private final Waiter waiter;
  private boolean hasRunStop;

  private MachineClients(Machine machine, Disk disk, Waiter waiter) {
    this.commands = machine.member().clients();
    this.pods = machine.findKubeadm().map(folder -> new StaticPods(folder, waiter::say));
    this.shell = new ShellCommand(machine, disk, ".clients.log");
    this.files = new WorkFiles.OnDisk(disk, machine);
    this.waiter = waiter;
  }

  /// {@return the clients; nothing if none are configured}
  public static Optional<Clients> find(Machine machine, Disk disk, Waiter waiter) {
    return machine.member().clients().isEmpty() && machine.findKubeadm().isEmpty()
        ? Optional.empty()
        : Optional.of(new MachineClients(machine, disk, waiter));
  }

  /// Fireweed cannot see whether the clients run, so it trusts the exit code of `clients.stop`.
  @Override
  public void stop() throws IOException {
    if (commands.isPresent() && !hasRunStop) {
      waiter.say("stopping the clients");
      files.write(STOPPED, Bytes.EMPTY);
      Optional<String> failure = findFailure("clients.stop", commands.get().stop());
      if (failure.isPresent()) {
        throw new RefusedException(
            Code.COMMAND_FAILED,
            "the clients may still be running: clients.stop " + failure.get(),
            "correct it, so that it ends with 0 also when they are stopped already; then run the command again");
      }
      hasRunStop = true;
    }
    if (pods.isPresent()) {
      pods.get().stop(Component.CLIENTS);
    }
  }

  @Override
  public void start() throws IOException {
    if (pods.isPresent()) {
      pods.get().startClients();
    }
    runStartCommand();
  }

  @Override
  public void startWithoutWaiting() throws IOException {
    if (pods.isPresent()) {
      pods.get().startClientsAtOnce();
    }
    runStartCommand();
  }

  private void runStartCommand() throws IOException {
    if (commands.isPresent()) {
      waiter.say("starting the clients");
      Optional<String> failure = findFailure("clients.start", commands.get().start());
      if (failure.isPresent()) {
        throw new UnavailableException(
            Code.COMMAND_FAILED,
            "etcd runs, but its clients may not: clients.start " + failure.get(),
            Advice.of("correct it; then: ").run("fireweed node start"));
      }
      files.delete(STOPPED);
      hasRunStop = false;
    }
  }

  @Override
  public boolean areStopped() throws IOException {
    return files.find(STOPPED).isPresent() || (pods.isPresent() && pods.get().areClientsStopped());
  }

  private Optional<String> findFailure(String setting, String command) throws IOException {
    Process process = shell.launch(command);
    try (Reminder _ = new Reminder(waiter::say, "for " + setting + " to finish")) {
      if (Waiting.on(
              process
                  .onExit()
                  .completeOnTimeout(process, COMMAND_LIMIT.toSeconds(), TimeUnit.SECONDS))
          .isAlive()) {
        return Optional.of(
            "did not finish within " + COMMAND_LIMIT.toMinutes() + " minutes" + shell.output());
      }
      return process.exitValue() == 0
          ? Optional.empty()
          : Optional.of("exited with " + process.exitValue() + shell.output());
    } finally {
      process.destroy();
    }
  }
}
