package io.fireweed.cli.packaging;

import io.fireweed.cli.command.Command;
import io.fireweed.cli.command.Completion;
import io.fireweed.cli.command.ManualPage;
import io.fireweed.cli.etcd.EtcdHelp;
import io.fireweed.cli.etcdctl.EtcdCtl;
import io.fireweed.cli.etcdutl.EtcdUtl;
import io.fireweed.cli.fireweed.Fireweed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// `SharedFiles FOLDER VERSION`: manual pages and completion, laid out as in `/usr/share`.
final class SharedFiles {
  private SharedFiles() {}

  static void main(String[] args) throws IOException {
    Path share = Path.of(args[0]);
    List<Command> programs =
        List.of(EtcdHelp.program(), EtcdCtl.program(), EtcdUtl.program(), Fireweed.program());
    for (Command program : programs) {
      String name = program.name();
      String others =
          programs.stream()
              .map(Command::name)
              .filter(other -> !other.equals(name))
              .collect(Collectors.joining("(1), ", "", "(1)"));
      write(share, "man/man1", name + ".1", ManualPage.of(program, "Fireweed " + args[1], others));
      write(share, "bash-completion/completions", name, Completion.script("bash", program));
      write(share, "fish/vendor_completions.d", name + ".fish", Completion.script("fish", program));
      // zsh runs the file at the first Tab, which wants its answer too.
      String zsh =
          "#compdef %1$s\n%2$s_bash_complete -F _%1$s_complete\n"
              .formatted(name, Completion.script("zsh", program));
      write(share, "zsh/vendor-completions", "_" + name, zsh);
    }
  }

  private static void write(Path share, String folder, String name, String text)
      throws IOException {
    Files.writeString(Files.createDirectories(share.resolve(folder)).resolve(name), text);
  }
}
