package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.agent.status.Coverage;
import io.fireweed.agent.status.RepositoryFacts;
import io.fireweed.api.rpc.CompactionRequest;
import io.fireweed.api.rpc.DeleteRangeRequest;
import io.fireweed.api.rpc.KVGrpc;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.Shortcut;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.retention.Keep;
import io.fireweed.archive.standby.FromStandby;
import io.fireweed.archive.standby.Standby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.Progress;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.cluster.Member;
import io.fireweed.it.served.Client;
import io.fireweed.settings.Settings;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A db of over 32 MiB is proven without scans, which the members' own metrics count.
@Tag("backup")
@Tag("release")
class LargeDbProofIT {
  private static final String SCANS = "etcd_mvcc_hash_rev_duration_seconds_count ";

  @TempDir Path folder;
  private Site site;
  private Saver saver;
  private Keys keys = Keys.NONE;

  private void start(Kind kind) throws IOException {
    // An election or a missed run would be a reason for a scan.
    List<String> flags = new ArrayList<>(List.of("--election-timeout=10000"));
    if (kind == Kind.OURS) {
      // Otherwise a member that restarts has all members scan, which is not the backup's doing.
      flags.add("--feature-gates=InitialCorruptCheck=false");
    }
    site = new Site(folder, kind, 3, flags.toArray(String[]::new));
    saver = new Saver(folder, site.urls());
    saver.keys = keys;
    saver.schedule =
        new Settings.Schedule(Duration.ofDays(9), Duration.ofDays(90), Duration.ofMinutes(4), 1);
    site.lead(2);
    site.client().put("a", "good");
    for (int i = 0; i < 34; i++) {
      site.client().put("filler", "x".repeat(1_000_000));
    }
    compact(site.client().put("filler", ""));
    assertThat(saver.backup().isProven()).isTrue();
  }

  @AfterEach
  void end() {
    Optional.ofNullable(site).ifPresent(Site::close);
  }

  /// Every member must have finished, since a compaction that overlaps another leaves no hash.
  private void compact(long revision) {
    site.client().compact(revision);
    for (Member member : site.members()) {
      try (Client client = member.connect()) {
        client
            .patientFor(Member.PATIENCE)
            .refusal(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
      }
    }
  }

  /// Compacts at a deletion in the middle of a segment. {@return that revision}
  private long writeAndCompact() throws IOException {
    site.client().put("gone", "soon");
    long revision =
        site.client()
            .delete(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("gone")))
            .getHeader()
            .getRevision();
    site.client().put("last", "after " + revision);
    saver.backup();
    compact(revision);
    return revision;
  }

  private long healthyRound() throws IOException {
    long revision = writeAndCompact();
    BackupReport report = saver.whenWitnessIsDue().backup();
    assertThat(report.problems()).isEmpty();
    assertThat(report.notes()).isEmpty();
    return revision;
  }

  private List<Long> scans() throws IOException {
    List<Long> counts = new ArrayList<>();
    for (Member member : site.members()) {
      try (InputStream in =
          URI.create(member.place().metricsUrl() + "/metrics").toURL().openStream()) {
        new String(in.readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith(SCANS))
            .forEach(line -> counts.add((long) Double.parseDouble(line.substring(SCANS.length()))));
      }
    }
    return counts;
  }

  /// {@return the proven revision of the newest point, which must come from a member's db}
  private long provenFromMember() throws IOException {
    site.member(1).catchUp();
    site.member(1).stop();
    Path db = site.db(1);
    return provenFrom(notes -> Shortcut.fromMember(db, notes), "their full snapshot is not needed");
  }

  /// @param used what the shortcut says if the point comes from it
  private long provenFrom(Function<Consumer<String>, Shortcut> shortcut, String used)
      throws IOException {
    List<String> notes = new ArrayList<>();
    try (ObjectStore store = Stores.open(saver.location, Map.of());
        Scratch scratch = new Scratch(folder)) {
      BuiltPoint point =
          new PointBuilder(
                  Catalog.read(new Repository(store, saver.keys), ""),
                  new PointRequest(
                      new Moment.Latest(),
                      Optional.empty(),
                      PointRequest.Shape.COMPACTED,
                      PointRequest.Dissent.REFUSED),
                  scratch,
                  Progress.NONE)
              .build(List.of(shortcut.apply(notes::add)));
      assertThat(notes).anyMatch(note -> note.contains(used));
      assertThat(DbContents.of(point.file()).pairs()).isEqualTo(saver.contents("@latest").pairs());
      assertThat(DbContents.of(point.file()).leases()).isEqualTo(saver.restored().leases());
      return point.provenRevision();
    }
  }

