/// Sets a machine up for backups and recoveries. `discover` works out its configuration from the
/// etcd that runs on it.
///
/// The only caller is `cli`. Nothing here prints.
@NullMarked
package io.fireweed.setup;

import org.jspecify.annotations.NullMarked;
