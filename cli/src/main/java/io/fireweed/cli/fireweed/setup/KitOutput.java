package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.text.Json;
import io.fireweed.setup.init.KitReceiver;
import io.fireweed.setup.init.RepositoryPlace;
import io.fireweed.setup.kit.RecoveryKit;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/// Hands the recovery kit over, on standard output or in the file of `--output`.
record KitOutput(Invocation call, WriteOut format) implements KitReceiver {
  static final String USUAL_KIT = "recovery-kit.txt";

  @Override
  public void receive(RecoveryKit kit, List<RepositoryPlace> places) throws IOException {
    boolean toFile = call.isGiven(InitFlags.OUTPUT);
    if (!toFile && kit.identity().isPresent() && call.terminal().isOutDiscarded()) {
      throw InitFlags.usage(
          "the recovery kit would go to /dev/null, with the only key that decrypts the backups; no repository was made\nhint: add --output "
              + USUAL_KIT);
    }
    String text =
        kit.text(
            toFile ? String.valueOf(call.pathFlag(InitFlags.OUTPUT).getFileName()) : USUAL_KIT);
    if (toFile) {
      kit.writeTo(call.pathFlag(InitFlags.OUTPUT));
    }
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      for (RepositoryPlace place : places) {
        out.println(
            new Json()
                .beginObject()
                .name("repository")
                .value(place.location())
                .name("created")
                .value(place.isNew())
                .name("encrypted")
                .value(kit.keys().isPresent())
                .name(toFile ? InitFlags.OUTPUT : "kit")
                .value(toFile ? call.text(InitFlags.OUTPUT) : text)
                .end());
      }
    } else if (!toFile) {
      out.print(text);
    }
    if (out.checkError()) {
      throw new IOException(
          "cannot print the recovery kit, because standard output is closed or full; no repository was made");
    }
  }
}
