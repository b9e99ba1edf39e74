package io.fireweed.recovery.settings;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.process.RunningMember;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Compares `member.data-dir` and `member.wal-dir` with the locks and open files of a running
/// member.
public record DirectoryCheck(Directories directories, Supplier<List<RunningMember>> running) {
  public static final String NAME_THE_NEWER =
      "name the newer of the two directories in member.data-dir and in etcd's --data-dir alike";

  /// {@return how the configured directories differ from those that the member uses}
  ///
  /// @param own a member that is known to run on this machine
  public Optional<Finding> findFlaw(Peer own) throws IOException {
    MemberDir place = directories.place();
    boolean hasDb = directories.isDbHeld();
    if (hasDb && directories.isLogHeld()) {
      return Optional.empty();
    }
    if (!hasDb && isDeleted()) {
      return Optional.of(
          new Finding(
              Code.DATA_DIR_EMPTY,
              "member.data-dir is %s, which was deleted under the running member %s"
                  .formatted(place.dataDir(), own.name()),
              Advice.of(
                      "its data ends with its process. If the other members have a quorum, replace this one: ")
                  .run("fireweed node join")
                  .and("; if not, on each machine: ")
                  .runAnywhere("fireweed node recover")));
    }
    Optional<MemberDir> real = findProcess(own).map(RunningMember::place);
    if (hasDb) {
      return Optional.of(
          new Finding(
              Code.WRONG_SETTING,
              "member.wal-dir is %s, but %s writes its log %s"
                  .formatted(
                      place.walDir(),
                      own.name(),
                      real.map(found -> "to " + found.walDir()).orElse("elsewhere")),
              "set member.wal-dir as etcd's --wal-dir, or leave both out"));
    }
    return Optional.of(
        new Finding(
            Code.WRONG_SETTING,
            "member.data-dir is %s, but %s runs on %s"
                .formatted(
                    place.dataDir(),
                    own.name(),
                    real.map(found -> found.dataDir().toString()).orElse("another directory")),
            "set member.data-dir as etcd's --data-dir"));
  }

  /// {@return whether a member still runs on files that were deleted from this directory}
  boolean isDeleted() {
    return running.get().stream()
        .anyMatch(one -> one.isDeleted() && one.runsOn(directories.place()));
  }

  /// {@return the process that has the configured db open, or else the process that writes the
  /// member's log}
  Optional<RunningMember> findProcess(Peer own) throws IOException {
    List<RunningMember> all = running.get();
    Optional<RunningMember> configured =
        all.stream().filter(one -> one.runsOn(directories.place())).findFirst();
    if (configured.isPresent()) {
      return configured;
    }
    List<RunningMember> fitting = new ArrayList<>();
    for (RunningMember one : all) {
      try {
        if (directories
            .findIdentity(one.place())
            .filter(found -> found.nodeId() == own.id())
            .isPresent()) {
          fitting.add(one);
        }
      } catch (IOException hidden) {
        // The process belongs to another user, or has just ended.
      }
    }
    return fitting.stream().findFirst().filter(_ -> fitting.size() == 1);
  }

  /// Refuses to start a member that already runs on another directory.
  public static void requireStopped(WalMetadata own, ClientProbe probe, Directories directories)
      throws IOException {
    Optional<ClientProbe.Responder> running = probe.find(own.clusterId(), own.nodeId());
    if (running.isPresent() && !directories.isInUse()) {
      throw new Finding(
              Code.WRONG_SETTING,
              "the member of %s is already running at %s on another directory"
                  .formatted(directories.place().dataDir(), running.get().endpoint()),
              "if this machine is a clone, correct cluster.endpoints and cluster.name. Else "
                  + NAME_THE_NEWER)
          .refusal();
    }
  }
}
