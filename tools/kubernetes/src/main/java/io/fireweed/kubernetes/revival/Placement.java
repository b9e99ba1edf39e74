package io.fireweed.kubernetes.revival;

import io.fireweed.format.wire.Bytes;

/// One object to write.
///
/// @param stage controllers get time to see all of one stage before the next is written
/// @param overwrites whether it may take the place of a living value
/// @param reason why it is among them, if it was not asked for; else empty
public record Placement(Bytes key, int stage, Manner manner, boolean overwrites, String reason) {}
