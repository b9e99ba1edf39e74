/// The members of a cluster to be, as people write them, and the ids that follow.
///
/// [InitialCluster] reads `--initial-cluster` and lists of peer URLs, [PeerUrl] one URL, taken
/// apart by [UrlParts], and [NewCluster] computes the ids. These are hashes of the texts: a blank
/// or a capital read in another way than by etcd makes another cluster. So this is the one place
/// that reads them, for members that start and for restores.
///
/// Callers: `server.boot`, `server.config` and `restore.cluster`; `client` for [UrlParts].
/// Invariants: what is refused is refused in etcd's words; names are resolved only by the
/// [HostNames] that the caller passes.
@NullMarked
package io.fireweed.format.peers;

import org.jspecify.annotations.NullMarked;
