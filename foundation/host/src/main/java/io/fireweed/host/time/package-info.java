/// Local time as the machine's other tools have it: [LocalZone] reads `TZ`, with [PosixZone] for
/// the values that spell out their rules.
@NullMarked
package io.fireweed.host.time;

import org.jspecify.annotations.NullMarked;
