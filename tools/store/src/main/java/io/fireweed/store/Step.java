package io.fireweed.store;

import java.io.IOException;

/// Input or output that can be done again.
public interface Step<T> {
  T run() throws IOException;
}
