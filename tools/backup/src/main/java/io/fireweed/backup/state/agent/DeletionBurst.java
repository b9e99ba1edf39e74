package io.fireweed.backup.state.agent;

import java.time.Instant;

/// A mass deletion: the number of keys deleted within a minute has reached a configured threshold.
///
/// @param prefix the key prefix to which the threshold applies; empty for all keys
/// @param revision the last revision before the first deletion
/// @param time the approximate time of the first deletion
public record DeletionBurst(
    String prefix, long deleteCount, String history, long revision, Instant time) {}
