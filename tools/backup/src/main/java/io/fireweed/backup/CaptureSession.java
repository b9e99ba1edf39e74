package io.fireweed.backup;

import io.fireweed.archive.object.Head;
import io.fireweed.archive.tick.OwnTicks;
import io.fireweed.backup.connect.MemberConnections;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.backup.save.write.HistoryWriter;
import io.fireweed.backup.state.agent.AgentState;
import io.fireweed.backup.state.run.RunState;
import io.fireweed.backup.workdir.Spool;
import io.fireweed.backup.workdir.Workspace;
import io.fireweed.format.fault.Fault;
import io.fireweed.host.Progress;
import io.fireweed.host.WorkDiskErrors;
import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/// Backs up one cluster from this machine. Each call of [#step] is one backup run.
///
/// Between runs, the session keeps its connections to the members and the lock of the work
/// directory. Each run reads the head again and queries the cluster anew, so it behaves like a new
/// process even after a failed run. Only one thread may use a session at a time.
public final class CaptureSession implements AutoCloseable {
  private final BackupJob job;
  private final Workspace workspace;
  private final InstantSource clock;
  private final Progress progress;
  private final MemberConnections connections = new MemberConnections();
  private final Spool spool;
  private final OwnTicks stored;
  private final OwnTicks spooled;

  /// Opens the session and locks the work directory. If another backup holds the lock, this waits
  /// for up to a minute.
  public CaptureSession(BackupJob job, InstantSource clock, Progress progress) throws IOException {
    this.job = job;
    this.clock = clock;
    this.progress = progress;
    this.spool = Spool.of(job.workDir(), job.cluster().name(), job.machine(), job.repository());
    this.stored = new OwnTicks(job.repository(), job.machinePath());
    this.spooled = new OwnTicks(spool.repository(), job.machinePath());
    try {
      this.workspace = new Workspace(job.workspace());
    } catch (IOException failure) {
      throw WorkDiskErrors.explained(job.workspace(), failure);
    }
  }

  /// Makes one backup run: saves the changes since the previous run, and takes a hash check and a
  /// full snapshot if they are due.
  ///
  /// @return the report, once the cluster's current revision is saved
  /// @throws Fault if the current revision could not be saved; the message says what is saved
  public BackupReport step() throws IOException {
    return step(run(job.scope(), HistoryWriter.Place.STORE, Optional.empty()));
  }

  RunState run(BackupJob.Scope scope, HistoryWriter.Place place, Optional<AgentState> agentState) {
    return new RunState(
        job.with(scope),
        workspace,
        place == HistoryWriter.Place.STORE ? stored : spooled,
        agentState,
        clock,
        progress);
  }

  BackupReport step(RunState run) throws IOException {
    try (Closeable _ = this::tidy) {
      return new BackupRunner(run, connections).carryOut(spool, spooled);
    } catch (IOException failure) {
      throw WorkDiskErrors.explained(job.workspace(), failure);
    }
  }

  /// Saves new revisions from a watch only. Returns false if a snapshot or a new history is needed.
  boolean stepWatchOnly(RunState run, Head from, OwnTicks.Haste haste) throws IOException {
    try (Closeable _ = this::tidy) {
      return new BackupRunner(run, connections).carryOutWatchOnly(from, haste);
    }
  }

  Workspace workspace() {
    return workspace;
  }

  OwnTicks spooledTicks() {
    return spooled;
  }

  Spool spool() {
    return spool;
  }

  private void tidy() throws IOException {
    connections.tidy();
    workspace.emptyScratch();
  }

  @Override
  public void close() throws IOException {
    try (workspace) {
      connections.close();
    }
  }
}
