package io.fireweed.recovery.check;

import io.fireweed.api.rpc.Member;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.schema.ClusterId;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.wal.WalMetadata;
import io.fireweed.recovery.directory.Directories;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.restore.plan.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Checks that the data directory holds this machine's member of the cluster at
/// `cluster.endpoints`. It reads no backups.
///
/// @param own the ids in the data directory
public record MembershipCheck(LocalMember member, WalMetadata own) {
  /// Refuses the directory of another member, because two members with one id would vote twice.
  public void requireOwn(List<Peer> voters) {
    Optional<Peer> held = voters.stream().filter(voter -> voter.id() == own.nodeId()).findFirst();
    if (held.filter(voter -> !voter.name().equals(member.machine().name())).isPresent()
        && Peer.names(voters).contains(member.machine().name())) {
      throw new Finding(
              Code.WRONG_MACHINE,
              "cannot start %s: member.data-dir, %s, is the directory of %s"
                  .formatted(
                      member.machine().name(),
                      member.machine().place().dataDir(),
                      held.get().name()),
              Advice.of("correct member.name or member.data-dir; if it is a copy, replace it: ")
                  .run("fireweed node join"))
          .refusal();
    }
  }

  /// Refuses to start a cluster that is down while another cluster answers at its endpoints.
  public void requireNoOtherCluster(ClientProbe probe) {
    Optional<String> other = probe.findOther(own.clusterId(), member.client().endpoints());
    if (other.isPresent()) {
      throw new Finding(
              Code.TWO_CLUSTERS,
              "cannot start on %s, which belongs to cluster %s: %s"
                  .formatted(
                      member.machine().place().dataDir(),
                      new ClusterId(own.clusterId()),
                      other.get()),
              Advice.of("if that one counts: ")
                  .run("fireweed node join")
                  .and(
                      ". If not, stop it and keep its data directories, or correct the endpoints; then run the command again"))
          .refusal();
    }
  }

  /// Refuses a member that was removed, which would only exit again. If it has also run with
  /// `--force-new-cluster`, it would crash the other members.
  public void requireListed(ClientProbe.Responder serving) {
    List<Member> members = serving.members();
    if (!members.isEmpty() && members.stream().noneMatch(one -> one.getID() == own.nodeId())) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "cannot start on %s: the cluster at %s no longer lists its member %s"
                  .formatted(
                      member.machine().place().dataDir(),
                      serving.endpoint(),
                      new MemberId(own.nodeId())),
              Advice.of("replace it: ").run("fireweed node join"))
          .refusal();
    }
  }

  /// Stops the started member again if it does not use the configured data directory.
  public void requireRunningOn(Directories directories) throws IOException {
    if (!directories.isInUse()) {
      throw member.stopAgain(
          own,
          new Finding(
              Code.WRONG_SETTING,
              "member.start has started %s on another directory than %s"
                  .formatted(member.machine().name(), member.machine().place().dataDir()),
              DirectoryCheck.NAME_THE_NEWER));
    }
  }
}
