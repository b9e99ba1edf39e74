/// From the package to a recovery, on three machines with a real systemd and Debian's etcd.
///
/// [DebianCluster] is what a new user has. [ByHandIT] types the manual's commands there, and
/// [AnsibleIT] runs the playbooks from a [Controller].
@NullMarked
package io.fireweed.it.rollout;

import org.jspecify.annotations.NullMarked;
