/// Backs up a running cluster into a repository. Start reading at [BackupRunner].
///
/// A [CaptureSession] holds this machine's work directory and its connections to the members. Each
/// backup run of a session saves what has changed since the previous run. [Backup] is a session
/// with a single run, and [ContinuousCapture] is the session of an agent. [SnapshotToFile] saves a
/// snapshot without a repository.
///
/// | step | package | job |
/// |---|---|---|
/// | 1. Connect | `connect` | reaches the members and queries them |
/// | 2. Check | `check.continuity` | lists the questions that tell one cluster from another |
/// | | `check.attempt` | reads the cluster, and asks those questions about what was saved last |
/// | | `check.histories` | compares the cluster with the other histories under its name |
/// | | `check.split` | compares the members with each other |
/// | 3. Save | `save` | decides which segments, bases and files to store |
/// | | `fetch.watch`, `fetch.snapshot` | get the data from a member |
/// | | `save.write` | writes the objects and the head to the repository |
/// | 4. Prove | `prove` | has other members confirm the saved rows by their hashes |
///
/// | shared by the steps | holds |
/// |---|---|
/// | `job` | what the caller asks for, and the report that it gets back |
/// | `state.run` | what is kept in memory during one run |
/// | `state.agent` | what an agent keeps in memory between runs |
/// | `workdir` | what a machine keeps on its disk between runs |
@NullMarked
package io.fireweed.backup;

import org.jspecify.annotations.NullMarked;
