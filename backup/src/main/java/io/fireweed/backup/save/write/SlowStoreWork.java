package io.fireweed.backup.save.write;

import java.io.IOException;
import java.util.concurrent.Callable;

/// Runs what keeps the store busy for long, and sees to it that revisions are saved meanwhile.
///
/// A base over a thin line takes longer than a cluster keeps its revisions. Without this, each base
/// would be followed by a hole and the next base.
///
/// While the first base is uploaded, or one that follows a hole or a change of users, new revisions
/// wait in the work directory. No witness is taken during an upload, so `points` may not list the
/// last revisions before a base as proven; `verify` computes the exact range.
public interface SlowStoreWork {
  /// {@return what the work gives} It runs on another thread, and may use only the store.
  <T> T await(Callable<T> work) throws IOException;
}
