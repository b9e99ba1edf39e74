package io.fireweed.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.api.rpc.TxnRequest;
import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.object.Repository;
import io.fireweed.archive.point.PointBuilder;
import io.fireweed.archive.point.choose.PointRequest;
import io.fireweed.archive.point.replay.Scratch;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.archive.standby.FromStandby;
import io.fireweed.archive.standby.Standby;
import io.fireweed.archive.standby.StandbyFolder;
import io.fireweed.fixtures.DbSizes;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.host.Progress;
import io.fireweed.it.cluster.Kind;
import io.fireweed.it.served.Ask;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever writes a whole db makes it as small as upstream's defragmentation does, so that a
/// cluster which was within its quota stays within it. Only the db of a member that is far from its
/// quota may keep free pages.
///
/// Each test runs with values that fill a page in pairs, and with sizes that its seed chooses.
@Tag("backup")
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class DbSizeIT {
  private static final int VALUE_BYTES = 3 << 20;
  private static final int MOST_KEYS = 2000;
  private static final int PUTS_A_TXN = 50;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void extractedDbsAreSmall(boolean arePairs) {
    SeededRandom.check(
        rounds(arePairs),
        random -> {
          Path round = Files.createTempDirectory(folder, "round");
          IntUnaryOperator sizes = sizes(arePairs, random);
          try (Site site = new Site(round, Kind.GO, 1)) {
            Saver saver = new Saver(round, site.urls());
            write(site, "base/", sizes);
            saver.backup();
            write(site, "segment/", sizes);
            saver.backup();
            for (String bump : List.of("none", "auto")) {
              Path whole = round.resolve(bump + ".db");
              saver
                  .read("extract", "@latest", "--bump=" + bump, "--output=" + whole)
                  .requireSuccess();
              judge(whole);
            }
            Path extract = round.resolve("extract.db");
            saver
                .read("extract", "@latest", "--prefix=base/", "--output=" + extract)
                .requireSuccess();
            judge(extract);
          }
        });
  }

  @Test
  void bumpBehindALargeValueLeavesNoSecondCopyOfIt() throws IOException {
    try (Site site = new Site(folder, Kind.GO, 1)) {
      Saver saver = new Saver(folder, site.urls());
      write(site, "key/", _ -> 1900);
      site.client().put("large", "v".repeat(1_200_000));
      Kind.GO
          .programs()
          .etcdctl(List.of("--endpoints=" + site.urls().getFirst(), "defrag"))
          .requireSuccess();
      saver.backup();

      saver
          .read(
              "restore",
              "@latest",
              "--members=m=http://127.0.0.1:1",
              "--output-dir=" + folder.resolve("out"))
          .requireSuccess();
      judge(folder.resolve("out/m/member/snap/db"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pointFromAStandbyLacksTheRoomOfReplacedValues(boolean arePairs) {
    SeededRandom.check(
        rounds(arePairs),
        random -> {
          Path round = Files.createTempDirectory(folder, "round");
          Path dir = round.resolve("standby");
          IntUnaryOperator sizes = sizes(arePairs, random);
          try (Site site = new Site(round, Kind.GO, 1);
              Standby standby = new Standby(new StandbyFolder(dir, "prod"));
              Scratch scratch = new Scratch(round)) {
            Saver saver = new Saver(round, site.urls());
            write(site, "key/", sizes);
            saver.backup();
            try (ObjectStore store = Stores.open(saver.location, Map.of())) {
              Repository repository = new Repository(store, saver.keys);
              Standby.State _ = standby.build(catalog(repository));
              write(site, "key/", sizes);
              site.client().delete(Ask.deletePrefix("key/1"));
              saver.backup();
              assertThat(standby.advance(catalog(repository)).isUsable()).isTrue();
              List<String> notes = new ArrayList<>();

              BuiltPoint point =
                  new PointBuilder(catalog(repository), newest(), scratch, Progress.NONE)
                      .build(List.of(new FromStandby(dir, notes::add)));

              assertThat(notes).singleElement().asString().contains("comes from the standby");
              judge(point.file());
            }
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ourMemberAndOurEtcdutlDefragmentAsWellAsUpstream(boolean arePairs) {
    SeededRandom.check(
        rounds(arePairs),
        random -> {
          IntUnaryOperator sizes = sizes(arePairs, random);
          try (Site site = new Site(folder, Kind.OURS, 1)) {
            write(site, "online/", sizes);
            Kind.GO
                .programs()
                .etcdctl(List.of("--endpoints=" + site.urls().getFirst(), "defrag"))
                .requireSuccess();
            judge(site.db(0));

            write(site, "offline/", sizes);
            site.member(0).stop();
            Kind.OURS
                .programs()
                .offlineTool(List.of("defrag", "--data-dir=" + site.member(0).directory()))
                .requireSuccess();
            judge(site.db(0));
          }
        });
  }

  private static int rounds(boolean arePairs) {
    return arePairs ? 1 : TestTier.rounds(1, 2);
  }

  private static IntUnaryOperator sizes(boolean arePairs, Random random) {
    return DbSizes.ofValues(arePairs ? 0 : 1 + random.nextInt(DbSizes.KINDS - 1), random);
  }

  private static void write(Site site, String prefix, IntUnaryOperator sizes) {
    for (int key = 0, total = 0; total < VALUE_BYTES && key < MOST_KEYS; ) {
      TxnRequest.Builder txn = Ask.txn();
      for (int bytes = 0; bytes < 100_000 && txn.getSuccessCount() < PUTS_A_TXN; key++) {
        int size = sizes.applyAsInt(key);
        txn.addSuccess(Ask.op(Ask.put(prefix + key, "v".repeat(size))));
        bytes += size;
        total += size;
      }
      site.client().txn(txn);
    }
  }

  private static Catalog catalog(Repository repository) throws IOException {
    return Catalog.read(repository, "").ofCluster(Optional.empty());
  }

  private static PointRequest newest() {
    return new PointRequest(
        new Moment.Latest(),
        Optional.empty(),
        PointRequest.Shape.COMPACTED,
        PointRequest.Dissent.REFUSED);
  }

  private void judge(Path db) throws IOException {
    DbSizes.requireAsSmallAsDefragmented(db, folder);
  }
}
