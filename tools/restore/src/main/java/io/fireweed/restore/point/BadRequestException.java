package io.fireweed.restore.point;

/// What was asked for makes no sense, whatever files and repositories hold: wrong usage.
public final class BadRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  BadRequestException(String message) {
    super(message);
  }
}
