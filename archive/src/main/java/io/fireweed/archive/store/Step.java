package io.fireweed.archive.store;

import java.io.IOException;

/// Input or output that can be done again.
interface Step<T> {
  T run() throws IOException;
}
