package io.fireweed.backup.state.agent;

import java.time.Instant;

/// More deletes in a minute than a threshold allows.
///
/// @param prefix whose threshold it is; empty for all keys
/// @param revision the last revision before the first deletion
/// @param time the approximate time of the first deletion
public record DeletionBurst(
    String prefix, long deleteCount, String history, long revision, Instant time) {}
