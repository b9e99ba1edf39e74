package io.fireweed.cli.fireweed.setup;

import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.hint.CallContext;
import io.fireweed.cli.fireweed.output.StoredText;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.cli.fireweed.repository.FilesVerbs;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.files.PointFiles;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.setup.init.MachineRestore;
import io.fireweed.setup.init.RepositoryPlace;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// `fireweed init REPO --restore-machine NAME`, which runs [MachineRestore].
record RestoredInit(Invocation call, WriteOut format, String location)
    implements MachineRestore.Caller {
  static final String FLAG = "restore-machine";
  static final String HISTORY = "history";

  static RestoredInit of(Invocation call, WriteOut format) {
    InitFlags.requireOnly(
        call,
        FLAG,
        Set.of(InitFlags.REPLACE, RepositoryFlags.IDENTITY, RepositoryFlags.CLUSTER, HISTORY));
    if (call.arguments().size() != 1
        || call.arguments().contains("")
        || call.text(FLAG).isEmpty()) {
      throw InitFlags.usage("--restore-machine requires the name of a member, and one REPO");
    }
    InitFlags.requireNamedKit(call);
    return new RestoredInit(call, format, RepositoryPlace.absolute(call.arguments().getFirst()));
  }

  ExitCode run() throws IOException {
    MachineRestore.Request request =
        new MachineRestore.Request(
            location, call.text(FLAG), call.findText(HISTORY), call.isOn(InitFlags.REPLACE));
    Settings settings = new MachineRestore(InitTerminal.context(call), request, this).run();
    if (settings.member().isPresent() || settings.kubeadm().isPresent()) {
      call.terminal()
          .err()
          .println(
              "next: if the cluster is lost and its machines have their old addresses, run on each of its machines: "
                  + command("node recover")
                  + "\nnext: otherwise, or if you do not know, ask: "
                  + command("doctor"));
    }
    return ExitCode.DONE;
  }

  @Override
  public OpenRepository open() throws IOException {
    return RepositoryFlags.open(
        call,
        Optional.of(location),
        Optional.empty(),
        RepositoryFlags.patient(call, Persistence.Scope.EVERYTHING));
  }

  @Override
  public void restored(MachineRestore.Restored restored) {
    PointFiles files = restored.files();
    FilesVerbs.printNotes(call, restored.restore());
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      out.println(
          new Json()
              .beginObject()
              .name("configuration")
              .value(InitFlags.file(call).toString())
              .name("machine")
              .value(files.machine())
              .name("written")
              .values(restored.written())
              .name("kept")
              .values(restored.kept())
              .end());
    } else {
      restored.written().forEach(path -> out.println("wrote  " + StoredText.shown(path)));
      restored.kept().forEach(path -> out.println("kept   " + StoredText.shown(path)));
      out.println("this machine has the configuration of " + files.told() + ", with " + location);
    }
  }

  private String command(String verb) {
    StringBuilder command = new StringBuilder("fireweed " + verb);
    call.all(RepositoryFlags.IDENTITY)
        .forEach(kit -> command.append(" --identity ").append(CallContext.kitWord(kit)));
    Stream.of(HISTORY, RepositoryFlags.CLUSTER, Configuration.FLAG)
        .filter(call::isGiven)
        .forEach(flag -> command.append(" --" + flag + " " + ShellWord.of(call.text(flag))));
    return command.toString();
  }
}
