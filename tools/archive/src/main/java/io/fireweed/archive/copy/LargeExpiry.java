package io.fireweed.archive.copy;

import io.fireweed.archive.object.Label;
import io.fireweed.format.fault.Advice;
import io.fireweed.format.fault.Code;
import io.fireweed.format.fault.Finding;
import io.fireweed.format.text.ShellWord;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The expiry of one day has removed at least three snapshots of a cluster from the source, and
/// over half of the time that its backups covered. A wrong script does that, and the copy follows.
///
/// The warning ends when the snapshots are back in the source, when the copy has deleted them too,
/// or when it is acknowledged.
///
/// @param marked the time of the last expiry record of that day
/// @param noticed when the copier noticed it; `copy.keep` counts from then
/// @param percent of the time that was covered
/// @param source its location, with parameters
public record LargeExpiry(
    String cluster,
    Instant marked,
    Instant noticed,
    int removedCount,
    int formerCount,
    int percent,
    boolean isAcknowledged,
    String source) {
  private static final String PATH = CopierFolder.PATH + "expiries";
  private static final String KIND = "expiries";
  private static final String FIELD = "expiry";
  private static final Pattern LINE =
      Pattern.compile(
          "(\\S+) (\\d{1,15}) (\\d{1,15}) (\\d{1,9}) (\\d{1,9}) (\\d{1,3}) ([01]) (.+)");

  /// {@return those that nobody has acknowledged, at most one for each cluster}
  public static List<LargeExpiry> openIn(ObjectStore copy) throws IOException {
    return read(copy).stream().filter(one -> !one.isAcknowledged).toList();
  }

  /// {@return the warning, for a reader that does not know `copy.keep`}
  public Finding finding(String copy) {
    return finding(copy, Optional.empty());
  }

  public Finding finding(String copy, Duration keep) {
    return finding(copy, Optional.of(keep));
  }

  private Finding finding(String copy, Optional<Duration> keep) {
    return new Finding(
        Code.LARGE_EXPIRY,
        "expiry in the source has removed %d of %d snapshots of %s in one day, and %d %% of the time that could be restored. The copy deletes them too, from %s on"
            .formatted(
                removedCount,
                formerCount,
                Bytes.ofUtf8(cluster),
                percent,
                CopyRetention.describeDue(noticed, keep)),
        Advice.of(
                "if that was a mistake, correct keep or the script that expires. Then bring the points back, with credentials that may write to the source: ")
            .run(
                "fireweed copy "
                    + ShellWord.of(copy)
                    + " "
                    + ShellWord.of(source)
                    + " --everything")
            .and("\n      If it was intended, end this warning on the machine that copies: ")
            .run("fireweed copy --acknowledge"));
  }

  /// Begins and ends the warnings after a round that has listed both stores in full.
  ///
  /// @param lastLevel when the copier had last caught up before that round
  static void update(Route route, CopyRound round, Instant lastLevel) throws IOException {
    List<LargeExpiry> known = read(route.destination());
    FileList source = round.sourceFiles();
    Map<String, List<RepositoryFile>> clusters =
        Stream.concat(
                source.bases(""),
                round.copiedFiles().bases("").filter(base -> !source.has(base.path())))
            .collect(
                Collectors.groupingBy(RepositoryFile::cluster, TreeMap::new, Collectors.toList()));
    List<LargeExpiry> present = new ArrayList<>();
    for (Map.Entry<String, List<RepositoryFile>> cluster : clusters.entrySet()) {
      if (cluster.getValue().stream().allMatch(base -> source.has(base.path()))) {
        continue;
      }
      ExpiredChains chains =
          new ExpiredChains(cluster.getValue(), source, round.copiedFiles(), route.destination());
      Optional<LargeExpiry> lasting =
          known.stream()
              .filter(one -> one.cluster.equals(cluster.getKey()))
              .filter(one -> !chains.ofDayUntil(one.marked).bases().isEmpty())
              .findFirst();
      // An open warning is not replaced, because it has the earlier day.
      Optional<ExpiredChains.Removal> further =
          lasting.filter(one -> !one.isAcknowledged).isPresent()
              ? Optional.empty()
              : chains.findLargeAfter(lasting.map(LargeExpiry::marked).orElse(Instant.EPOCH));
      if (further.isPresent()) {
        LargeExpiry fresh = begin(route, cluster.getKey(), further.get(), round.time());
        // A copier that has paused may have missed records, and then takes the expiry of several
        // days for one. A steady `keep` leaves more snapshots than it has removed even so.
        boolean isDoubtful =
            lastLevel.plus(ExpiredChains.DAY).isBefore(round.time())
                && 2 * fresh.removedCount < fresh.formerCount;
        present.add(isDoubtful ? fresh.acknowledged() : fresh);
      } else {
        lasting.ifPresent(present::add);
      }
    }
    replace(route.destination(), known, present);
  }

  private static LargeExpiry begin(
      Route route, String cluster, ExpiredChains.Removal removal, Instant now) throws IOException {
    CopyRetention.postpone(new CopierFolder(route.destination()), removal.bases(), now);
    return new LargeExpiry(
        cluster,
        removal.marked(),
        now,
        removal.bases().size(),
        removal.bases().size() + removal.remainingCount(),
        (int) Math.ceilDiv(100 * removal.lostMillis(), removal.coveredMillis()),
        /* isAcknowledged= */ false,
        route.source().location());
  }

  /// Ends all warnings. {@return those that were open}
  static List<LargeExpiry> acknowledge(ObjectStore copy) throws IOException {
    List<LargeExpiry> known = read(copy);
    replace(copy, known, known.stream().map(LargeExpiry::acknowledged).toList());
    return known.stream().filter(one -> !one.isAcknowledged).toList();
  }

  private LargeExpiry acknowledged() {
    return new LargeExpiry(
        cluster,
        marked,
        noticed,
        removedCount,
        formerCount,
        percent,
        /* isAcknowledged= */ true,
        source);
  }

  private static List<LargeExpiry> read(ObjectStore copy) throws IOException {
    return new CopierFolder(copy)
        .find(PATH, KIND)
        .map(label -> label.all(FIELD).stream().map(line -> parse(label, line)).toList())
        .orElse(List.of());
  }

  private static LargeExpiry parse(Label label, String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw label.malformed(FIELD, "a cluster, six numbers and a location", line);
    }
    return new LargeExpiry(
        parts.group(1),
        Instant.ofEpochMilli(Long.parseLong(parts.group(2))),
        Instant.ofEpochMilli(Long.parseLong(parts.group(3))),
        Integer.parseInt(parts.group(4)),
        Integer.parseInt(parts.group(5)),
        Integer.parseInt(parts.group(6)),
        parts.group(7).equals("1"),
        parts.group(8));
  }

  private static void replace(ObjectStore copy, List<LargeExpiry> known, List<LargeExpiry> present)
      throws IOException {
    if (!present.equals(known)) {
      new CopierFolder(copy)
          .put(
              PATH,
              Label.of(KIND).withAll(FIELD, present.stream().map(LargeExpiry::line).toList()));
    }
  }

  private String line() {
    return Stream.<Object>of(
            cluster,
            marked.toEpochMilli(),
            noticed.toEpochMilli(),
            removedCount,
            formerCount,
            percent,
            isAcknowledged ? 1 : 0,
            source)
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }
}
