/// `fireweed run`; `docs/backup/setup.md` is the manual.
///
/// The [Fleet] of an [Agent] has a [ServedCluster] for each cluster, with [ClusterLoops] for each
/// repository, so that none holds up another. [Stagger] spreads their rounds over time.
/// Each loop has its own threads, and a [FailureTracker] that knows how long it has been failing.
///
/// | loop | job |
/// |---|---|
/// | [CaptureLoop] | backs up, raises [CaptureAlarms], and looks for [UnsavedKeys] |
/// | [RepositoryLoop] | reads the repository, and updates the [BurstPins] |
/// | [CopyLoops] | keep a protected copy; all clusters share them |
/// | [DrillLoop] | runs a drill when one is due; [WatchedDrills] do so in a folder of snapshots |
/// | [StandbyLoop] | keeps the standby up to date |
/// | [MaintenanceLoop], one for each cluster | compacts, defragments and disarms NOSPACE |
/// | one thread for all clusters | has each [CertificateWatch] look at its files |
///
/// Once a second, `agent.status` turns what the loops know into a status with alarms, such as
/// `behind`. The agent hands that status to `agent.monitor`.
///
/// [Setup] is one reading of the configuration, and [ClusterSetup] adds one cluster's settings.
/// [Reloading] and [FolderWatch] notice that files have changed, and [FileContents] tell which
/// clusters that concerns.
///
/// [PageProcess] keeps `fireweed ui` running. In a pod, a [WorkDirectoryWait] comes first.
///
/// Callers: the command line. Invariant: nothing is printed; lines go to the caller's log.
@NullMarked
package io.fireweed.agent;

import org.jspecify.annotations.NullMarked;
