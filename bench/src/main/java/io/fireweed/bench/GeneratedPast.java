package io.fireweed.bench;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.Folder;
import io.fireweed.archive.object.Head;
import io.fireweed.archive.object.Keys;
import io.fireweed.archive.object.Label;
import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.OpenObject;
import io.fireweed.archive.object.Repository;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.open.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Gives a history that has only its first base the past of an agent on a busy cluster.
///
/// The objects of that past have the names of linked chains, but are hard links to a few files of
/// zeros. So they are made in seconds, and a command that reads one reports damage.
final class GeneratedPast {
  private static final Duration RUN = Duration.ofSeconds(30);
  private static final int REVISIONS_A_RUN = 1_000;
  private static final int RUNS_A_BASE = 720;
  private static final int RUNS_A_COMPACTION = 10;

  /// Below what ext4 allows.
  private static final int LINKS_A_FILE = 60_000;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd't'HHmmss.SSS'z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path directory;
  private final ObjectName base;
  private final int runCount;
  private Path original;
  private int fileCount;

  private GeneratedPast(Path directory, ObjectName base, int objectCount) {
    this.directory = directory;
    this.base = base;
    this.original = directory;
    // Each compaction brings a proof and a checksum.
    this.runCount = objectCount * RUNS_A_COMPACTION / (RUNS_A_COMPACTION + 2);
  }

  /// Adds about so many objects to a repository, in equal parts to its histories.
  static void addTo(Path root, int objectCount, Path scratch) throws IOException {
    try (ObjectStore store = Stores.open(root.toString(), Map.of())) {
      Repository repository = new Repository(store, Keys.NONE);
      List<Folder> folders = Catalog.read(repository, "").folders();
      for (Folder folder : folders) {
        GeneratedPast past =
            new GeneratedPast(
                root.resolve(folder.path()),
                folder.head().orElseThrow().base(),
                objectCount / folders.size());
        past.writeChains();
        past.renumber(repository, folder, scratch);
      }
    }
  }

  /// The last chain has twice the usual length, which is the most that a list ever has to show.
  private void writeChains() throws IOException {
    for (int run = 0; run <= runCount; run++) {
      int left = runCount - run;
      long compacted = revision(run - run % RUNS_A_COMPACTION - RUNS_A_COMPACTION);
      if (run > 0) {
        write(ObjectKind.SEGMENT, revision(run - 1), run, link(run - 1) + "." + link(run));
      }
      if (run == 0 || (left % RUNS_A_BASE == 0 && left > RUNS_A_BASE)) {
        write(ObjectKind.BASE, compacted, run, link(run));
        write(ObjectKind.WITNESS, compacted, run, link(run) + ".equal");
      } else if (run % RUNS_A_COMPACTION == 0 && left > 0) {
        write(ObjectKind.PROOF, compacted, run, link(run) + ".0.equal");
        write(ObjectKind.CHECKSUM, compacted, run, link(run));
      }
    }
  }

  private void write(ObjectKind kind, long from, int run, String tag) throws IOException {
    Path file =
        directory.resolve(
            ObjectName.prefix(kind, from, revision(run))
                + String.join(
                    "-",
                    Integer.toString(run + 1),
                    TIME.format(time(run)),
                    tag,
                    "0".repeat(32) + ".zst"));
    if (fileCount++ % LINKS_A_FILE == 0) {
      original = Files.write(file, new byte[1_000]);
    } else {
      Files.createLink(file, original);
    }
  }

  /// Moves the record to the start of the past, and the real base to its end.
  private void renumber(Repository repository, Folder folder, Path scratch) throws IOException {
    Head head = folder.head().orElseThrow();
    try (OpenObject old = repository.open(folder.path(), base)) {
      Label label = old.label().with("serial", runCount + 2);
      head = head.after(repository.put(folder.path(), label, old, scratch).name(), label);
    }
    repository.store().put(folder.headPath(), head.label(head.written(), "").encode(Keys.NONE));
    repository.put(
        folder.path(),
        folder
            .record()
            .orElseThrow()
            .label()
            .with("from", revision(0))
            .with("to", revision(0))
            .with("time", time(0)));
    for (ObjectName name : List.of(base, folder.all(ObjectKind.HISTORY).getFirst())) {
      repository.store().delete(folder.path() + name);
    }
  }

  private long revision(int run) {
    return base.to() - (long) (runCount - run) * REVISIONS_A_RUN;
  }

  private Instant time(int run) {
    return base.timeOrEpoch().minus(RUN.multipliedBy(runCount - run));
  }

  private String link(int run) {
    return run == runCount ? base.end().link() : HexFormat.of().toHexDigits(run);
  }
}
