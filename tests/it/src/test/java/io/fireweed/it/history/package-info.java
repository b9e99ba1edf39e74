/// What clients asked, what they were answered, and whether one store could have answered so.
///
/// A [Recorder] makes calls and writes them down in a [History]. A [Verdict] holds the history
/// against what the store serves in the end: every acknowledged write stands at its revision,
/// revisions have no holes, the calls are linearizable key by key ([Wgl]) and by the order of their
/// revisions.
///
/// Callers: tests of single members (`it.durability`) and of clusters (`it.cluster`).
@NullMarked
package io.fireweed.it.history;

import org.jspecify.annotations.NullMarked;
