/// The files that kubeadm leaves on a machine of the control plane. This package only reads them.
///
/// A [KubeadmFolder] knows where they are. A [StaticPod] is the manifest of one [Component], and
/// [EncryptionKeys] are those of the API server's encryption configuration, in which
/// [EncryptionFileCheck] finds mistakes. [EtcdServers] says where that server keeps its objects,
/// and [KubeletService] which files the kubelet needs.
///
/// [LocalApiServer] finds this machine's API servers, with or without kubeadm. It compares their
/// [EtcdUrls], and reads a manifest or an [ApiServerProcess], whose [Mounts] give the paths on the
/// machine.
@NullMarked
package io.fireweed.kubernetes.kubeadm;

import org.jspecify.annotations.NullMarked;
