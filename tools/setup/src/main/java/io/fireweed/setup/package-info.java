/// Sets a machine up for backups and recoveries.
///
/// - `init` has the workflows of `fireweed init`. Start there.
/// - `discover` works out a configuration from the etcd that runs on the machine.
/// - `kit` has the formats of the recovery kit and of the installer bundle.
/// - `rekey` replaces the key of a recovery kit.
///
/// The only caller is `cli`. Nothing here prints.
@NullMarked
package io.fireweed.setup;

import org.jspecify.annotations.NullMarked;
