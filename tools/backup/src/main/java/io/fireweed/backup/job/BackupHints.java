package io.fireweed.backup.job;

import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.client.EtcdctlFlags;
import io.fireweed.format.fault.Advice;

/// The hints that several findings share.
public final class BackupHints {
  /// The hint for a cluster that contradicts other backups under its name.
  public static final Advice ACCEPT =
      Advice.of(
              "if the running cluster is the one that counts, accept it; this shows what that gives up: ")
          .run("fireweed accept -c FILE");

  /// The hint for an extract that was restored under a cluster id which a recovery has replaced.
  public static final String NEW_TOKEN =
      "this cluster was restored from an extract with the old cluster's token, which gave it the old id. Stop its members, extract again, and restore that file with a new --initial-cluster-token";

  /// The hint for machines that encrypt to a retired key, or to different keys.
  public static final Advice SWITCH_KEYS =
      Advice.of(
              "on each machine, run the line that was printed with the newest recovery kit, or give it the kit's lines that begin with #>: ")
          .runAnywhere("fireweed rekey --identity FILE");

  private BackupHints() {}

  /// {@return the hint for a member whose data differs from the others'}
  public static Advice compareMembers(LiveCluster cluster) {
    return Advice.of("a member may be corrupt; compare them with: ")
        .run(
            "etcdctl endpoint hashkv "
                + EtcdctlFlags.of(
                    cluster.options(),
                    cluster.voters().stream().map(AnsweringMember::endpoint).toList()));
  }
}
