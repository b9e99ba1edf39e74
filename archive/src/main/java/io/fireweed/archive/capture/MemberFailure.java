package io.fireweed.archive.capture;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;

/// One member did not do, so the next may be tried. Failures of store and disk are never this.
final class MemberFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Fault fault;

  MemberFailure(Fault fault) {
    super(fault.getMessage(), fault);
    this.fault = fault;
  }

  MemberFailure(String message) {
    this(new UnavailableException(message));
  }

  Fault fault() {
    return fault;
  }
}
