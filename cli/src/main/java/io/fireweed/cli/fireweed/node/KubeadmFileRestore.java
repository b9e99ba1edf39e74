package io.fireweed.cli.fireweed.node;

import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.Configuration;
import io.fireweed.cli.fireweed.flags.Kits;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.recovery.build.NewMachine;
import io.fireweed.recovery.context.NodeOptions;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import io.fireweed.store.Persistence;
import java.io.IOException;
import java.util.Optional;

/// The first step of `fireweed node` on a kubeadm machine that has lost its files.
final class KubeadmFileRestore {
  private KubeadmFileRestore() {}

  /// Restores the files from the repository that the configuration names, or that the recovery kit
  /// names if there is no configuration.
  ///
  /// @param copy a directory to use instead of that repository
  static void ifNeeded(Invocation call, NodeOptions.Verb verb, Optional<String> copy)
      throws IOException {
    Optional<Settings> settings =
        Configuration.isFilledIn(call) ? Optional.of(Configuration.read(call)) : Optional.empty();
    Optional<String> location =
        settings.isPresent() ? Optional.of(settings.get().repository()) : Kits.findRepository(call);
    NewMachine.State state =
        settings.isPresent() ? NewMachine.stateOf(settings.get()) : NewMachine.State.BARE;
    if (location.isEmpty() || state == NewMachine.State.WHOLE) {
      return;
    }
    try (OpenRepository access =
        RepositoryFlags.open(
            call,
            copy.or(() -> location),
            settings,
            RepositoryFlags.patient(call, Persistence.Scope.DOWNLOADS))) {
      // If the backups have no such files, the command goes on and reports what is missing.
      boolean _ =
          new NewMachine(
                  access.recentCatalogOfOne(),
                  verb,
                  NodeVerbs.givenPeerUrls(call),
                  call.findText("history"),
                  call.pathFlag(Configuration.FLAG),
                  access.kitKeys(),
                  call.terminal().err()::println)
              .restoreFiles(call.now());
    } catch (Fault failure) {
      if (state == NewMachine.State.BARE) {
        throw failure.code().equals(Optional.of(Code.WRONG_MACHINE))
            ? NextSteps.withSteps(
                failure, NextSteps.diagnoseBlank(call, copy.orElse(location.get())))
            : failure;
      }
      call.terminal()
          .err()
          .println(
              "warning: "
                  + failure
                      .code()
                      .orElse(Code.FILES_NOT_SAVED)
                      .tag(
                          "this machine lacks files, and did not get them: "
                              + FailureText.of(failure)));
    }
  }
}
