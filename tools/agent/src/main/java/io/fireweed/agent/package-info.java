/// The service that `fireweed run` starts. Its manual is `docs/backup/setup.md`.
///
/// The [Fleet] of an [Agent] has a [ServedCluster] for each cluster, with [ClusterLoops] for each
/// repository, so that no cluster or repository delays another. [Stagger] spreads their rounds over
/// time. Each loop has its own threads, and a [FailureTracker] that logs its failures and knows how
/// long they have lasted.
///
/// | loop | job |
/// |---|---|
/// | [CaptureLoop] | backs up, and raises [CaptureAlarms] |
/// | [RepositoryLoop] | reads the repository, and updates the [BurstPins] |
/// | [CopyLoops] | maintain a protected copy; all clusters share them |
/// | [DrillLoop] | runs a drill when one is due; [WatchedDrills] drills another tool's snapshots |
/// | [StandbyLoop] | keeps the standby up to date |
/// | [MaintenanceLoop], one for each cluster | compacts, defragments and disarms NOSPACE |
/// | [DiagnosisLoop], one for each cluster | finds out what is wrong with the cluster |
/// | [DuplicateNamesLoop], one for all clusters | finds [DuplicateNames] of one cluster |
/// | one thread for all clusters | checks the files of each [CertificateWatch] |
///
/// Once a second, `agent.status` turns what the loops know into a status with alarms, such as
/// `behind`. The agent hands that status to `agent.monitor`.
///
/// [Setup] is one reading of the configuration, and [ClusterSetup] adds one cluster's settings.
/// [ConfigurationWatch] and [FolderWatch] notice that files have changed, and [FileContents] shows
/// which clusters a change concerns.
///
/// [PageProcess] keeps `fireweed ui` running. In a pod, the agent begins with a
/// [WorkDirectoryWait].
///
/// Callers: the command line. Invariant: nothing is printed; lines go to the caller's log.
@NullMarked
package io.fireweed.agent;

import org.jspecify.annotations.NullMarked;
