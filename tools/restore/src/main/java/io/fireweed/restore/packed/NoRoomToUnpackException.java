package io.fireweed.restore.packed;

import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Advising;
import java.io.IOException;

/// The temporary folder is too small for an unpacked snapshot.
public final class NoRoomToUnpackException extends IOException implements Advising {
  private static final long serialVersionUID = 1L;

  private final Advice statement;

  public NoRoomToUnpackException(Advice statement) {
    super(statement.text());
    this.statement = statement;
  }

  @Override
  public Advice statement() {
    return statement;
  }
}
