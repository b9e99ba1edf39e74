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
import java.util.Collections;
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
/// | `a-restored-1` to `-3` | three nights after a restore of `a-2`, with a new member and log |
/// | `a-rolled-back` | a night after the member of `a` was started on its disk of `a-2` |
/// | `c-1` to `c-6`, `d-1` to `d-6` | two clusters with one member id, and the same first writes |
/// | `c-compacted-1`, … | the same without old rows, so that they share only their first ones |
final class Nights {
  private static final Map<String, String> MEMBERS =
      Map.of("a", "node1-5f3a9c1e", "b", "other1-0c0ffee0");

  private static final Map<String, byte[]> WRITTEN = new HashMap<>();

  private Nights() {}

  private record Put(String key, String value) {}

  private enum Past {
    KEPT,
    COMPACTED
  }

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

  /// @return all snapshots, written without an etcd by the first call
  static synchronized Map<String, byte[]> written(Path folder) throws IOException {
    if (WRITTEN.isEmpty()) {
      WRITTEN.putAll(writeAll(folder));
    }
    return Map.copyOf(WRITTEN);
  }

  private static Map<String, byte[]> writeAll(Path folder) throws IOException {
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
    addRestores(folder, all);
    addTwins(folder, all);
    return all;
  }

  private static void addRestores(Path folder, Map<String, byte[]> all) throws IOException {
    List<Put> puts = puts("a", 2);
    for (int night = 1; night <= 3; night++) {
      puts.addAll(Collections.nCopies(3, new Put("/night", "again " + night)));
      all.put(
          "a-restored-" + night, write(folder, "node1-99bb02cd", puts, 3 + 3L * night, Past.KEPT));
      all.putIfAbsent("a-rolled-back", write(folder, MEMBERS.get("a"), puts));
    }
  }

  /// `d` writes ten times as much as `c`.
  private static void addTwins(Path folder, Map<String, byte[]> all) throws IOException {
    for (String cluster : List.of("c", "d")) {
      List<Put> puts = puts("seed", 0);
      puts.add(new Put("/owner", "nobody"));
      for (int night = 1; night <= 6; night++) {
        puts.addAll(Collections.nCopies(cluster.equals("c") ? 1 : 10, new Put("/owner", cluster)));
        all.put(cluster + "-" + night, write(folder, "default", puts));
        all.put(
            cluster + "-compacted-" + night,
            write(folder, "default", puts, puts.size() + 10L, Past.COMPACTED));
      }
    }
  }

  private static byte[] write(Path folder, String memberName, List<Put> puts) throws IOException {
    return write(folder, memberName, puts, puts.size() + 10L, Past.KEPT);
  }

  private static byte[] write(
      Path folder, String memberName, List<Put> puts, long raftIndex, Past past)
      throws IOException {
    Path target = folder.resolve("written.db");
    List<String> urls = List.of("http://127.0.0.1:2380");
    MemberRow member = MemberRow.voter(MemberId.atBootstrap(urls, memberName), urls, memberName);
    try (DiskFile file = new LocalDisk().create(target)) {
      BulkWriter writer = new BulkWriter(file, BulkOptions.ETCD);
      for (EtcdBucket bucket : EtcdBucket.values()) {
        writer.startBucket(bucket.bytes());
        switch (bucket) {
          case KEY -> addRows(writer, puts, past);
          case MEMBERS -> writer.add(member.key().segment(), member.value().segment());
          case META -> {
            writer.add(
                MetaKey.CONSISTENT_INDEX.bytes().segment(),
                MetaRows.encodeNumber(raftIndex).segment());
            if (past == Past.COMPACTED) {
              for (MetaKey key : List.of(MetaKey.FINISHED_COMPACT, MetaKey.SCHEDULED_COMPACT)) {
                writer.add(
                    key.bytes().segment(), MetaRows.encodeCompact(puts.size() + 1L).segment());
              }
            }
          }
          case ALARM, AUTH, AUTH_ROLES, AUTH_USERS, CLUSTER, LEASE, MEMBERS_REMOVED -> {}
        }
      }
      BulkWriter.appendDigest(file, writer.finish());
    }
    byte[] bytes = Files.readAllBytes(target);
    Files.delete(target);
    return bytes;
  }

  private static void addRows(BulkWriter writer, List<Put> puts, Past past) throws IOException {
    List<KeyValue> rows = new ArrayList<>();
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
      if (past == Past.COMPACTED) {
        rows.remove(before);
      }
      rows.add(row);
    }
    for (KeyValue row : rows) {
      writer.add(
          RevisionKey.put(Revision.of(row.modRevision())).encode().segment(),
          row.encode().segment());
    }
  }
}
