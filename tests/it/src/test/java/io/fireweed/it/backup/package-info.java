/// Backups of real clusters, and what comes back from them.
///
/// A [Site] is the cluster and a [Saver] a machine that backs it up; a [Relay] and a `HookedStore`
/// let a test step in between. A [Round] meets one [Trouble] while a [Model] writes and remembers.
@NullMarked
package io.fireweed.it.backup;

import org.jspecify.annotations.NullMarked;
