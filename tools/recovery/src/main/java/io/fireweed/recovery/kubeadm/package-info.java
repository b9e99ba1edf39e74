/// A control plane that kubeadm has set up.
///
/// [KubeadmSettings] reads a configuration whose member is told by manifests. [StaticPods] stops
/// and starts them, and [Units] has what runs before the kubelet. For a recovery, [Readdressing]
/// and [Certificates] fit the files to a new address, and [SigningKeys] sees that tokens will
/// be accepted. `recovery.node` decides when each is done.
@NullMarked
package io.fireweed.recovery.kubeadm;

import org.jspecify.annotations.NullMarked;
