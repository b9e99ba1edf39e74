package io.fireweed.backup.save.write;

import java.io.IOException;
import java.util.concurrent.Callable;

/// Runs a long operation on the store, such as an upload, and keeps saving new revisions meanwhile.
///
/// Over a slow connection, uploading a full snapshot (base) takes longer than a cluster keeps its
/// revisions. Each base would otherwise be followed by a gap, which needs the next base.
///
/// New revisions wait in the work directory during the upload of a first base, or of a base that
/// follows a gap or a change of users. No hash check is made during an upload, so `fireweed points`
/// may not list the last revisions before a base as proven; `fireweed verify` computes the exact
/// range.
public interface SlowStoreWork {
  /// Runs a long operation and returns its result. The operation runs on another thread, so it may
  /// use only the store.
  <T> T await(Callable<T> work) throws IOException;
}
