package io.fireweed.it.backup;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fireweed.fixtures.GateCases;
import io.fireweed.fixtures.ReleaseCases;
import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.disk.LocalDisk;
import io.fireweed.it.cluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A seeded round of each trouble against three members of Go's etcd, and 120 in the soak.
///
/// `-Dtrouble=PATTERN` plays only some.
@Tag("backup")
@Tag("gate")
class RoundsIT {

  @TempDir static Path folder;
  private static @Nullable Site site;
  private static @Nullable Model model;
  private static @Nullable StoreServer s3;

  @ParameterizedTest
  @EnumSource
  @GateCases({1, 2, 7})
  void everyPointIsTheModelOrRefusedForACause(Trouble trouble) throws IOException {
    play(trouble);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("release")
  @ReleaseCases({1, 3, 5, 11, 13, 15})
  void withAgentsToo(Trouble trouble) throws IOException {
    assumeTrue(AgentRound.knows(trouble), "this fault is injected only into runs of a timer");
    prepare(trouble);
    SeededRandom.check(
        TestTier.rounds(1, 2),
        seeds -> {
          Path own = Files.createTempDirectory(folder, "round");
          AgentRound round =
              new AgentRound(
                  site,
                  model,
                  own,
                  trouble,
                  new Random(seeds.nextLong() * trouble.name().hashCode()));
          if (trouble.needsS3()) {
            round.playOn(s3);
          } else {
            round.play();
          }
          new LocalDisk().deleteTree(own);
        });
  }

  private static void prepare(Trouble trouble) throws IOException {
    assumeTrue(trouble.name().matches(System.getProperty("trouble", ".*")));
    if (site == null) {
      site = new Site(folder, Kind.GO, 3, "--heartbeat-interval=50", "--election-timeout=500");
      model = new Model(site);
    }
    if (trouble.needsS3() && s3 == null) {
      s3 = StoreServer.s3Proxy(folder.resolve("s3"));
    }
  }

  private static void play(Trouble trouble) throws IOException {
    prepare(trouble);
    Map<String, Integer> tally = new ConcurrentSkipListMap<>();
    SeededRandom.check(
        TestTier.rounds(1, 8),
        seeds -> {
          Path own = Files.createTempDirectory(folder, "round");
          Random random = new Random(seeds.nextLong() * trouble.name().hashCode());
          Round round =
              new Round(
                  site, model, own, trouble, random, what -> tally.merge(what, 1, Integer::sum));
          if (trouble.needsS3()) {
            round.playOn(s3);
          } else {
            round.play();
          }
          new LocalDisk().deleteTree(own);
        });
    System.out.println(trouble + " " + tally);
  }

  @AfterAll
  static void end() throws IOException {
    if (site != null) {
      model.close();
      site.close();
    }
    if (s3 != null) {
      s3.close();
    }
  }
}
