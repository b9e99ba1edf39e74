package io.fireweed.store;

import java.io.IOException;
import java.time.Duration;

/// The Object Lock that a location asks for.
public interface ObjectLocks {
  /// {@return for how long a write locks its object}
  Duration period();

  /// Locks an object as if it were written now. A longer lock stays, and a missing object is
  /// ignored.
  void extend(String name) throws IOException;
}
