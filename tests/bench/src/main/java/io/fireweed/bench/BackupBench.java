package io.fireweed.bench;

import io.fireweed.bench.member.BusyCluster;
import io.fireweed.fixtures.FaultyProxy;
import io.fireweed.fixtures.StoreServer;
import io.fireweed.testkit.GeneratedHistory;
import io.fireweed.testkit.GeneratedObjects;
import io.fireweed.testkit.SnapshotGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What backups cost, and how long the way back takes; `docs/internals/benchmarks.md` has the
/// figures.
///
/// The part `runs` needs upstream etcd and rclone, `harm` and `base` need upstream etcd, and `s3`
/// needs the S3Proxy that `.ci/store-servers` fetches. Generated repositories are kept under
/// `.fireweed/bench`. `replay` and `tenfold` count revisions a second, and so use small values.
final class BackupBench {
  static final List<String> PARTS =
      List.of("runs", "harm", "replay", "tenfold", "file", "s3", "base");

  private static final int REVISIONS = 1_000_000;
  private static final int SMALL_BASE_REVISIONS = 100_000;
  private static final int SMALL_BASE_KEYS = 40_000;
  private static final int LARGE_REVISIONS = 200_000;
  private static final SnapshotGenerator.Shape LARGE = SnapshotGenerator.Shape.LARGE;

  /// A configuration needs one; a restore never calls it.
  private static final String NO_ENDPOINT = "http://127.0.0.1:1";

  private final Installation installation;
  private final Path work;
  private final int rounds;
  private final List<String> notes = new ArrayList<>();

  private interface Job {
    Sample run() throws IOException;
  }

  /// Measures `root/bin/fireweed`. Generated repositories stay in `work` for the next time.
  BackupBench(Path root, Path work, int rounds) {
    this.installation = new Installation(root, work.resolve("running"));
    this.work = work;
    this.rounds = rounds;
  }

  /// Prints tables in Markdown.
  ///
  /// @param parts some of [#PARTS]
  void run(List<String> parts) throws IOException {
    IO.println("Medians of %d rounds.\n".formatted(rounds));
    if (parts.contains("runs")) {
      clear();
      new BackupRounds(installation).run(rounds);
    }
    if (parts.contains("harm")) {
      clear();
      new BackupHarm(installation).run();
    }
    List<String> others =
        parts.stream().filter(part -> !List.of("runs", "harm").contains(part)).toList();
    if (!others.isEmpty()) {
      IO.println(
          "| job | repository MB | seconds | range | CPU s | heap MiB | beside mapped files MiB | revisions/s |");
      IO.println("|---|" + "---:|".repeat(7));
    }
    for (String part : others) {
      clear();
      switch (part) {
        case "replay" -> {
          fromDisk("46 MB + 1 M revisions", small(REVISIONS, SMALL_BASE_KEYS));
          fromDisk(
              "46 MB + 1 M revisions, each a new key",
              small(REVISIONS, SMALL_BASE_REVISIONS + REVISIONS));
        }
        case "tenfold" ->
            fromDisk("46 MB + 10 M revisions", small(10 * REVISIONS, SMALL_BASE_KEYS));
        case "file" -> {
          fromDisk("1.2 GB + 1 revision", large(1));
          fromDisk("1.2 GB + 200,000 revisions", large(LARGE_REVISIONS));
        }
        case "s3" -> fromS3();
        case "base" -> base();
        default -> throw new IllegalArgumentException(part);
      }
    }
    clear();
    notes.forEach(note -> IO.println("\n" + note));
  }

  private static GeneratedRepository.Size small(int revisions, int keyCount) {
    return new GeneratedRepository.Size(
        GeneratedObjects.SMALL, SMALL_BASE_REVISIONS, revisions, keyCount);
  }

  private static GeneratedRepository.Size large(int revisions) {
    return new GeneratedRepository.Size(
        GeneratedObjects.KUBERNETES, LARGE.revisions(), revisions, LARGE.keys());
  }

