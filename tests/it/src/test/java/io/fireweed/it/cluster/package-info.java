/// Clusters of several members, each a process of any [Kind], and what may happen to them.
///
/// A [Cluster] has [Member]s: name, addresses and directory stay, while processes and the programs
/// they run come and go. A [Load] writes, reads and swaps through all of them and writes every call
/// down; a [Fault] kills, freezes or stops some. Afterwards `Cluster.agree` waits until all serve,
/// follow one leader and hold the same, and a [io.fireweed.it.history.Verdict] says whether any
/// answer was wrong.
///
/// Every test runs on clusters of Go's etcd too: as controls, which show that it can be passed.
@NullMarked
package io.fireweed.it.cluster;

import org.jspecify.annotations.NullMarked;
