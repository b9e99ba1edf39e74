package io.fireweed.server.transport;

import java.io.EOFException;

/// What a log says of a failure.
final class Words {
  private Words() {}

  static String of(Throwable failure) {
    String message = failure.getMessage();
    if (failure instanceof EOFException) {
      return message == null ? "EOF" : message;
    }
    return message == null ? failure.getClass().getSimpleName() : message;
  }
}
