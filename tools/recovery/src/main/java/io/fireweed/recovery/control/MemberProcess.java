package io.fireweed.recovery.control;

import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.Disk;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.EtcdRelease;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.directory.DiskDirectories;
import io.fireweed.recovery.machine.Machine;
import io.fireweed.recovery.machine.Waiter;
import io.fireweed.recovery.process.EtcdFlags;
import io.fireweed.recovery.process.EtcdUser;
import io.fireweed.recovery.process.RunningMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Stops, starts and inspects the process of this machine's member.
public interface MemberProcess {
  static MemberProcess of(Machine machine, Disk disk, Directories directories, Waiter waiter) {
    if (machine.isPod()) {
      return new PermitProcess(machine, disk, directories, waiter);
    }
    return machine
        .findKubeadm()
        .<MemberProcess>map(folder -> new PodProcess(folder, directories, waiter))
        .orElseGet(() -> new ShellProcess(machine, disk, directories, waiter));
  }

  /// {@return a process that is only asked about its settings} It works in a temporary folder,
  /// because this user may not be allowed to write to the real work directory, or a recovery may be
  /// using it.
  static MemberProcess toInspect(Machine machine, Scratch scratch, Waiter waiter)
      throws IOException {
    Disk disk = new LocalDisk();
    Path workDir = scratch.fresh("unit");
    disk.createDirectories(workDir);
    return of(
        new Machine(
            machine.id(), machine.cluster(), machine.member(), workDir, machine.environment()),
        disk,
        new DiskDirectories(disk, machine.place()),
        waiter);
  }

  /// Stops the member. Call this even if it is down, so that no service manager restarts it.
  void stop() throws IOException;

  /// Changes the owner of a newly built member to the user as whom etcd will run. A failure is only
  /// a warning, because on some file systems etcd can open the files of any owner.
  ///
  /// @param saved the user that the backups have recorded
  default void handOver(Supplier<Optional<EtcdUser>> saved) throws IOException {}

  /// Starts the member unless it is running, and returns without waiting for it.
  void start() throws IOException;

  /// {@return the place that sets `--force-new-cluster`, if the flag is in any settings that can be
  /// read}
  Optional<String> findForceFlag() throws IOException;

  /// {@return the quota with which the member would start, if its settings leave no doubt about it}
  default Optional<Long> findQuotaBytes() throws IOException {
    return Optional.empty();
  }

  /// {@return the flags with which a systemd unit will start etcd, if the flags and the paths in
  /// them are known for certain}
  default Optional<EtcdFlags> findUnitFlags() throws IOException {
    return Optional.empty();
  }

  /// {@return each set of flags with which etcd may start, as far as they can be read}
  default List<EtcdFlags> configuredFlags() throws IOException {
    return List.of();
  }

  /// {@return the release of the etcd program that would start, if that program can be found}
  default Optional<EtcdRelease> findInstalledRelease() throws IOException {
    return Optional.empty();
  }

  /// {@return the directories that etcd's own settings name, as far as those settings can be read}
  default List<MemberDir> configuredDirectories() throws IOException {
    return List.of();
  }

  /// {@return a finding if starting the member would certainly run etcd on other directories than
  /// the configured ones}
  default Optional<Finding> findOtherDirectory() throws IOException {
    return Optional.empty();
  }

  /// {@return a finding if a setting would keep the member from being stopped or started}
  default Optional<Finding> findFlaw() throws IOException {
    return Optional.empty();
  }

  /// Throws if the member's start has failed. Callers repeat this while they wait for the member.
  void requireAlive() throws IOException;

  /// {@return the members that run on this machine, as far as their processes can be seen}
  List<RunningMember> running();
}
