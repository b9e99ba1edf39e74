/// Decides in each attempt of a backup run whether the cluster continues this machine's history.
///
/// [ClusterObserver] reads the cluster. The attempt then answers the questions of
/// `SameClusterCheck` as its evidence arrives: [FirstReadCheck] from the first read, and
/// [AttemptCheck] from the users, the keys and a snapshot.
@NullMarked
package io.fireweed.backup.check.attempt;

import org.jspecify.annotations.NullMarked;
