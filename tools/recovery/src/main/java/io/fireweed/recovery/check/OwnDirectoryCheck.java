package io.fireweed.recovery.check;

import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.recovery.context.CommandContext;
import io.fireweed.recovery.context.DbOperations;
import io.fireweed.recovery.probe.ClientProbe;
import io.fireweed.recovery.settings.DirectoryCheck;
import io.fireweed.recovery.settings.IdentityCheck;
import java.io.IOException;
import java.util.Optional;

/// Refuses to start a member if etcd would not use the configured data directory, or if that
/// directory's log does not fit its db or its cluster.
public record OwnDirectoryCheck(CommandContext context) {
  /// Refuses if etcd would start on another directory than the configured data directory, because
  /// all start checks would then have examined the wrong directory.
  public void requireStartedHere() throws IOException {
    Optional<Finding> elsewhere =
        new IdentityCheck(context)
            .findStartedElsewhere(context.directories().findWholeIdentity().orElseThrow().nodeId());
    if (elsewhere.isPresent()) {
      throw new Finding(
              Code.WRONG_SETTING, elsewhere.get().message(), DirectoryCheck.NAME_THE_NEWER)
          .refusal();
    }
    Optional<Finding> other = context.process().findOtherDirectory();
    if (other.isPresent()) {
      throw other.get().refusal();
    }
  }

  /// Refuses a WAL that is damaged or does not belong to the db. etcd would mistake a gap in the
  /// WAL for its end, and drop the rest. etcd would also apply an old WAL to a restored db again,
  /// with different results.
  public void requireOwnLog() throws IOException {
    MemberDir place = context.machine().place();
    DbOperations.Misfit misfit = context.dbOperations().findMisfit(place).orElse(null);
    if (misfit instanceof DbOperations.Misfit.DamagedLog(String reason)) {
      throw new Finding(
              Code.DATA_DIR_DAMAGED,
              "the log in %s is damaged (%s), and etcd could drop writes if it started"
                  .formatted(place.walDir(), reason),
              Advice.of(
                      "if the cluster runs, or the other members can start it, replace this one: ")
                  .run("fireweed node join --directory ignore")
                  .and(". If not, on each machine: ")
                  .runAnywhere("fireweed node recover")
                  .and(". To start it all the same, and maybe lose writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
    if (misfit instanceof DbOperations.Misfit.OtherDb(String reason)) {
      throw new Finding(
              Code.DATA_DIR_DAMAGED,
              "%s does not match the log in %s: %s, as after a restore beside the old log"
                  .formatted(place.db(), place.walDir(), reason),
              Advice.of("if the cluster runs: ")
                  .run("fireweed node join")
                  .and(
                      ". If not, move %s to another disk and keep the log, which may have the newest writes; then on each machine: "
                          .formatted(
                              place.equals(MemberDir.of(place.dataDir()))
                                  ? place.db()
                                  : place.memberDir()))
                  .runAnywhere("fireweed node recover")
                  .and(". To start it all the same, and maybe lose writes: ")
                  .run("fireweed node start --accept-other-history"))
          .refusal();
    }
  }

  public void requireSameLog(ClientProbe.Responder serving) throws IOException {
    if (context.directories().findRaftPosition().filter(serving::isInOtherLogThan).isPresent()) {
      throw new Finding(
              Code.DATA_DIR_OUTDATED,
              "%s has another raft log than the cluster at %s, as after etcdutl snapshot restore; it could win an election, and undo the writes since"
                  .formatted(context.machine().place().dataDir(), serving.endpoint()),
              Advice.of("replace this member: ").run("fireweed node join"))
          .refusal();
    }
  }
}
