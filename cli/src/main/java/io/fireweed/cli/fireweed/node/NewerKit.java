package io.fireweed.cli.fireweed.node;

import io.fireweed.cli.command.CommandFailure;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.format.fault.Fault;
import io.fireweed.setup.rekey.KeySwitch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Switches a machine that has missed a change of keys, when `fireweed node` is given the new kit.
final class NewerKit {
  private NewerKit() {}

  /// A failure never stops a recovery. The machine's next backup raises the alarm.
  static void follow(Invocation call) {
    Path file = call.pathFlag(Configuration.FLAG);
    try {
      List<String> names = Kits.names(call, call.terminal().environment());
      if (!names.isEmpty()
          && Files.isRegularFile(file)
          && KeySwitch.follow(file, Configuration.read(call), Kits.read(call, names))) {
        RemarkPrinter.note(call, file + " had a retired key, and now has that of the recovery kit");
      }
    } catch (Fault | IOException | CommandFailure unchanged) {
      // If the command needs what could not be read, it says so itself.
    }
  }
}
