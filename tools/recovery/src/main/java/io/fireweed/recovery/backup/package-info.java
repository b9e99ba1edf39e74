/// A backup as a machine's configuration asks for it: [ThisMachine] knows the machine's id and work
/// directory, [MachineBackup] makes the job of `backup` from them, with the check of the
/// settings and with [OtherPlaces].
///
/// Callers: the command line and the agent. Invariant: nothing is printed.
@NullMarked
package io.fireweed.recovery.backup;

import org.jspecify.annotations.NullMarked;
