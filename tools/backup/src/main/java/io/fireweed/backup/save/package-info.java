/// Decides what a backup run stores, and from which source.
///
/// A [SaveAttempt] works with one member. [WatchSaver] stores segments from a watch, and
/// [SnapshotSaver] stores bases, and the segments that no watch can deliver. [SpoolUpload] runs
/// before the attempts; [QuotaRecorder], [UpgradeAlarm] and [FileSaver] run after them.
@NullMarked
package io.fireweed.backup.save;

import org.jspecify.annotations.NullMarked;
