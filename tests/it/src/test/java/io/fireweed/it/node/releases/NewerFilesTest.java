package io.fireweed.it.node.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.archive.rows.BaseRest;
import io.fireweed.archive.rows.BucketContent;
import io.fireweed.fixtures.GateCases;
import io.fireweed.format.bbolt.DbFile;
import io.fireweed.format.bbolt.ReadTx;
import io.fireweed.format.bbolt.WriteTx;
import io.fireweed.format.datadir.MemberDir;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.format.schema.ClusterKey;
import io.fireweed.format.schema.EtcdBucket;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.format.wire.ProtoWriter;
import io.fireweed.it.node.site.Call;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The files of a newer etcd are not damaged; what cannot be read in them never ends in exit 0.
@Tag("operation")
@Tag("gate")
class NewerFilesTest {
  private static final String MEMBERS = "--members=m1=http://127.0.0.1:2380";
  private static final Bytes PUT =
      field(1, Bytes.ofUtf8("logged")).plus(field(2, Bytes.ofUtf8("only-in-the-log")));

  @TempDir Path folder;
  private MemberDir member;

  @BeforeEach
  void makeMember() throws IOException {
    SnapshotGenerator.make(
        new LocalDisk(), at("first.db"), new SnapshotGenerator.Shape("tiny", 20, 5));
    run("restore", at("first.db"), MEMBERS, "--bump=none", "--output-dir", at("old")).ends(0);
    member = MemberDir.of(at("old/m1"));
    NewerFiles.edit(
        member.db(),
        tx -> {
          NewerFiles.addUnknownBucket(tx);
          tx.requireBucket(EtcdBucket.CLUSTER.bytes())
              .put(ClusterKey.CLUSTER_VERSION.bytes(), NewerFiles.RELEASE.version().encode());
        });
  }

  @Test
  void everyCommandKeepsTheVersionAndTheUnknownBucket() throws IOException {
    NewerFiles.append(member.walDir(), field(4, PUT));
    run("doctor", member.dataDir()).ends(0, "healthy");
    run("salvage", member.dataDir(), "-o", at("salvaged.db")).ends(0);
    run("verify", at("salvaged.db")).ends(0, "0 warnings", "written by etcd 3.12");
    run("extract", at("salvaged.db"), "--output", at("extract.db")).ends(0);
    run("drill", at("extract.db"), "--etcd=none").ends(0);
    Call restore =
        run("restore", at("extract.db"), MEMBERS, "--output-dir", at("new"))
            .ends(0, "unknown buckets [future]");
    assertThat(restore.text()).doesNotContain("refuses to start");

    Path restored = MemberDir.of(at("new/m1")).db();
    run("get", restored, "logged").ends(0, "only-in-the-log");
    NewerFiles.requireUnknownBucket(restored);
    assertThat(NewerFiles.findRelease(restored)).contains(NewerFiles.RELEASE);
  }

  @Test
  void aRestoreLowersTheVersionOnlyForAnOlderRelease() throws IOException {
    run("restore", member.dataDir(), MEMBERS, "--format=3.12", "--output-dir", at("same")).ends(0);
    assertThat(NewerFiles.findRelease(MemberDir.of(at("same/m1")).db()))
        .contains(NewerFiles.RELEASE);
    run("restore", member.dataDir(), MEMBERS, "--format=3.7", "--output-dir", at("older"))
        .ends(0, "lowered to 3.7.0");
  }

  /// A request, a field of a put, an operation of a transaction, and a target of a comparison.
  static Stream<Bytes> unknownEntries() {
    return Stream.of(
        NewerFiles.UNKNOWN_REQUEST,
        field(4, PUT.plus(NewerFiles.UNKNOWN_FIELD)),
        field(6, field(2, field(5, PUT))),
        field(6, field(1, new ProtoWriter().varint(2, 9).toBytes())));
  }

