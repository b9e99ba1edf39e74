/// Backs up a running cluster.
///
/// A [CaptureSession] holds this machine's work directory and its connections to the members. Each
/// [BackupStep] saves what has happened since the last one. [Backup] is a session of one step, and
/// [ContinuousCapture] is the session of an agent. [SnapshotDownload] saves to a plain file
/// instead.
///
/// Each package uses only those above it in this table:
///
/// | package | job |
/// |---|---|
/// | `member` | reaches the members and queries them |
/// | `job` | what a caller asks for, and what it gets back |
/// | `workdir` | the files that a machine keeps between runs, and its spool |
/// | `snapshot` | downloads a snapshot and opens it |
/// | `watch` | reads revisions from a watch |
/// | `continuity` | checks that a cluster continues what was saved |
/// | `continuous` | what an agent remembers between steps |
/// | `run` | the state of one run, and its writes to the repository |
/// | `split` | finds members that serve another cluster |
/// | `lineage` | relates the cluster to the other histories under its name |
/// | `save` | stores segments, bases, witnesses and files |
@NullMarked
package io.fireweed.backup;

import org.jspecify.annotations.NullMarked;
