package io.fireweed.restore.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.fireweed.fixtures.SeededRandom;
import io.fireweed.fixtures.TestTier;
import io.fireweed.format.fault.NotFoundException;
import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Folders of snapshots under drawn layouts, spellings, zones, copies and side files, in which the
/// names or the times of the files tell the true time.
@Tag("restore")
class FolderPropertyTest {
  private static final Duration DAY = Duration.ofDays(1);

  private static final List<String> ZONES =
      List.of("UTC", "America/New_York", "America/Los_Angeles", "Europe/Berlin", "Asia/Tokyo");

  private static final List<String> LAYOUTS =
      List.of(
          "{cluster}-default-{time}.db",
          "etcd-{time}-{cluster}.db",
          "{time}-{cluster}/snapshot.db",
          "{cluster}/etcd-{time}.db",
          "{cluster}/{time}/snapshot.db",
          "{cluster}/backup-default-{run}-{time}/snapshot_{time}.db",
          "{cluster}-{node}-{time}.db",
          "{rotation}/{cluster}-{time}.db",
          "{cluster}/daily.{age}/snapshot.db",
          "daily.{age}/{cluster}.db");

  private static final List<List<String>> CLUSTER_NAMES =
      List.of(
          List.of("aaa", "bbb"),
          List.of("k8s1", "k8s2"),
          List.of("eu-prod", "us-prod"),
          List.of("prod", "prod-eu"));

  /// How much of the time a name tells.
  private enum Tells {
    ALL,
    THE_CLOCK,
    TOO_LITTLE
  }

  /// @param pattern of a [DateTimeFormatter]; empty for Unix seconds
  private record Spelling(String pattern, Tells tells) {}

  private static final List<Spelling> SPELLINGS =
      List.of(
          new Spelling("", Tells.ALL),
          new Spelling("yyyy-MM-dd'T'HH:mm:ssXXX", Tells.ALL),
          new Spelling("yyyyMMdd'T'HHmmssZ", Tells.ALL),
          new Spelling("yyyy-MM-dd_HH:mm:ss_zzz", Tells.ALL),
          new Spelling("yyyy-MM-dd_HHmmss", Tells.THE_CLOCK),
          new Spelling("yyyyMMddHHmm", Tells.THE_CLOCK),
          new Spelling("yyyy-MM-dd_hh-mm-a", Tells.THE_CLOCK),
          new Spelling("yyyy-MM-dd'T'HH-mm-ss'Z'", Tells.TOO_LITTLE),
          new Spelling("dd-MM-yyyy_HH.mm", Tells.TOO_LITTLE),
          new Spelling("yyyy-MM-dd", Tells.TOO_LITTLE),
          new Spelling("MM-dd-yyyy", Tells.TOO_LITTLE),
          new Spelling("yyyy-MM-dd'-10.10.10.221'", Tells.TOO_LITTLE));

  @TempDir Path root;

  @Test
  void oneClusterGivesItsNewestSnapshotAndNoneFromAfterTheTime() throws IOException {
    Map<String, byte[]> nights = Nights.written(root);
    SeededRandom.check(
        TestTier.rounds(15, 300), random -> checkOneCluster(new Job(random, nights)));
  }

  @Test
  void twoClustersAreRefusedAndThePatternsOfTheHintChoose() throws IOException {
    Map<String, byte[]> nights = Nights.written(root);
    SeededRandom.check(
        TestTier.rounds(10, 200), random -> checkTwoClusters(new Job(random, nights)));
  }

  @Test
  @Tag("release")
  void bothHoldForTheSnapshotsOfRealClusters() throws IOException {
    Map<String, byte[]> nights = Nights.ofRealEtcd(root);
    SeededRandom.check(
        TestTier.rounds(20, 200),
        random -> {
          checkOneCluster(new Job(random, nights));
          checkTwoClusters(new Job(random, nights));
        });
  }

  private static void checkOneCluster(Job job) throws IOException {
    job.write("a", 0, job.first);
    job.addOtherFiles();
    try {
      int seriesCount = job.scene.read(Optional.empty(), reader -> reader.folder().series().size());
      assertThat(job.scene.latest().content()).isEqualTo("a-" + job.count);
      assertThat(job.scene.openedCount()).isLessThanOrEqualTo(3 + seriesCount);
      job.checkTimeAfter(1 + job.random.nextInt(job.count));
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(failure + "\n" + job.scene, failure);
    }
  }

  private static void checkTwoClusters(Job job) throws IOException {
    job.write("a", 0, job.first);
    Duration shift =
        pick(job.random, List.of(Duration.ZERO, Duration.ofMinutes(7), DAY.multipliedBy(9)));
    job.write("b", 1, job.first.plus(shift.multipliedBy(job.random.nextBoolean() ? 1 : -1)));
    job.addOtherFiles();
    List<String> chosen = new ArrayList<>();
    try {
      for (String pattern : job.scene.refusedPatterns()) {
        try {
          chosen.add(job.scene.latestOf(pattern).content());
        } catch (RefusedException again) {
          // Names that differ only in a number may look like one series at first.
          for (String finer : job.scene.patternsOf(again)) {
            chosen.add(job.scene.latestOf(finer).content());
          }
        }
      }
      assertThat(chosen).contains("a-" + job.count, "b-" + job.count);
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(failure + "\n" + job.scene, failure);
    }
  }

