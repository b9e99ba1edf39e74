package io.fireweed.cli.fireweed.flags;

import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.util.Optional;

/// The flag `--machine-id`.
public final class MachineFlag {
  public static final String ID = "machine-id";

  private MachineFlag() {}

  public static Flag flag() {
    return Flag.string(
        ID, "", "this machine's folder in the repository (default systemd's machine `id`)");
  }

  /// {@return the id of this machine; a mistake in it counts as wrong usage}
  public static String id(Invocation call, Settings settings) throws IOException {
    try {
      return ThisMachine.id(
          call.isGiven(ID) ? Optional.of(call.text(ID)) : ThisMachine.findConfiguredId(settings),
          text -> RemarkPrinter.note(call, text));
    } catch (RefusedException mistake) {
      throw Configuration.usage(mistake);
    }
  }
}
