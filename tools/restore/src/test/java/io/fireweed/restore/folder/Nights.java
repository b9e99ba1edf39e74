package io.fireweed.restore.folder;

import io.fireweed.fixtures.ClusterPlan;
import io.fireweed.fixtures.EtcdPrograms;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.format.bbolt.BulkOptions;
import io.fireweed.format.bbolt.BulkWriter;
import io.fireweed.format.disk.DiskFile;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.MemberId;
import io.fireweed.format.schema.MemberRow;
import io.fireweed.format.schema.MetaKey;
import io.fireweed.format.schema.MetaRows;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// The snapshots of two clusters that have the same keys, as two of Kubernetes do.
///
/// | name | snapshot |
/// |---|---|
/// | `a-1` to `a-6` | six nights of the member `node1`, at the revisions 9 to 19 |
/// | `b-1` to `b-6` | six nights of the member `other1` |
/// | `a-reset` | `a-6` with one more write, and with a new member |
/// | `a-wiped` | the member of `a` without any key |
/// | `a-twin` | another cluster with the member id of `a` |
final class Nights {
  private static final Map<String, String> MEMBERS =
      Map.of("a", "node1-5f3a9c1e", "b", "other1-0c0ffee0");

  private Nights() {}

  private record Put(String key, String value) {}

  /// The first value is large and random, so that all nights have about one length, also packed.
  private static List<Put> puts(String cluster, int nightCount) {
    byte[] large = new byte[20_000];
    new Random(cluster.hashCode()).nextBytes(large);
    List<Put> puts = new ArrayList<>();
    puts.add(new Put("/registry/ranges", HexFormat.of().formatHex(large)));
    for (String key : List.of("default", "kube-system", "roles", "nodes", "services")) {
      puts.add(new Put("/registry/" + key, "uid-" + cluster + key));
    }
    for (int night = 1; night <= nightCount; night++) {
      puts.add(new Put("/night", "" + night));
      puts.add(new Put("/events/" + cluster + night, "x"));
    }
    return puts;
  }

  /// @return the nights of `a` and `b`, as `etcdctl snapshot save` writes them
  static Map<String, byte[]> ofRealEtcd(Path folder) throws IOException {
    Map<String, byte[]> all = new HashMap<>();
    for (String cluster : MEMBERS.keySet()) {
      ClusterPlan.Member free = ClusterPlan.of(1).members().getFirst();
      ClusterPlan plan =
          new ClusterPlan(
              cluster,
              List.of(
                  new ClusterPlan.Member(
                      MEMBERS.get(cluster), free.clientUrl(), free.peerUrl(), free.metricsUrl())));
      try (RealEtcd etcd =
          RealEtcd.start(EtcdPrograms.assumeAny().getFirst(), plan, folder.resolve(cluster))) {
        for (Put put : puts(cluster, 6)) {
          etcd.etcdctl("put", put.key(), put.value()).requireSuccess();
          if (put.key().startsWith("/events/")) {
            String name = cluster + "-" + put.key().charAt(put.key().length() - 1);
            etcd.etcdctl("snapshot", "save", folder.resolve(name).toString()).requireSuccess();
            all.put(name, Files.readAllBytes(folder.resolve(name)));
          }
        }
      }
    }
    return all;
  }

  /// @return all snapshots, written without an etcd
  static Map<String, byte[]> written(Path folder) throws IOException {
    Map<String, byte[]> all = new HashMap<>();
    for (String cluster : MEMBERS.keySet()) {
      for (int night = 1; night <= 6; night++) {
        all.put(cluster + "-" + night, write(folder, MEMBERS.get(cluster), puts(cluster, night)));
      }
    }
    List<Put> more = puts("a", 6);
    more.add(new Put("/night", "7"));
    all.put("a-reset", write(folder, "node1-77aa01bc", more));
    all.put("a-wiped", write(folder, MEMBERS.get("a"), List.of()));
    all.put("a-twin", write(folder, MEMBERS.get("a"), puts("twin", 1)));
    return all;
  }

  private static byte[] write(Path folder, String memberName, List<Put> puts) throws IOException {
    Path target = folder.resolve("written.db");
    List<String> urls = List.of("http://127.0.0.1:2380");
    MemberRow member = MemberRow.voter(MemberId.atBootstrap(urls, memberName), urls, memberName);
    try (DiskFile file = new LocalDisk().create(target)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (EtcdBucket bucket : EtcdBucket.values()) {
        writer.startBucket(bucket.bytes());
        switch (bucket) {
          case KEY -> addRows(writer, puts);
          case MEMBERS -> writer.add(member.key().segment(), member.value().segment());
          case META ->
              writer.add(
                  MetaKey.CONSISTENT_INDEX.bytes().segment(),
                  MetaRows.encodeNumber(puts.size() + 10L).segment());
          case ALARM, AUTH, AUTH_ROLES, AUTH_USERS, CLUSTER, LEASE, MEMBERS_REMOVED -> {}
        }
      }
      BulkWriter.appendDigest(file, writer.finish());
    }
    byte[] bytes = Files.readAllBytes(target);
    Files.delete(target);
    return bytes;
  }

  private static void addRows(BulkWriter writer, List<Put> puts) throws IOException {
    Map<String, KeyValue> last = new HashMap<>();
    long revision = 1;
    for (Put put : puts) {
      revision++;
      KeyValue before = last.get(put.key());
      KeyValue row =
          new KeyValue(
              Bytes.ofUtf8(put.key()),
              before == null ? revision : before.createRevision(),
              revision,
              before == null ? 1 : before.version() + 1,
              Bytes.ofUtf8(put.value()),
              0);
      last.put(put.key(), row);
      writer.add(RevisionKey.put(Revision.of(revision)).encode().segment(), row.encode().segment());
    }
  }
}
