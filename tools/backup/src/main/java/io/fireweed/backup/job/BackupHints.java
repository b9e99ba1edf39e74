package io.fireweed.backup.job;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.backup.connect.AnsweringMember;
import io.fireweed.backup.connect.LiveCluster;
import io.fireweed.client.EtcdctlFlags;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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

  /// {@return hints for the clusters whose backups are behind} Without a configuration, nothing
  /// tells whether such a cluster still exists. If all are behind, an outage is likely, so no hint
  /// leads to a deletion.
  public static List<Advice> ifRemoved(Catalog all, List<String> behind) {
    return !behind.isEmpty() && behind.size() == all.clusters().size()
        ? List.of(
            Advice.of(
                "if no cluster uses this repository any more, stop monitoring it; its backups stay restorable"))
        : behind.stream().map(name -> ifRemoved(all.ofCluster(Optional.of(name)))).toList();
  }

  private static Advice ifRemoved(Catalog catalog) {
    return Advice.of(
            "if %s was removed on purpose, run this command once for each other cluster, with --cluster NAME. Or delete its backups; this shows what would go: "
                .formatted(Bytes.ofUtf8(catalog.clusters().getFirst())))
        .run(
            "fireweed expire REPO"
                + catalog.folders().stream()
                    .map(folder -> " --history " + ShellWord.of(folder.id()))
                    .distinct()
                    .collect(Collectors.joining()));
  }
}