  @Test
  void aPointFromAMemberHasTheLeasesOfTheSegmentsThatItSkips() throws IOException {
    start(Kind.GO_FROM_3_5);
    site.grant(1990, 3600);
    for (int run = 0; run < 4; run++) {
      site.client().grant(0, 7200);
      site.client().put("a", "" + run);
      saver.backup();
    }
    healthyRound();

    long _ = provenFromMember();

    assertThat(saver.restored().leases()).hasSize(1994);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GO_FROM_3_5", "OURS"})
  void compactionsProveTheBackupWithoutAScan(@Kind.Named Kind kind) throws IOException {
    start(kind);
    long first = healthyRound();
    long second = healthyRound();
    long third = healthyRound();

    assertThat(scans()).containsExactly(0L, 1L, 0L);
    assertThat(saver.current().all(ObjectKind.PROOF))
        .extracting(ObjectName::to)
        .containsExactly(first, second);
    assertThat(saver.contents("@proven").pairs()).contains("last=after " + first);
    saver.read("verify", "").requireSuccess();
    assertThat(provenFromMember()).isEqualTo(second);

    site.member(1).restart();
    site.member(1).awaitReady();
    healthyRound();
    assertThat(scans()).containsExactly(0L, 0L, 0L);
    assertThat(saver.head().findProof().map(ObjectName::to)).contains(third);
  }

  @Test
  void aMachineWithoutTheIdentityStoresEncryptedProofs() throws IOException {
    Keys.Pair pair = Keys.newPair();
    String linkKey = Keys.newLinkKey();
    keys = Keys.NONE.withRecipient(pair.recipient(), "test").withSecrets(linkKey, "test");
    start(Kind.GO_FROM_3_5);
    long first = healthyRound();
    healthyRound();

    assertThat(scans()).containsExactly(0L, 1L, 0L);
    assertThat(saver.current().objects().keySet())
        .filteredOn(name -> name.kind().isHash())
        .allMatch(ObjectName::isEncrypted)
        .extracting(ObjectName::kind)
        .contains(ObjectKind.PROOF, ObjectKind.CHECKSUM);
    try (ObjectStore store = Stores.open(saver.location, Map.of())) {
      assertThat(
              RepositoryFacts.read(new Repository(store, Keys.NONE), "prod", Instant.now())
                  .proven()
                  .map(Coverage.Mark::revision))
          .contains(first);
    }

    Path identity =
        Files.writeString(folder.resolve("identity"), pair.identity() + "\n" + linkKey + "\n");
    saver.settings =
        "encryption: {recipients: [%s], identity-file: '%s'}".formatted(pair.recipient(), identity);
    saver.keys = keys.withSecrets(pair.identity(), "test");
    assertThat(saver.contents("@proven").revision()).isEqualTo(first);
    saver.read("verify", "").requireSuccess();
    assertThat(provenFromMember()).isEqualTo(first);
  }

  @Test
  void aStandbyIsProvenWithoutBeingBuiltAgain() throws IOException {
    start(Kind.GO_FROM_3_5);
    Path dir = folder.resolve("standby");
    try (ObjectStore store = Stores.open(saver.location, Map.of());
        Standby standby = new Standby(new StandbyFolder(dir, "prod"))) {
      Repository repository = new Repository(store, keys);
      standby.build(Catalog.read(repository, ""));
      long before = healthyRound();
      for (int round = 0; round < 4; round++) {
        long compacted = healthyRound();
        assertThat(standby.advance(Catalog.read(repository, "")))
            .isEqualTo(new Standby.State(compacted + 1, true));
        assertThat(provenFrom(notes -> new FromStandby(dir, notes), "comes from the standby"))
            .isEqualTo(before);
        before = compacted;
      }
    }
  }

  @Test
  void proofsAndChecksumsExpireWithTheirChain() throws IOException {
    start(Kind.GO_FROM_3_5);
    saver.keep = Optional.of(new Keep(1, 0, 0, 0, 0, 0));
    long old = healthyRound();
    healthyRound();
    site.client().put("before", "the second base");
    saver.ahead = saver.ahead.plus(saver.schedule.full());
    saver.backup();
    long pinned = healthyRound();
    healthyRound();
    saver.read("pin", "@proven", "--name", "kept").requireSuccess();
    assertThat(saver.current().all(ObjectKind.PROOF))
        .extracting(ObjectName::to)
        .contains(old, pinned);
    long secondBase = saver.head().base().to();

    for (int base = 0; base < 2; base++) {
      site.client().put("before", "another base");
      saver.ahead = saver.ahead.plus(saver.schedule.full());
      assertThat(saver.backup().problems()).isEmpty();
    }

    assertThat(saver.current().objects().keySet())
        .noneMatch(name -> name.kind().isHash() && name.to() < secondBase);
    assertThat(saver.read("ls", "@pin:kept").requireSuccess().err())
        .contains("revision " + pinned, "complete and confirmed");
    saver.read("verify", "").requireSuccess();
  }

  @Test
  void aMismatchLeadsToAWitnessThatNamesTheMember() throws IOException {
    start(Kind.GO_FROM_3_5);
    site.change(
        1,
        rows ->
            rows.put(
                RevisionKey.put(Revision.of(2)).encode(),
                new KeyValue(Bytes.ofUtf8("a"), 2, 2, 1, Bytes.ofUtf8("evil"), 0).encode()));
    // A hearing asks the leader late, and would have ended before.
    site.lead(1);
    healthyRound();
    writeAndCompact();

    BackupReport report = saver.backup();

    assertThat(report.isProven()).isTrue();
    assertThat(report.problems())
        .singleElement()
        .matches(problem -> problem.message().contains(site.member(1).place().clientAddress()));
    assertThat(saver.current().all(ObjectKind.PROOF)).isEmpty();
  }

  @Test
  void withoutStoredHashesMachinesShareABudgetUnlessTheIntervalIsSet() throws IOException {
    start(Kind.GO_3_4);
    Saver other = new Saver(folder, site.urls());
    other.id = "two";
    other.schedule = saver.schedule;
    other.backup();
    saver.clock = InstantSource.fixed(Instant.now());
    other.clock = saver.clock;
    long proven = site.client().put("b", "1");

    assertThat(saver.whenWitnessIsDue().backup().isProven()).isTrue();
    assertThat(other.whenWitnessIsDue().backup().isProven()).isFalse();
    assertThat(scans()).containsExactly(0L, 3L, 0L);

    other.schedule =
        new Settings.Schedule(saver.schedule.every(), saver.schedule.full(), Duration.ZERO);
    assertThat(other.backup().isProven()).isTrue();

    writeAndCompact();
    saver.backup();
    assertThat(provenFromMember()).isEqualTo(proven);
  }
}
