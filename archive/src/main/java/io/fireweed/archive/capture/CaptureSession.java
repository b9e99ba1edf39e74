package io.fireweed.archive.capture;

import io.fireweed.format.fault.Fault;
import io.fireweed.host.Progress;
import java.io.Closeable;
import java.io.IOException;
import java.time.InstantSource;

/// Backs up one cluster from this machine, step by step.
///
/// Between steps it keeps its connections to the members and the lock of the work directory, and
/// nothing else: each step reads the head again and asks the cluster anew. So a step gives what a
/// new process would, also after a failed one. It is for one thread at a time.
public final class CaptureSession implements AutoCloseable {
  private final BackupJob job;
  private final Workspace workspace;
  private final InstantSource clock;
  private final Progress progress;
  private final Dialer dialer = new Dialer();

  /// Waits for another backup of the same job to end, a minute at most.
  public CaptureSession(BackupJob job, InstantSource clock, Progress progress) throws IOException {
    this.job = job;
    this.clock = clock;
    this.progress = progress;
    this.workspace = new Workspace(job.workspace());
  }

  /// Saves what happened since the last step, and takes the witness and base that are due.
  ///
  /// @return what was done, once the cluster's present revision is saved
  /// @throws Fault saying how far it came, if not that far
  public BackupReport step() throws IOException {
    try (Closeable _ = this::tidy) {
      return new Step(new Run(job, workspace, clock, progress), dialer).carryOut();
    }
  }

  private void tidy() throws IOException {
    dialer.tidy();
    workspace.emptyScratch();
  }

  @Override
  public void close() throws IOException {
    try (workspace) {
      dialer.close();
    }
  }
}
