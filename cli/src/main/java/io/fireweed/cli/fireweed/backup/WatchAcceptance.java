package io.fireweed.cli.fireweed.backup;

import io.fireweed.agent.status.WatchState;
import io.fireweed.backup.job.BackupJob;
import io.fireweed.cli.command.ExitCode;
import io.fireweed.cli.command.Invocation;
import io.fireweed.cli.fireweed.flags.MachineFlag;
import io.fireweed.cli.fireweed.flags.RepositoryFlags;
import io.fireweed.cli.fireweed.output.WriteOut;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.Json;
import io.fireweed.recovery.backup.ThisMachine;
import io.fireweed.restore.folder.FollowedCluster;
import io.fireweed.restore.repository.OpenRepository;
import io.fireweed.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// `fireweed accept` for an agent that watches snapshots: it goes on with the cluster as the newest
/// snapshot shows it. Only the work directory is changed.
record WatchAcceptance(Invocation call, Settings settings, String cluster, boolean isConfirmed) {
  ExitCode run() throws IOException {
    WriteOut format = WriteOut.of(call);
    String location;
    try (OpenRepository open = RepositoryFlags.open(call)) {
      location = open.repository().store().location();
    }
    Path workspace =
        BackupJob.workspace(
            ThisMachine.workDir(settings), cluster, MachineFlag.id(call, settings), location);
    Optional<WatchState> state = WatchState.find(workspace);
    Optional<FollowedCluster.Conflict> conflict = state.flatMap(WatchState::conflict);
    boolean isChanged = isConfirmed && conflict.isPresent();
    if (isChanged) {
      state.orElseThrow().accepted().store(workspace);
    }
    switch (format) {
      case TABLE -> call.terminal().out().println(words(conflict));
      case JSON -> {
        Json json = new Json().beginObject().name("repository").value(location);
        conflict.ifPresent(one -> json.name("revision").value(one.rival().traits().revision()));
        call.terminal().out().println(json.name("changed").value(isChanged).end());
      }
    }
    return ExitCode.DONE;
  }

  private Advice words(Optional<FollowedCluster.Conflict> conflict) {
    if (conflict.isEmpty()) {
      return Advice.of(
          "nothing to accept: the agent knows of no snapshot that contradicts the earlier ones");
    }
    Advice cause = Advice.of(conflict.get().text());
    return isConfirmed
        ? cause.and("\naccepted; the alarm ends when the agent next looks at the folder")
        : cause
            .and("\nnothing was changed; to watch the cluster as it is now: ")
            .run("fireweed accept -c FILE --confirm");
  }
}
