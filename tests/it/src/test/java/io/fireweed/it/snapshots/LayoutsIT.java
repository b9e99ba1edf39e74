package io.fireweed.it.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.object.Keys;
import io.fireweed.fixtures.Fixtures;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.fixtures.RealEtcd;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.format.fault.Code;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The folder of each tool, with the names, side files and packing that the tool uses.
@Tag("restore")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LayoutsIT {
  private static final String GUIDE = "docs/backup/snapshots.md";

  private Path folder;
  private Bucket bucket;
  private Path identity;
  private String recipient;

  /// The key `night` has the value 1 in the first, and 2 in the second.
  private final List<byte[]> nights = new ArrayList<>();

  /// How one tool writes.
  ///
  /// @param name of a snapshot, for [String#format] with its time in UTC
  /// @param packing a pipeline, or `zip`
  /// @param side the name of a file beside it
  record Layout(String tool, String name, String packing, String side) {
    @Override
    public String toString() {
      return tool;
    }

    String nameOf(int day) {
      return at(name, day);
    }

    private String at(String form, int day) {
      return form.formatted(ZonedDateTime.of(2026, 1, day, 12, 0, 0, 0, ZoneOffset.UTC));
    }
  }

  static List<Layout> layouts() {
    return List.of(
        new Layout(
            "k3s", "etcd-snapshot-node%1$te-%1$ts", "cat", ".metadata/etcd-snapshot-node1-%ts"),
        new Layout(
            "rke2", "etcd-snapshot-node1-%ts.zip", "zip", ".metadata/etcd-snapshot-node1-%ts.zip"),
        new Layout("talos", "prod-%1$tFT%1$tTZ.snap.age", "age -r KEY", "README"),
        new Layout("talos-zstd", "prod-%1$tFT%1$tTZ.snap.zst.age", "zstd | age -r KEY", "README"),
        new Layout(
            "openshift",
            "snapshot_%1$tF_%1$tH%1$tM%1$tS.db",
            "cat",
            "static_kuberesources_%1$tF_%1$tH%1$tM%1$tS.tar.gz"),
        new Layout(
            "kops",
            "%1$tFT%1$tTZ-00000%1$te/etcd.backup.gz",
            "gzip",
            "%1$tFT%1$tTZ-00000%1$te/_etcd_backup.meta"),
        new Layout(
            "kubespray", "etcd-%1$tF_%1$tT/snapshot.db", "cat", "etcd-%1$tF_%1$tT/member/snap/db"),
        new Layout("cron-xz", "etcd-%ts.db.xz", "xz", "pki-%ts.zip"),
        new Layout("bitnami", "db-%1$tF_%1$tH-%1$tM", "cat", "README"),
        new Layout(
            "gardener",
            "v2/Full-00000000-0000000%1$te-%1$ts.gz",
            "gzip",
            "v2/Incr-00000002-00000003-%1$ts.gz"),
        new Layout("cron-day", "etcd-%tF.db.age", "age -a -r KEY", "etcd-%tF.db.age.sha256"),
        new Layout("cron-digits", "%1$tY%1$tm%1$td%1$tH%1$tM%1$tS.zst", "zstd", "backup.log"));
  }

  @BeforeAll
  void takeSnapshots(@TempDir Path directory) throws Exception {
    Stream.of("age", "zstd", "gzip", "xz").forEach(StoreServer::assumeProgram);
    folder = directory;
    bucket = new Bucket(folder.resolve("bucket"));
    Keys.Pair pair = Keys.newPair();
    identity = Files.writeString(folder.resolve("key.txt"), pair.identity());
    recipient = pair.recipient();
    try (RealEtcd etcd = RealEtcd.start(Bucket.newestEtcd(), folder.resolve("etcd"))) {
      etcd.etcdctl("put", "large", "x".repeat(100_000)).requireSuccess();
      for (String value : List.of("1", "2")) {
        etcd.etcdctl("put", "night", value).requireSuccess();
        nights.add(bucket.save(etcd));
      }
    }
  }

  @AfterAll
  void stop() throws IOException {
    if (bucket != null) {
      bucket.close();
    }
  }

  private byte[] packed(Layout layout, byte[] snapshot) throws IOException {
    if (!layout.packing().equals("zip")) {
      return bucket.piped(snapshot, layout.packing().replace("KEY", recipient));
    }
    ByteArrayOutputStream zip = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(zip)) {
      out.putNextEntry(new ZipEntry("etcd-snapshot"));
      out.write(snapshot);
    }
    return zip.toByteArray();
  }

  private ProgramRun night(String point) {
    return bucket.fireweed("get", point, "night", "--value-only", "-i", identity);
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void theNewestIsFoundAndDamageIsReported(Layout layout) throws IOException {
    String place = bucket.location(layout.tool());
    String in = layout.tool() + "/";
    byte[] newest = packed(layout, nights.getLast());
    // The newer one is uploaded first, so that only the names tell the order.
    bucket.put(in + layout.nameOf(3), newest);
    bucket.put(in + layout.nameOf(1), packed(layout, nights.getFirst()));
    bucket.put(in + layout.at(layout.side(), 9), "no snapshot".getBytes(UTF_8));
    bucket.put(in + layout.nameOf(8) + ".part", Arrays.copyOf(newest, 100));

    assertThat(bucket.fireweed("points", place).requireSuccess().out())
        .contains("newest    " + layout.nameOf(3), "2 snapshots in all");
    ProgramRun latest = night(place + "@latest").requireSuccess();
    assertThat(latest.out().strip()).isEqualTo("2");
    assertThat(latest.err()).contains(layout.nameOf(3), "the newest of 2", "by its name");
    assertThat(latest.err().contains("Incr-*")).isEqualTo(layout.tool().equals("gardener"));
    assertThat(night(place + "@2026-01-02T12:00:00Z").requireSuccess().out().strip())
        .isEqualTo("1");
    assertThat(night(bucket.location(in + layout.nameOf(1))).requireSuccess().out().strip())
        .isEqualTo("1");
    bucket.fireweed("verify", place, "-i", identity).requireSuccess();

    bucket.put(in + layout.nameOf(4), Arrays.copyOf(newest, newest.length / 2));
    bucket.put(in + layout.nameOf(5), new byte[0]);
    bucket.fireweed("points", place).requireExit(3);
    ProgramRun damaged = night(place + "@latest").requireExit(3);
    assertThat(damaged.out().strip()).isEqualTo("2");
    assertThat(damaged.err())
        .contains(
            "missing: " + layout.nameOf(5) + ": the file is empty", "missing: " + layout.nameOf(4));
    assertThat(bucket.fireweed("verify", place, "-i", identity).requireExit(3).out())
        .contains("2 damaged; read 4 of 4 snapshots");
    bucket.fireweed("verify", bucket.location(in + layout.nameOf(5))).requireExit(3);
  }

  @Test
  void aFileThatIsOverwrittenHasTheTimeOfTheStore() throws IOException {
    bucket.put("one/snapshot.db", nights.getFirst());
    bucket.put("one/snapshot.db", nights.getLast());
    ProgramRun run = night(bucket.location("one") + "@latest").requireSuccess();
    assertThat(run.out().strip()).isEqualTo("2");
    assertThat(run.err()).contains("the only snapshot", "by the store");
    assertThat(night(bucket.location("one/snapshot.db") + "@rev:3").requireSuccess().out().strip())
        .isEqualTo("1");
  }

  @Test
  void aMissingOrWrongKeyIsNoDamage() throws IOException {
    byte[] encrypted = bucket.piped(nights.getLast(), "age -r " + recipient);
    bucket.put("locked/snapshot.age", encrypted);
    Path other = Files.writeString(folder.resolve("other.txt"), Keys.newPair().identity());
    String point = bucket.location("locked") + "@latest";
    assertThat(bucket.fireweed("ls", point).requireExit(4).err()).contains(Code.KEYS_NEEDED.tag());
    assertThat(bucket.fireweed("ls", point, "-i", other).requireExit(4).err())
        .contains("cannot decrypt");
    Path local = Files.write(folder.resolve("local.age"), encrypted);
    assertThat(night(local.toString()).requireSuccess().out().strip()).isEqualTo("2");
  }

  @Test
  void theClustersOfKopsAreListedAndNotGuessed() throws IOException {
    for (String cluster : List.of("main", "events")) {
      bucket.put("both/" + cluster + "/control/etcd-cluster-spec", new byte[50]);
      for (int day = 1; day <= 2; day++) {
        bucket.put(
            "both/%s/2026-01-0%dT00:00:00Z-000001/etcd.backup.gz".formatted(cluster, day),
            bucket.piped(
                cluster.equals("main") ? nights.get(day - 1) : Fixtures.bytes("v34-snapshot.db"),
                "gzip"));
      }
    }
    assertThat(night(bucket.location("both") + "@latest").requireExit(4).err())
        .contains(Code.SEVERAL_SERIES.tag(), "both/events", "both/main");
    assertThat(night(bucket.location("both/m*") + "@latest").requireSuccess().out().strip())
        .isEqualTo("2");
    Map<String, String> variables = Map.of("SNAPSHOTS", bucket.location("both/main"));
    assertThat(bucket.follow(GUIDE, "List and rehearse", variables))
        .contains("2 snapshots in all", "PROVEN: ", "sound; read 2 of 2");
    assertThat(bucket.follow("README.md", "If you already have snapshots", variables))
        .contains("2 snapshots in all", "PROVEN: ");
  }
}
