/// A control plane of kubeadm on three machines, with its real certificates, manifests and
/// programs.
///
/// A [Plane] is three of [Machine], each with a [StandInKubelet]. It takes root.
@NullMarked
package io.fireweed.it.kubeadm;

import org.jspecify.annotations.NullMarked;
