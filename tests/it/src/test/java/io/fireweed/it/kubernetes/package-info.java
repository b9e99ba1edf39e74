/// Fireweed beside Kubernetes' own programs, in the release tier.
///
/// A `ControlPlane` is etcd, an API server and the controllers, on loopback. `.ci/kubernetes`
/// installs the programs; without them these tests are skipped.
@NullMarked
package io.fireweed.it.kubernetes;

import org.jspecify.annotations.NullMarked;
