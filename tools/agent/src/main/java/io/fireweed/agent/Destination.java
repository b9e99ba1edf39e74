package io.fireweed.agent;

import io.fireweed.backup.state.agent.SnapshotSlots;

/// A repository of the agent, which all its clusters share.
///
/// @param location as the configuration has it
/// @param shown the location as its store gives it, for messages and the work directory
record Destination(String location, String shown, SnapshotSlots slots) {}
