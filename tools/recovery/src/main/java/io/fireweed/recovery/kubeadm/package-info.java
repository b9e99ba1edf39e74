/// Reads, stops and starts a Kubernetes control plane that kubeadm has set up.
///
/// [KubeadmSettings] reads the member's settings from its manifest. [StaticPods] stops and starts
/// the pods, and [Units] manages Fireweed's systemd units. If a recovery moves a machine to a new
/// address, [Readdressing] rewrites its files and [Certificates] checks its certificates.
/// [SigningKeys] checks that the tokens in the restored data will still be accepted.
/// `recovery.node` decides when each of these runs.
@NullMarked
package io.fireweed.recovery.kubeadm;

import org.jspecify.annotations.NullMarked;
