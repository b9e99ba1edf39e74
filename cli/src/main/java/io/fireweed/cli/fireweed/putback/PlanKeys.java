package io.fireweed.cli.fireweed.putback;

import io.fireweed.archive.object.Keys;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.command.PipedInputs;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.format.text.RawWords;
import io.fireweed.format.text.ShellWord;
import io.fireweed.restore.repository.KitText;
import io.fireweed.settings.Settings;
import io.fireweed.undo.changes.CommandWords;
import io.fireweed.undo.putback.SavedPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The identities of a call of `put-back`, which encrypt and open its plans and undo files.
///
/// @param flags name them in a printed command, each after a blank
record PlanKeys(Keys keys, String flags) {
  /// @param location the repository or file of the point; empty for a plan
  static PlanKeys of(Invocation call, TargetCluster cluster, String location) throws IOException {
    Optional<Settings> settings =
        cluster
            .settings()
            .or(() ->
                location.isEmpty() || call.isGiven(Configuration.FLAG)
                    ? RepositoryFlags.findUsualSettings(call)
                    : RepositoryFlags.usualSettings(call, location));
    Keys keys = settings.map(Settings::keys).orElse(Keys.NONE);
    StringBuilder flags = new StringBuilder();
    // A snapshot needs no kit, so the variable may name one that is absent or has no keys.
    boolean isGiven = call.isGiven(RepositoryFlags.IDENTITY);
    for (String name :
        Kits.names(
            call, settings.map(Settings::environment).orElse(call.terminal().environment()))) {
      boolean isPipe = PipedInputs.isPipe(name);
      if (isGiven || isPipe || Files.exists(RawWords.path(name))) {
        KitText kit = Kits.readOne(call.terminal(), name);
        if (isGiven || !kit.keys().identities().isEmpty()) {
          keys = keys.withIdentityFile(kit.text(), kit.name());
          flags
              .append(" --identity ")
              .append(
                  isPipe ? CommandWords.KIT : ShellWord.of(RawWords.path(name).toAbsolutePath()));
        }
      }
    }
    return new PlanKeys(keys, flags.toString());
  }

  SavedPlan at(Path file) {
    return new SavedPlan(file, keys);
  }
}