  private void fromDisk(String name, GeneratedRepository.Size size) throws IOException {
    linkTo("store", size);
    String file = installation.configure("file:store", NO_ENDPOINT, "");
    row(
        "restore " + name,
        "store",
        size.revisions(),
        () -> restore(file, "complete and confirmed"));
  }

  private void fromS3() throws IOException {
    String folder = "s3/data/" + StoreServer.BUCKET + "/store";
    linkTo(folder, large(LARGE_REVISIONS));
    int objectCount = installation.files(folder).size();
    try (StoreServer server = StoreServer.s3Proxy(installation.folder().resolve("s3"));
        FaultyProxy counter = new FaultyProxy(server.port())) {
      StringBuilder lines = new StringBuilder("environment:\n");
      server
          .environment()
          .forEach((name, value) -> lines.append("  %s: \"%s\"\n".formatted(name, value)));
      // The proxy takes time of its own: this run only counts, and warms the server up.
      restore(
          installation.configure(
              server.location("store", counter.port()), NO_ENDPOINT, lines.toString()),
          "complete and confirmed");
      long readCount =
          counter.requests().stream()
              .filter(
                  request -> request.method().equals("GET") && request.target().contains("/store/"))
              .count();
      notes.add(
          "From S3: %d objects stored, %d read, %d requests in all."
              .formatted(objectCount, readCount, counter.requests().size()));
      String file = installation.configure(server.location("store"), NO_ENDPOINT, lines.toString());
      row(
          "restore 1.2 GB + 200,000 revisions from S3",
          folder,
          LARGE_REVISIONS,
          () -> restore(file, "complete and confirmed"));
    }
  }

  private void base() throws IOException {
    String file;
    GeneratedHistory history = new GeneratedHistory(LARGE.keys());
    try (BusyCluster cluster = installation.startCluster(1, history, LARGE.revisions())) {
      file =
          installation.configure(
              "file:store",
              cluster.endpoints(),
              installation.encryption() + "backup: {same-disk: accept, work-dir: state}\n");
      row(
          "first backup of 1.2 GB, encrypted",
          "store",
          0,
          () -> {
            installation.remove("store");
            installation.remove("state");
            installation.fireweed("init", "-c", file);
            return installation.fireweed("backup", "-c", file);
          });
    }
    row("restore that", "store", 0, () -> restore(file, "equals that of the member"));
  }

  /// A restore adds a record, which must not stay in the repository that is kept.
  private void linkTo(String folder, GeneratedRepository.Size size) throws IOException {
    Path kept = GeneratedRepository.make(work, size, installation.folder());
    installation.remove(folder);
    for (Path file : installation.files(kept.toString()).keySet()) {
      Path link = installation.folder().resolve(folder).resolve(kept.relativize(file));
      Files.createDirectories(link.resolveSibling(""));
      Files.createLink(link, file);
    }
  }

  private Sample restore(String configuration, String worth) throws IOException {
    Sample sample =
        installation.fireweed(
            "restore",
            "@latest",
            "-c",
            configuration,
            "--members",
            "m1=http://127.0.0.1:2380",
            "--output-dir",
            "restored");
    installation.requireSaid(worth);
    installation.remove("restored");
    return sample;
  }

  private void row(String name, String store, int revisions, Job job) throws IOException {
    Series series = new Series();
    int heap = 0;
    for (int round = 0; round < rounds; round++) {
      series.add(job.run());
      heap = Math.max(heap, installation.heapMebibytes());
    }
    IO.println(
        "| %s | %,.0f | %.1f | %.1f–%.1f | %.1f | %d | %d | %s |"
            .formatted(
                name,
                installation.sizeBytes(store) / 1e6,
                series.median().toMillis() / 1e3,
                series.fastest().toMillis() / 1e3,
                series.slowest().toMillis() / 1e3,
                series.medianCpu().toMillis() / 1e3,
                heap,
                series.peakAnonymousBytes() >> 20,
                revisions <= 1
                    ? ""
                    : "%,d".formatted(revisions / series.median().toMillis() * 1000)));
  }

  private void clear() throws IOException {
    installation.remove("");
    Files.createDirectories(installation.folder());
  }
}
