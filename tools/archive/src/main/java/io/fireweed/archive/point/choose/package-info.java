/// Chooses the revision of a point and the objects that lead to it: steps 3 and 4 of reading a
/// point.
///
/// **3. Choose the revision.** [PointChooser] decides which revision a [PointRequest] for
/// `@latest`, `@proven` or a pin means. For a time, it asks [RevisionByTime], unless the time is an
/// [ExpiredPoint]. A reader that builds no db stops here, with a [ResolvedPoint].
///
/// **4. Plan the objects.** A [ReplayPlan] names a base, segments and ticks among the
/// [UsableObjects]. [ReplayPlanner] finds the plan for a given revision, and [ChainRanking] decides
/// between machines. A later step rejects an object by throwing [UnusableObject].
///
/// [PointLosses] reports what the chosen point lacks, with [SplitLosses], [NewerHistoryCheck] and
/// [UserChangeCheck].
@NullMarked
package io.fireweed.archive.point.choose;

import org.jspecify.annotations.NullMarked;
