/// A backup as a machine's configuration asks for it: [ThisMachine] knows the machine's id and work
/// directory, [MachineBackup] runs `archive.capture` with them, and checks the settings on the way.
///
/// Callers: the command line. Invariant: nothing is printed.
@NullMarked
package io.fireweed.recovery.backup;

import org.jspecify.annotations.NullMarked;
