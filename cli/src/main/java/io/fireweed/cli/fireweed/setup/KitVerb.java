package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ArgumentCount;
import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Flag;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.Humanize;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ShellWord;
import io.fireweed.settings.PortableSettings;
import io.fireweed.setup.kit.InstallKit;
import io.fireweed.setup.kit.Installation;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// `fireweed kit`.
public final class KitVerb {
  private static final String DETAILS =
      """
      Packs the programs, a Java runtime, the configuration, the systemd units and, if the
      repository needs it, rclone. On each machine, unpack the archive and run ./install as root:
      it needs no network, package manager or JDK, and starts nothing. It enables the guard of etcd;
      ./install --name NAME gives the machine its own member.name. It installs both the agent and the
      timer; ./install --enable agent, or --enable timer, chooses one. An agent that runs is
      restarted with the new programs.

      The archive holds the configuration's passwords and credentials, but never an age identity.
      """;

  private KitVerb() {}

  public static Command command() {
    return new Command(
        "kit",
        "",
        "Packs an archive that sets up backups on other machines",
        DETAILS,
        List.of(
            Configuration.flag(),
            Flag.string(
                "rclone-conf",
                "",
                "the `file` of rclone to pack (default that of the configuration)"),
            Flag.string("output", "kit.tar.gz", "the `file` to write").orShort("o")),
        new Command.Body.Leaf(new ArgumentCount.None(), KitVerb::run));
  }

  private static ExitCode run(Invocation call) throws IOException {
    WriteOut format = WriteOut.of(call);
    Optional<Path> rcloneConf =
        call.isGiven("rclone-conf") ? Optional.of(call.pathFlag("rclone-conf")) : Optional.empty();
    PortableSettings settings =
        Configuration.read(
            call, (file, environment) -> PortableSettings.of(file, environment, rcloneConf));
    Path output = call.pathFlag("output");
    if (Files.exists(output)) {
      throw new RefusedException(
          output + " already exists", "remove it, or name another with --output");
    }
    List<String> notes =
        new InstallKit(Installation.running(), settings).write(output, call.clock());
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      Json json =
          new Json()
              .beginObject()
              .name("output")
              .value(output.toString())
              .name("bytes")
              .value(Files.size(output))
              .name("notes")
              .values(notes);
      out.println(json.end());
      return ExitCode.DONE;
    }
    out.println(
        "wrote "
            + output
            + ": "
            + Humanize.bytes(Files.size(output))
            + ", with "
            + String.join(", ", settings.files().keySet()));
    notes.forEach(note -> out.println("note: " + note));
    out.println(
        "on each machine, as root: tar -xzf "
            + ShellWord.of(String.valueOf(output.getFileName()))
            + " && ./install"
            + (settings.settings().member().isPresent() ? " --name NAME" : ""));
    return ExitCode.DONE;
  }
}
