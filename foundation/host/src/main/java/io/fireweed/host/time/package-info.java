/// Local time as the machine's other tools have it: [LocalZone] reads `TZ`, with [PosixZone] for
/// the values that spell out their rules. [FileClock] is the time by which files are dated.
@NullMarked
package io.fireweed.host.time;

import org.jspecify.annotations.NullMarked;
