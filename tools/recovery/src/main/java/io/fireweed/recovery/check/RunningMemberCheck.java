package io.fireweed.recovery.check;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.disks.WriteComparison;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.probe.HashAgreement;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.recovery.settings.MemberCheck;
import io.fireweed.restore.plan.Peer;
import io.fireweed.restore.plan.Roster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Checks that `member.name` and `member.data-dir` describe a member that runs on this machine, and
/// that the serving cluster lists.
public record RunningMemberCheck(WaitContext context) {
  /// {@return what to wait for if the member with this name runs on another machine or directory}
  public Optional<WaitReason> findMismatch(ClientProbe probe, ClientProbe.Responder serving)
      throws IOException {
    List<Peer> voters = serving.voters();
    Optional<Peer> own =
        voters.stream().filter(voter -> voter.name().equals(context.machine().name())).findFirst();
    if (own.isEmpty() || probe.find(serving.clusterId(), own.get().id()).isEmpty()) {
      return Optional.empty();
    }
    if (!context.network().isLocal(own.get())) {
      return voters.stream()
          .filter(voter ->
              context.network().isLocal(voter)
                  && probe.find(serving.clusterId(), voter.id()).isEmpty())
          .findFirst()
          .map(here ->
              WaitReason.of(
                  Code.WRONG_SETTING,
                  Advice.of(
                      "for %s, whose address this machine has; correct member.name, which is %s"
                          .formatted(here.name(), context.machine().name()))));
    }
    long idle = idleRevision(serving.clusterId());
    if (idle == 0 || serving.findRevision().filter(revision -> revision < idle).isEmpty()) {
      return Optional.empty();
    }
    String found =
        "runs on another directory, while %s has later writes, up to revision %d"
            .formatted(context.machine().place().dataDir(), idle);
    String name = context.machine().name();
    Finding flaw =
        new Finding(Code.WRONG_SETTING, name + " " + found, DirectoryCheck.NAME_THE_NEWER);
    return Optional.of(
        WaitReason.of(
                Code.WRONG_SETTING,
                Advice.of(
                    "for %s on member.data-dir: it %s. Stop it, and %s"
                        .formatted(name, found, DirectoryCheck.NAME_THE_NEWER)))
            .withFlaw(() -> Optional.of(flaw)));
  }

  /// Objects if `--force-new-cluster` on another member seems to have removed this machine's
  /// member.
  public Optional<WaitReason> findForcedOut(
      ClientProbe probe, ClientProbe.Responder serving, Instant now) throws IOException {
    String name = context.machine().name();
    MemberDir place = context.machine().place();
    boolean isForcedOut =
        serving.members().stream().noneMatch(member -> List.of("", name).contains(member.getName()))
            && Files.isReadable(place.walDir())
            && holds(serving.clusterId())
            && context.directories().isRecent(place, now)
            && WriteComparison.mayBeForced(
                context.directories().findIdentity(),
                context.directories().findVoters(place),
                serving.voters());
    if (!isForcedOut || probe.findSplit(serving.clusterId()).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        WaitReason.of(
            Code.DATA_DIR_OUTDATED,
            Advice.of(
                    "for %s, which the cluster no longer lists, as after --force-new-cluster; %s may have writes that it lacks. Compare them, and bring it in: "
                        .formatted(name, place.dataDir()))
                .run("fireweed node join")));
  }

  private boolean holds(long cluster) throws IOException {
    return context
        .directories()
        .findIdentity()
        .filter(own -> own.clusterId() == cluster)
        .isPresent();
  }

  /// Returns the revision of the data directory if it belongs to the given cluster and no member
  /// uses it, and otherwise 0.
  private long idleRevision(long cluster) {
    try {
      return MemberCheck.isOpen(context.machine().place().dataDir())
              && !context.directories().isInUse()
              && holds(cluster)
          ? context.directories().findRoster().map(Roster::revision).orElse(0L)
          : 0;
    } catch (IOException failure) {
      context.warnUnlessDenied(failure);
      return 0;
    }
  }

  /// Warns of a wrong `member.data-dir`, which is harmless now but would break the next recovery.
  public void warnOfDirectory(ClientProbe probe, HashAgreement agreed) {
    Optional<Peer> own =
        probe.responders().stream()
            .filter(responder -> responder.clusterId() == agreed.cluster().value())
            .limit(1)
            .flatMap(responder -> responder.voters().stream())
            .filter(voter ->
                voter.name().equals(context.machine().name()) && context.network().isLocal(voter))
            .findFirst();
    try {
      if (own.isPresent()
          && agreed.names().contains(context.machine().name())
          && MemberCheck.isOpen(context.machine().place().dataDir())) {
        new DirectoryCheck(context.directories(), List::of)
            .findFlaw(own.get())
            .ifPresent(flaw ->
                context
                    .waiter()
                    .warn(
                        flaw.code(), Advice.of(flaw.message() + "; see: ").run("fireweed doctor")));
      }
    } catch (IOException failure) {
      context.warnUnlessDenied(failure);
    }
  }
}
