package io.fireweed.recovery.control;

import io.fireweed.format.disk.Disk;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.fault.UnavailableException;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.host.Reminder;
import io.fireweed.host.Retry;
import io.fireweed.host.Waiting;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.PodNote;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.machine.WorkFiles;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Stops and starts the member in a pod of a StatefulSet, by its [StartPermit].
final class PermitProcess implements MemberProcess {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(2);

  private final Machine machine;
  private final StartPermit permit;
  private final WorkFiles files;
  private final Directories directories;
  private final Waiter waiter;

  PermitProcess(Machine machine, Disk disk, Directories directories, Waiter waiter) {
    this.machine = machine;
    this.permit = new StartPermit(disk, machine.place());
    this.files = new WorkFiles.OnDisk(disk, machine);
    this.directories = directories;
    this.waiter = waiter;
  }

  @Override
  public void stop() throws IOException {
    permit.revoke();
    Retry retry = Retry.every(Duration.ofMillis(100)).within(STOP_LIMIT);
    try (Reminder _ = new Reminder(waiter::say, "for etcd to stop")) {
      while (permit.isInUse() || directories.isInUse()) {
        if (retry.isOver()) {
          throw new RefusedException(
              Code.MEMBER_STILL_RUNNING,
              "the permit of %s is revoked, but its container has not confirmed that etcd has ended"
                  .formatted(machine.name()),
              "check that the container etcd is running, and that its command is the script run-etcd");
        }
        Waiting.pause(retry.nextPause());
      }
    }
  }

  @Override
  public void start() throws IOException {
    WalMetadata member =
        directories
            .findWholeIdentity()
            .orElseThrow(() ->
                new Finding(
                        Code.DATA_DIR_EMPTY,
                        "cannot start %s: its volume has no member".formatted(machine.name()),
                        Advice.of(
                                "the pod joins or founds its cluster by itself; see what it waits for: ")
                            .run("fireweed status"))
                    .refusal());
    PodNote.HOLD.delete(files);
    if (!permit.isFor(member)) {
      waiter.say("starting " + machine.name());
      permit.grant(member);
    }
  }

  /// etcd runs in another container, whose flags cannot be read from here.
  @Override
  public Optional<String> findForceFlag() {
    return Optional.empty();
  }

  /// Only the permit is checked, because the script `run-etcd` keeps restarting etcd for as long as
  /// the permit exists.
  @Override
  public void requireAlive() throws IOException {
    if (!permit.exists()) {
      throw new UnavailableException(
          Code.COMMAND_FAILED,
          "the permit of %s was deleted while its member started".formatted(machine.name()),
          "run the command again");
    }
  }

  @Override
  public List<RunningMember> running() {
    return RunningMember.all();
  }
}
