/// Keeps etcd from starting on a directory with which it would revive or replace a cluster.
///
/// The guard runs before every start of etcd, so it answers within seconds, also without the store.
/// [GuardCheck] is the entry. [Guard] turns recovery plans into [StartBan]s and remembers them in
/// the work directory. [EmptyStartCheck] refuses a member that has lost its data. [PodGuard]
/// enforces the answer under kubeadm, and [GuardUnit] checks that systemd does.
///
/// The guard's last check shares its rule with `node start`, and is `recovery.node.OldCopyGuard`.
@NullMarked
package io.fireweed.recovery.guard;

import org.jspecify.annotations.NullMarked;
