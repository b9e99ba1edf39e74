package io.fireweed.bench;

import io.fireweed.archive.object.ObjectKind;
import io.fireweed.archive.object.ObjectName;
import io.fireweed.archive.object.PackedObject;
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
import java.util.function.IntFunction;

/// What an agent on a busy cluster has saved up to the first revision that a base holds.
///
/// The objects have the names of linked chains, but are hard links to a few files of zeros. So they
/// are made in seconds, and a command that reads one reports damage. Only the segments may be real.
final class GeneratedPast {
  private static final Duration RUN = Duration.ofSeconds(30);
  private static final int REVISIONS_A_RUN = 10;
  private static final int RUNS_A_BASE = 720;
  private static final int RUNS_A_COMPACTION = 10;

  /// Below what ext4 allows.
  private static final int LINKS_A_FILE = 60_000;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd't'HHmmss.SSS'z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final ObjectName base;
  private final int runCount;
  private Path original = Path.of("");
  private int fileCount;

  GeneratedPast(ObjectName base, Duration time) {
    this.base = base;
    this.runCount = Math.toIntExact(time.dividedBy(RUN));
  }

  /// {@return the time in which an agent stores so many objects}
  static Duration timeOf(int objectCount) {
    // Each compaction brings a proof and a checksum.
    return RUN.multipliedBy(objectCount * RUNS_A_COMPACTION / (RUNS_A_COMPACTION + 2));
  }

  /// The last chain has twice the usual length, which is the most that a list ever has to show.
  ///
  /// @param segments the [GeneratedSegments], or none
  void writeTo(Path directory, List<PackedObject> segments) throws IOException {
    IntFunction<String> link = run -> link(run, segments);
    for (int run = 0; run <= runCount; run++) {
      int left = runCount - run;
      long compacted = revision(Math.max(0, run - run % RUNS_A_COMPACTION - RUNS_A_COMPACTION));
      if (run > 0 && segments.isEmpty()) {
        String tag = link.apply(run - 1) + "." + link.apply(run);
        write(directory, ObjectKind.SEGMENT, revision(run - 1), run, tag);
      } else if (run > 0) {
        PackedObject segment = segments.get(run - 1);
        Files.createLink(directory.resolve(segment.name().text()), segment.file());
      }
      if (run == 0 || (left % RUNS_A_BASE == 0 && left > RUNS_A_BASE)) {
        write(directory, ObjectKind.BASE, compacted, run, link.apply(run));
        write(directory, ObjectKind.WITNESS, compacted, run, link.apply(run) + ".equal");
      } else if (run % RUNS_A_COMPACTION == 0 && left > 0) {
        write(directory, ObjectKind.PROOF, compacted, run, link.apply(run) + ".0.equal");
        write(directory, ObjectKind.CHECKSUM, compacted, run, link.apply(run));
      }
    }
  }

  private void write(Path directory, ObjectKind kind, long from, int run, String tag)
      throws IOException {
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

  int runCount() {
    return runCount;
  }

  long revision(int run) {
    return base.from() - (long) (runCount - run) * REVISIONS_A_RUN;
  }

  Instant time(int run) {
    return base.timeOrEpoch().minus(RUN.multipliedBy(runCount - run));
  }

  private String link(int run, List<PackedObject> segments) {
    if (segments.isEmpty()) {
      return HexFormat.of().toHexDigits(run);
    }
    return run == 0
        ? segments.getFirst().name().start().link()
        : segments.get(run - 1).name().end().link();
  }
}
