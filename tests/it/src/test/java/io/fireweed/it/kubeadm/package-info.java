/// A control plane of kubeadm on three machines, with its real certificates, manifests and
/// programs.
///
/// The [RealNodesStory] has a real kubelet, and runs once for each way to start the agent. A
/// [Plane] is three of [Machine], each with a [StandInKubelet], which is faster. Both need root.
@NullMarked
package io.fireweed.it.kubeadm;

import org.jspecify.annotations.NullMarked;
