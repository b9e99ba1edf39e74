/// The verbs for installing Fireweed: `init`, `kit` and `version`.
///
/// [InitVerb] makes the repository and its kit. With `--discover` or `--kubeadm`, [MachineInit]
/// adds the configuration, and [FirstBackup] and [InitCheck] follow. [CopyInit] sets up a machine
/// that keeps a copy, and [RestoredInit] one that takes the place of a lost machine.
@NullMarked
package io.fireweed.cli.fireweed.setup;

import org.jspecify.annotations.NullMarked;
