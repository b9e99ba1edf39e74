package io.fireweed.cli.fireweed.setup;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.KeyFlags;
import io.fireweed.archive.object.Repository;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.PipedInputs;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.output.RemarkPrinter;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.Json;
import io.fireweed.format.text.RawWords;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.Settings;
import io.fireweed.settings.WritingKeys;
import io.fireweed.setup.kit.RecoveryKit;
import io.fireweed.setup.rekey.KeySwitch;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `fireweed rekey` without `--output`, which runs [KeySwitch] on this machine's configuration.
record MachineRekey(Invocation call, WriteOut format) {
  /// @param recipients none if the keys are those of `--identity`
  void run(List<String> recipients) throws IOException {
    Settings settings = Configuration.read(call);
    Path file = call.pathFlag(Configuration.FLAG);
    KeySwitch keys = new KeySwitch(file, settings);
    Optional<Path> wholeKit = Optional.empty();
    boolean hasChanged;
    if (recipients.isEmpty()) {
      List<KitText> kits = Kits.read(call, Kits.names(call, Map.of()));
      WritingKeys newest = RecoveryKit.keysIn(kits);
      wholeKit =
          kits.stream()
              .filter(kit -> kit.keys().writing().equals(Optional.of(newest)))
              .filter(kit -> kit.keys().opensNew())
              .map(kit -> RawWords.path(kit.name()).toAbsolutePath().normalize())
              .filter(path -> !PipedInputs.isPipe(path.toString()) && Files.isRegularFile(path))
              .findFirst();
      hasChanged = keys.toKit(newest, wholeKit, findFlags(settings));
    } else {
      hasChanged = keys.toRecipients(recipients, findFlags(settings));
    }
    print(file, hasChanged);
    if (keys.hasIdentityFile()) {
      RemarkPrinter.note(
          call,
          wholeKit
              .map(
                  kit -> Advice.of("the agent reads " + kit + " for each drill, so leave it there"))
              .orElse(
                  Advice.of(
                          "encryption.identity-file needs the new kit too, with the secret key of a recipient in it; put it here, and run: ")
                      .run("fireweed rekey --identity KIT")));
    }
  }

  /// A repository that is down must not keep a machine on the old key.
  private Optional<KeyFlags> findFlags(Settings settings) {
    try (ObjectStore store = Stores.open(settings.repository(), settings.environment())) {
      return Optional.of(
          Catalog.readRecent(new Repository(store, settings.keys()), "").requireAny().keyFlags());
    } catch (Fault | IOException unread) {
      Finding skipped =
          new Finding(
              Code.CHECK_SKIPPED,
              "the key was not compared with the repository: " + FailureText.of(unread),
              "run this command again when the repository answers");
      call.terminal().err().println(skipped.asWarning());
      return Optional.empty();
    }
  }

  private void print(Path file, boolean hasChanged) {
    PrintStream out = call.terminal().out();
    if (format == WriteOut.JSON) {
      out.println(
          new Json()
              .beginObject()
              .name("configuration")
              .value(file.toString())
              .name("changed")
              .value(hasChanged)
              .end());
    } else if (hasChanged) {
      out.println(file + " has the new key; a running agent follows by itself");
    } else {
      out.println(file + " already has that key; to make another, give --identity and --output");
    }
  }
}
