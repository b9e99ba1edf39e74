/// Decides whether a restore point has all the writes that were saved elsewhere.
///
/// | type | job |
/// |---|---|
/// | [Source] | lists the places that may hold later writes |
/// | [SavedState] | describes what one of them holds |
/// | [Comparison] | finds the [Relation] of a point to such a state, without any I/O |
/// | [Policy] | says which command compares which source, and what a [Lack] leads to |
/// | [RestoreGraph] | knows which cluster was restored from which, for all checks |
///
/// Only restore points are compared here. The checks of data directories, running clusters and
/// backup runs share few rules with this one, so a common comparison would have to know its caller.
/// A new source of evidence must therefore be added to [Policy], `ClusterCheck` and
/// `StartingChecks` separately, and the compiler enforces only the first.
@NullMarked
package io.fireweed.restore.compare;

import org.jspecify.annotations.NullMarked;
