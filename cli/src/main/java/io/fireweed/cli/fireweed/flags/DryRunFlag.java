package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;

/// `--dry-run`.
public final class DryRunFlag {
  public static final String NAME = "dry-run";

  private DryRunFlag() {}

  public static Flag flag() {
    return Flag.onOff(NAME, "print what would be done, and write nothing");
  }

  public static boolean isOn(Invocation call) {
    return call.isOn(NAME);
  }
}
