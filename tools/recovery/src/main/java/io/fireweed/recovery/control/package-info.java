/// Stops and starts this machine's member and its clients.
///
/// Commands use two interfaces, so that a model can stand in for the machine:
///
/// | interface | on a real machine |
/// |---|---|
/// | [MemberProcess] | [ShellProcess]; [PodProcess] with kubeadm; [PermitProcess] with Helm |
/// | [Clients] | [MachineClients] |
///
/// [CommandCheck] examines the configured commands without running them. [UnitSettings] and
/// [StartedUnit] read how systemd would start etcd, and [EtcdProgram] which release that is.
/// [HandOver] gives a new member to etcd's user.
///
/// [UnitFiles] asks through [SystemQuery] which files a unit needs, among them its [UnitScripts].
/// Only [LastingFiles] are saved.
@NullMarked
package io.fireweed.recovery.control;

import org.jspecify.annotations.NullMarked;