  @ParameterizedTest
  @MethodSource("unknownEntries")
  @GateCases(2)
  void anUnknownLogEntryAsksForAnUpgrade(Bytes request) throws IOException {
    NewerFiles.append(member.walDir(), request);
    requireUpgrade("salvage", member.dataDir(), "-o", at("salvaged.db"));
    assertThat(at("salvaged.db")).doesNotExist();
    requireUpgrade("inspect", member.walDir());
    requireUpgrade("salvage", member.dataDir(), "--dry-run", "-o", at("salvaged.db"));
    requireUpgrade("doctor", member.dataDir());
    run("restore", member.dataDir(), MEMBERS, "--output-dir", at("new"))
        .ends(4, "fireweed salvage");
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY", "LEASE"})
  @GateCases(1)
  void anUnknownRowEncodingAsksForAnUpgrade(EtcdBucket bucket) throws IOException {
    NewerFiles.edit(
        member.db(),
        bucket == EtcdBucket.KEY
            ? tx -> addKey(tx, 22, NewerFiles.UNKNOWN_FIELD)
            : NewerFiles::addLeaseWithUnknownField);
    Path copy = Files.copy(member.db(), at("copy.db"));
    for (Path source : List.of(copy, member.dataDir())) {
      requireUpgrade("verify", source);
      requireUpgrade("ls", source);
      requireUpgrade("extract", source, "--output", at("extract.db"));
      requireUpgrade("restore", source, "--skip-hash-check", MEMBERS, "--output-dir", at("new"));
      run("drill", source, "--etcd=none").ends(3, NewerFiles.UPGRADE);
    }
    requireUpgrade("doctor", member.dataDir());
    requireUpgrade("salvage", member.dataDir(), "-o", at("salvaged.db"));
    run("salvage", member.dataDir(), "--from", at("first.db"), "-o", at("salvaged.db"))
        .ends(3, NewerFiles.UPGRADE);
  }

  /// An entry of type 3, in a record of the known type 2 or the unknown type 6.
  @ParameterizedTest
  @ValueSource(ints = {2, 6})
  @GateCases(1)
  void anUnknownTypeOfEntryOrRecordIsNotSkipped(int recordType) throws IOException {
    NewerFiles.appendRecord(
        member.walDir(),
        recordType,
        new ProtoWriter().varint(1, 3).varint(2, 1).varint(3, 2).bytes(4, PUT).toBytes());
    run("salvage", member.dataDir(), "-o", at("salvaged.db")).ends(3, NewerFiles.UPGRADE);
    run("doctor", member.dataDir()).ends(3, NewerFiles.UPGRADE);
  }

  @Test
  void missingRevisionsAreDamageInEveryRelease() throws IOException {
    NewerFiles.edit(member.db(), tx -> addKey(tx, 1000, Bytes.EMPTY));
    assertThat(run("verify", member.db()).ends(3, "damaged").text())
        .doesNotContain(NewerFiles.UPGRADE);
  }

  /// As a standby does it.
  @Test
  void anUnknownBucketCanBeWrittenAnewInPlace() throws IOException {
    Map<Bytes, BucketContent> unknown;
    try (DbFile file = DbFile.open(new LocalDisk(), member.db());
        ReadTx tx = file.read()) {
      unknown = BaseRest.unknownBucketsOf(tx);
    }
    assertThat(unknown).hasSize(1);
    NewerFiles.edit(
        member.db(),
        tx ->
            unknown.forEach((name, content) -> {
              tx.deleteBucket(name);
              content.writeTo(tx.createBucket(name));
            }));
    NewerFiles.requireUnknownBucket(member.db());
  }

  private static void addKey(WriteTx tx, long revision, Bytes moreFields) {
    KeyValue row = new KeyValue(Bytes.ofUtf8("new"), revision, revision, 1, Bytes.EMPTY, 0);
    tx.requireBucket(EtcdBucket.KEY.bytes())
        .put(RevisionKey.put(Revision.of(revision)).encode(), row.encode().plus(moreFields));
  }

  private static Bytes field(int number, Bytes content) {
    return new ProtoWriter().bytes(number, content).toBytes();
  }

  private Path at(String name) {
    return folder.resolve(name);
  }

  private static void requireUpgrade(Object... words) {
    assertThat(run(words).ends(3, NewerFiles.UPGRADE).text()).doesNotContain("damaged");
  }

  private static Call run(Object... words) {
    List<String> texts = Stream.of(words).map(String::valueOf).toList();
    return new Call(String.join(" ", texts), () -> "", Call.inside(texts, Map.of()));
  }
}
