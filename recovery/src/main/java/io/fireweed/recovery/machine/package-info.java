/// The machine that a command runs on: its member's directories and process, and its clients.
///
/// [Machine] is the configuration. Checks reach the rest through interfaces, so that a model can
/// stand in for it:
///
/// | interface | on a real machine |
/// |---|---|
/// | [Directories] | [DiskDirectories], which searches with [NearbyDirectories] and [StrayDb] |
/// | [WorkFiles] | files in the work directory |
/// | [MemberProcess] | [ShellProcess]; [PodProcess] with kubeadm; [PermitProcess] with Helm |
/// | [Clients] | [MachineClients] |
/// | the time of a [Waiter] | the system's |
///
/// [RunningMember], [EtcdFlags] and [UnitSettings] find out how etcd is really started, and
/// [LocalQuota] with which quota.
/// [HandOver] gives a new member to its [EtcdUser], whom a [StartedUnit] or the backups name.
/// [LastSeenMember] is what the backups remember of a machine after it has lost its disks.
@NullMarked
package io.fireweed.recovery.machine;

import org.jspecify.annotations.NullMarked;
