/// `fireweed node run` and the script `run-etcd` on loopback, with upstream etcd. [LoopbackRelease]
/// stands in for a StatefulSet, and [LoopbackPod] for the two containers of a pod.
@NullMarked
package io.fireweed.it.node.pods;

import org.jspecify.annotations.NullMarked;
