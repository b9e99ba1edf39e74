/// Finds out how etcd really runs on this machine. Nothing here changes anything.
///
/// A [RunningMember] is a process that has a db open. It has [EtcdFlags], which may come from an
/// [EtcdConfigFile], and runs as an [EtcdUser].
@NullMarked
package io.fireweed.recovery.process;

import org.jspecify.annotations.NullMarked;
