package io.fireweed.undo.usage;

import io.fireweed.format.wire.Bytes;

/// The amounts of one key, prefix, kind or namespace.
public record Share(Bytes name, Amounts amounts) {}
