package io.fireweed.undo.putback;

import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;

/// Hears what becomes of each key.
public interface PutBackListener {
  /// @param reason empty if the verdict says all; not yet fit for a terminal
  void hear(Bytes key, Verdict verdict, String reason);

  Progress progress();
}
