package io.fireweed.testkit.members;

import java.nio.file.Path;

/// A snapshot that somebody saved while the cluster lived.
record Saved(Path path, ClusterLife life, StoredKeys content) {}
