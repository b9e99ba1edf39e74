package io.fireweed.agent;

import io.fireweed.backup.state.agent.SnapshotSlots;

/// A repository that the agent writes to, and that all its clusters share.
///
/// @param location the location as it is written in the configuration
/// @param shown the location as the store reports it, which messages and the work directory use
record Destination(String location, String shown, SnapshotSlots slots) {}