  private static <T> T pick(Random random, List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /// How the snapshots of a folder are written. Its nights cross the changes to summer time.
  private final class Job {
    final Random random;
    final FolderScene scene;
    final String layout;
    final Spelling spelling;
    final String ending;
    final String zone;
    final List<String> names;
    final boolean isCopied;
    final int count;
    final Duration period;
    final Instant first;

    Job(Random random, Map<String, byte[]> nights) throws IOException {
      this.random = random;
      this.scene = new FolderScene(Files.createTempDirectory(root, "round"), nights);
      this.layout = pick(random, LAYOUTS);
      this.spelling = pick(random, SPELLINGS);
      this.ending = pick(random, List.of(".db", ".db", ".db.gz", ".zip", ".tar.gz"));
      this.zone = pick(random, ZONES);
      this.names = pick(random, CLUSTER_NAMES);
      String readersZone = pick(random, ZONES);
      scene.readIn(readersZone);
      boolean doNamesTell =
          layout.contains("{time}")
              && (spelling.tells() == Tells.ALL
                  || (spelling.tells() == Tells.THE_CLOCK && zone.equals(readersZone)));
      this.isCopied = doNamesTell && random.nextBoolean();
      this.count = 1 + random.nextInt(6);
      this.period =
          spelling.pattern().matches("|.*[Hh].*")
              ? Duration.ofHours(pick(random, List.of(1, 7, 12, 24)))
              : DAY;
      // At this hour no zone is near midnight, so that no day gets two files.
      int hour = period.equals(DAY) ? pick(random, List.of(1, 12, 18)) : random.nextInt(24);
      this.first =
          Instant.parse("2026-03-04T00:00:00Z")
              .plus(DAY.multipliedBy(random.nextInt(26)))
              .plus(Duration.ofMinutes(60 * hour + random.nextInt(50)));
    }

    Instant timeOf(int night, Instant start) {
      return start.plus(period.multipliedBy(night - 1));
    }

    /// A copy stores its files in any order.
    Instant stored(Instant taken) {
      return isCopied
          ? FolderScene.NOW.minusSeconds(3600 + random.nextInt(20))
          : taken.plusSeconds(random.nextInt(90));
    }

    String spelled(Instant time) {
      return spelling.pattern().isEmpty()
          ? Long.toString(time.getEpochSecond())
          : DateTimeFormatter.ofPattern(spelling.pattern(), Locale.US)
              .format(time.atZone(ZoneId.of(zone)));
    }

    void write(String cluster, int nameIndex, Instant start) throws IOException {
      for (int night = 1; night <= count; night++) {
        Instant time = timeOf(night, start);
        String name =
            layout
                .replace("{cluster}", names.get(nameIndex))
                .replace("{time}", spelled(time))
                .replace("{run}", Long.toString(time.getEpochSecond() / 60))
                .replace("{node}", "node" + (1 + night % 3))
                .replace("{rotation}", List.of("daily", "weekly", "monthly").get(night % 3))
                .replace("{age}", Integer.toString(count - night))
                .replace(".db", ending);
        scene.put(name, cluster + "-" + night, stored(time));
      }
    }

    void addOtherFiles() throws IOException {
      Instant later = timeOf(count, first).plusSeconds(600);
      Map<String, byte[]> sideFiles =
          Map.of(
              "pki-%s.zip", FolderScene.zip("ca.key", new byte[99]),
              "token-%s", new byte[64],
              "SHA256SUMS-%s", new byte[0],
              "kubeadm-config.yaml.bak", new byte[500],
              "dpkg.status.2.gz", FolderScene.gzip(new byte[50_000]),
              "etcd-%s.db.part", new byte[7]);
      for (String name : sideFiles.keySet().stream().sorted().toList()) {
        if (random.nextInt(3) == 0) {
          scene.put(name.formatted(spelled(later)), sideFiles.get(name), stored(later));
        }
      }
      if (random.nextInt(3) == 0) {
        scene.put("before-upgrade.db", "a-1", stored(first));
      }
      if (random.nextInt(4) == 0) {
        Files.createSymbolicLink(scene.place.resolve("latest"), Path.of("gone"));
      }
    }

    /// After a copy, a clock without a zone may be 12 hours behind UTC, and was up to 9 ahead.
    void checkTimeAfter(int night) throws IOException {
      Instant time =
          timeOf(night, first).plusSeconds(120 + random.nextLong(period.toSeconds() - 180));
      Duration slack =
          isCopied && spelling.tells() != Tells.ALL ? Duration.ofHours(21) : Duration.ZERO;
      int found;
      try {
        found = Integer.parseInt(scene.by(time).content().substring("a-".length()));
      } catch (NotFoundException none) {
        found = 0;
      }
      assertThat(found).as("by %s", time).isLessThanOrEqualTo(night);
      if (found < night) {
        assertThat(timeOf(found + 1, first).plus(slack)).isAfter(time);
      }
    }
  }
}
