/// Sets up a backup from a machine's configuration. [ThisMachine] finds the machine's id and work
/// directory. [MachineBackup] creates the job for the module `backup`, and adds the check of the
/// recovery settings. [OtherPlaces] tells that job about recovery plans and the other repository.
///
/// [MachineFileChoice] adds to the configured files those of etcd's unit, and the
/// [ApiServerKeyFiles].
///
/// The command line and the agent call this package. It prints nothing.
@NullMarked
package io.fireweed.recovery.backup;

import org.jspecify.annotations.NullMarked;
