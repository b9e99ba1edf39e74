/// Relates the running cluster to the other histories that are saved under its name.
///
/// When a history begins, [HistoryRelations] records which others it continues, replaces or
/// contradicts. [GapCheck] decides whether a history may continue across a gap. Later runs report
/// conflicts through [ConflictingHistories], [SameNameCheck], [OtherRepositoryAlarm] and
/// [ClusterBesideRestoreCheck].
@NullMarked
package io.fireweed.backup.check.histories;

import org.jspecify.annotations.NullMarked;
