package io.fireweed.restore.point;

/// Wrong usage: the request makes no sense, whatever the files and repositories hold.
public final class BadRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  BadRequestException(String message) {
    super(message);
  }
}
