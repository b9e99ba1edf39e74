/// Debian machines with a real systemd, as `.ci/machines` starts them. They need root.
///
/// A [MachineRoom] holds up to nine of [SystemdMachine] on one network.
@NullMarked
package io.fireweed.it.machines;

import org.jspecify.annotations.NullMarked;
