package io.fireweed.recovery.node;

import io.fireweed.archive.object.HistoryRecord;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.directory.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Puts a newly built member into the data directory, and keeps the old directory beside it.
final class MemberInstaller {
  private final CommandContext context;
  private final List<Path> kept = new ArrayList<>();

  MemberInstaller(CommandContext context) {
    this.context = context;
  }

  /// {@return where the old directories are now}
  List<Path> kept() {
    return List.copyOf(kept);
  }

  /// The kubelet keeps restarting a failed member, even while its directory is being replaced.
  void stopStaticPod() throws IOException {
    if (context.machine().findKubeadm().isPresent()) {
      context.process().stop();
    }
  }

  void install(MemberDir stage, String plan, String tag, List<String> urls) throws IOException {
    context.directories().writeNote(new Directories.Note(plan, HistoryRecord.newId(), urls));
    replace(stage, tag);
  }

  void replace(MemberDir stage, String tag) throws IOException {
    if (context.directories().isInUse()) {
      context.process().stop();
    }
    kept.addAll(context.directories().replace(stage, tag));
    kept.forEach(path -> context.waiter().say("the old directory is kept as " + path));
  }
}
