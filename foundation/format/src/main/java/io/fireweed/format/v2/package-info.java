/// The store of etcd's old API: a tree in memory, saved as JSON in `.snap` files, changed by the
/// log.
///
/// | class | job |
/// |---|---|
/// | [StoreNode], [StorePath] | a key or directory; its name |
/// | [StoreRequest] | what a log entry asks of the tree |
/// | [Store] | the tree and its index, and what each request does to them |
/// | [StoreMembers] | the cluster's own part, `/0`, whose changes move the index too |
/// | [StoreReplay] | log entries onto a store |
/// | [StoreReader], [StoreWriter] | the JSON |
@NullMarked
package io.fireweed.format.v2;

import org.jspecify.annotations.NullMarked;
