package io.fireweed.backup.connect;

import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.UnavailableException;

/// One member failed, so the next may be tried. Failures of the store or the disk are never of this
/// type.
public final class MemberFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Fault fault;

  public MemberFailure(Fault fault) {
    super(fault.getMessage(), fault);
    this.fault = fault;
  }

  public MemberFailure(String message) {
    this(new UnavailableException(message));
  }

  public Fault fault() {
    return fault;
  }
}
