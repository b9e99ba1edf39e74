package io.fireweed.store;

import java.io.IOException;

/// An upload or download did not have the bytes that were announced or requested.
///
/// Its message may be shown to users, unlike that of a library, which may quote a signed URL.
public final class IncompleteTransferException extends IOException {
  private static final long serialVersionUID = 1L;

  public IncompleteTransferException(String message) {
    super(message);
  }
}
