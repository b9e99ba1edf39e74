package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.api.rpc.WatchResponse;
import io.fireweed.archive.object.Witness;
import io.fireweed.backup.job.BackupReport;
import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.ProgramRun;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.schema.KeyValue;
import io.fireweed.format.schema.Revision;
import io.fireweed.format.schema.RevisionKey;
import io.fireweed.format.wire.Bytes;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.served.Ask;
import io.fireweed.it.served.Client;
import io.fireweed.store.HookedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Every revision comes back as the member's rows, or a hole says why not.
@Tag("backup")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class RowsIT {
  @TempDir Path folder;

  @ParameterizedTest
  @MethodSource(Kind.EACH)
  @GateCases(2)
  void fragmentsLargeValuesAndNoticesOfProgressLeaveTheMembersRows(Kind kind) throws IOException {
    try (Site site =
            new Site(folder, kind, 1, "--max-txn-ops=2000", "--max-request-bytes=1600000");
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      saver.backup();
      Client client = site.client();
      client.grant(-7, 1000);
      client.put(Ask.put("\0", "").setLease(-7));
      for (int i = 0; i < 3; i++) {
        client.put(Ask.put("", "v".repeat(3 << 19)).setKey(ByteString.fromHex("ffff00")));
      }
      for (int batch = 0; batch < 3; batch++) {
        TxnRequest.Builder txn =
            Ask.txn().addSuccess(Ask.op(Ask.deletePrefix("k/" + (batch - 1) + "/9")));
        for (int i = 0; i < 1000; i++) {
          txn.addSuccess(Ask.op(Ask.put("k/" + batch + "/" + i + "x".repeat(900), "v" + i)));
        }
        client.txn(txn);
      }
      client.revoke(-7);
      client.delete(Ask.deletePrefix("k/"));
      AtomicInteger fragments = new AtomicInteger();
      relay.watch =
          told -> {
            fragments.addAndGet(told.getFragment() ? 1 : 0);
            return List.of(told, WatchResponse.newBuilder().setHeader(told.getHeader()).build());
          };

      assertThat(
              saver
                  .whenWitnessIsDue()
                  .backup()
                  .stored()
                  .getLast()
                  .name()
                  .has(Witness.Verdict.ALONE))
          .isTrue();

      assertThat(fragments.get() > 0 || kind == Kind.OURS)
          .as("Go's etcd tells all at once, which takes fragments")
          .isTrue();
      assertThat(relay.count("Snapshot")).isOne();
      requireMembersRows(site, saver);
    }
  }

  @Test
  @Tag("release")
  void revisionWithoutItsLastFragmentIsNotSavedAndTheRunSaysHowFarItCame() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      site.client().put("a", "1");
      saver.backup();
      site.client()
          .txn(
              Ask.txn()
                  .addSuccess(Ask.op(Ask.put("b", "2")))
                  .addSuccess(Ask.op(Ask.put("c", "3"))));
      relay.watch =
          told ->
              told.getCreated()
                  ? List.of(told)
                  : List.of(
                      told.toBuilder().removeEvents(2).setFragment(true).build(),
                      WatchResponse.newBuilder().setCanceled(true).build());

      ProgramRun run = saver.fireweed("backup", "-c", saver.configuration());

      assertThat(run.exitCode()).isEqualTo(6);
      assertThat(run.err()).contains("saved up to revision 2 of 3");
      assertThat(saver.restore("@latest").exitCode()).isEqualTo(3);
      assertThat(saver.restored().pairs()).containsExactly("a=1");
      assertThat(saver.read("points", "").out()).contains("the last run saw them");
      relay.watch = List::of;
      saver.backup();
      requireMembersRows(site, saver);
    }
  }

  @ParameterizedTest
  @MethodSource(Kind.EACH_RELEASE)
  @GateCases(1)
  void compactionAtTheLastSavedRevisionCostsNothing(Kind kind) throws IOException {
    try (Site site = new Site(folder, kind, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      Client client = site.client();
      List.of("a", "b", "c").forEach(key -> client.put(key, "1"));
      saver.backup();
      client.txn(
          Ask.txn().addSuccess(Ask.op(Ask.delete("a"))).addSuccess(Ask.op(Ask.put("d", "1"))));
      client.compact(saver.backup().revision());
      client.delete(Ask.delete("b"));
      long saved = saver.backup().revision();
      relay.beforeNext("LeaseLeases", () -> client.compact(saved));
      saver.backup();
      assertThat(
              saver
                  .whenWitnessIsDue()
                  .backup()
                  .stored()
                  .getLast()
                  .name()
                  .has(Witness.Verdict.ALONE))
          .isTrue();
      client.put("e", "1");
      saver.backup();

      assertThat(relay.count("Snapshot")).isOne();
      assertThat(saver.contents("@latest").pairs()).containsExactly("c=1", "d=1", "e=1");
    }
  }

  @ParameterizedTest
  @CsvSource({"Status, 0", "Watch, 0", "Watch, 2"})
  void compactionAfterItGivesABaseAndAHoleWithItsCause(String call, int lost) throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      Client client = site.client();
      client.put("kept", "1");
      client.put("a", "1");
      String history = saver.backup().history();
      IntStream.range(0, lost).forEach(_ -> client.put("a", "2"));
      client.txn(
          Ask.txn().addSuccess(Ask.op(Ask.delete("a"))).addSuccess(Ask.op(Ask.put("b", "1"))));
      relay.beforeNext(call, () -> client.compact(client.revision()));

      BackupReport report = saver.backup();

      assertThat(report.history()).isEqualTo(history);
      assertThat(report.notes())
          .map(Advice::text)
          .anyMatch(note -> note.contains("overtook the last saved revision 3"));
      assertThat(saver.contents("@latest").pairs()).containsExactly("b=1", "kept=1");
      ProgramRun next = saver.restore("@rev:4");
      assertThat(next.exitCode()).isEqualTo(lost == 0 ? 0 : 3);
      assertThat(next.err().contains("a compaction at revision")).isEqualTo(lost > 0);
    }
  }

  @Test
  @Tag("release")
  void writesBetweenTheReadAndTheSnapshotAreNeitherLostNorDoubled() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1);
        Relay relay = new Relay(site)) {
      Saver saver = new Saver(folder, relay.urls());
      for (int i = 0; i < 2; i++) {
        relay.beforeNext("Snapshot", () -> site.client().put("a", "between"));
        assertThat(saver.whenBaseIsDue().backup().revision()).isEqualTo(site.client().revision());
        site.client().put("a", "after");
      }
      saver.backup();

      saver.read("verify", "").requireSuccess();
      requireMembersRows(site, saver);
    }
  }

  @Test
  @Tag("release")
  void backupFarBehindReadsASnapshotAndNobodyWatchesFromThere() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().put("a", "1");
      saver.backup();
      site.change(
          0,
          rows -> {
            for (long revision = 3; revision < 100_010; revision++) {
              rows.put(
                  RevisionKey.put(Revision.of(revision)).encode(),
                  new KeyValue(Bytes.ofUtf8("a"), 2, revision, revision - 1, Bytes.EMPTY, 0)
                      .encode());
            }
          });
      try (Relay relay = new Relay(site)) {
        // Each of those revisions would have had its entry.
        relay.status = told -> told.toBuilder().setRaftIndex(told.getRaftIndex() + 100_007).build();
        Saver other = new Saver(folder, relay.urls());
        other.id = "two";
        other.backup();
        saver.client = other.client;

        assertThat(saver.backup().notes())
            .map(Advice::text)
            .containsExactly(
                "revisions were read from a snapshot, because the backup was 100007 revisions behind");

        assertThat(relay.count("Watch")).isZero();
        assertThat(other.current().record().orElseThrow().agrees())
            .containsExactly(saver.head().history());
      }
      saver.location += "/prod/one";
      requireMembersRows(site, saver);
    }
  }

  @Test
  void idleRunWritesOnlyTheHeadAndKeepsTheBackupFresh() throws IOException {
    try (Site site = new Site(folder, Kind.GO_FROM_3_5, 1)) {
      Saver saver = new Saver(folder, site.urls());
      site.client().grant(1, 1000);
      site.client().put("a", "1");
      saver.ahead = Duration.ofHours(-2);
      saver.backup();
      Set<String> written = new HashSet<>();
      saver.store = HookedStore.calling(written::add);

      saver.backup();

      assertThat(written).containsExactly("prod/one/head");
      assertThat(saver.read("points", "", "--max-age", "1h").exitCode()).isEqualTo(3);
      assertThat(saver.fireweed("backup", "-c", saver.configuration()).requireSuccess().out())
          .startsWith("prod: saved up to revision 2; 0 new revisions");
      saver.read("points", "", "--max-age", "1h").requireSuccess();
    }
  }

  private static void requireMembersRows(Site site, Saver saver) throws IOException {
    site.member(0).stop();
    assertThat(saver.contents("@latest").rows().equals(DbContents.of(site.db(0)).rows()))
        .as("the rows are the member's")
        .isTrue();
  }
}
