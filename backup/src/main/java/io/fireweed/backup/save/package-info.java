/// Stores what a backup run has to store.
///
/// A [SaveAttempt] works with one member. [WatchSaver] stores segments, [SnapshotSaver] stores
/// bases, and [HashVerifier] has other members confirm both. [SpoolUpload] runs before the
/// attempts; [QuotaRecorder], [UpgradeAlarm] and [FileSaver] run after them.
@NullMarked
package io.fireweed.backup.save;

import org.jspecify.annotations.NullMarked;
