/// What a service needs of the system and Java does not offer: [Posix] calls, a [SignalHandler],
/// and the name of the [Platform].
@NullMarked
package io.fireweed.cli.system;

import org.jspecify.annotations.NullMarked;
