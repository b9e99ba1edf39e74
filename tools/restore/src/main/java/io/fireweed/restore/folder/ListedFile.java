package io.fireweed.restore.folder;

import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/// A snapshot as a listing shows it.
///
/// @param name its path within the folder
/// @param modified when the store says that it was last written
public record ListedFile(
    String name, NameShape shape, long sizeBytes, Optional<Instant> modified, Timing timing) {
  /// The oldest comes first.
  static final Comparator<ListedFile> ORDER =
      Comparator.comparing(ListedFile::time)
          .thenComparing(file -> file.timing.earliest())
          .thenComparing(file -> file.modified.orElse(Instant.EPOCH))
          .thenComparing(ListedFile::name);

  /// Where the time of a file comes from.
  public enum TimeSource {
    NAME,
    STORE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// When a file was taken.
  ///
  /// @param time the most likely one, between `earliest` and `latest`
  /// @param isInName whether the name states a time or a day, be it in another zone
  public record Timing(
      Instant time, TimeSource source, Instant earliest, Instant latest, boolean isInName) {}

  /// {@return a file of this machine; the folder around it may have the time in its name}
  public static ListedFile ofLocal(Path file, Instant now) throws IOException {
    Path whole = file.toAbsolutePath().normalize();
    ObjectStore.Dated dated =
        new ObjectStore.Dated(
            new ObjectStore.Entry(String.valueOf(whole.getFileName()), Files.size(file)),
            Optional.of(Files.getLastModifiedTime(file).toInstant()));
    return ofSingle(dated, whole.resolveSibling("").toString(), now);
  }

  /// @param folder the location of the folder around the file
  static ListedFile ofSingle(ObjectStore.Dated file, String folder, Instant now) {
    String around = folder.replaceFirst("/*(\\?.*)?$", "").replaceFirst(".*[/]", "");
    String name = file.entry().name();
    return new FileTimes(FileTimes.localZone(), now)
        .ofOne(new FileTimes.Found(file, around + "/" + name, NameShape.ofOne(name)));
  }

  /// {@return when it was most likely taken}
  public Instant time() {
    return timing.time();
  }

  /// {@return whether it may be much older than its time, because a copy would look the same}
  public boolean mayBeOlder() {
    return timing.earliest().equals(Instant.EPOCH);
  }

  /// {@return the latest time at which it may have been taken, as far as that is known} A name from
  /// the future makes no file fresher than the store says.
  Instant freshAt() {
    if (!timing.isInName()) {
      return time();
    }
    return modified
        .filter(stored -> stored.isAfter(timing.earliest().minus(Duration.ofDays(2))))
        .filter(timing.latest()::isAfter)
        .orElse(timing.latest());
  }

  /// Times are shown to the second, and what is shown must name the file.
  boolean isSurelyTakenBy(Instant time) {
    return !timing.latest().truncatedTo(ChronoUnit.SECONDS).isAfter(time);
  }

  boolean isSurelyBefore(ListedFile other) {
    return ORDER.compare(this, other) < 0 && !other.mayBeOlder() && !mayBeNewerThan(other);
  }

  /// {@return whether the listing gives a reason to think that this file is the later of two}
  boolean mayBeNewerThan(ListedFile other) {
    if (!timing.latest().isAfter(other.timing.earliest())) {
      return false;
    }
    Duration storedLater =
        Duration.between(other.modified.orElse(Instant.EPOCH), modified.orElse(Instant.EPOCH));
    if (timing.earliest().equals(other.timing.earliest())) {
      // The names say nothing. Files that were stored together may have been copied in any order.
      return storedLater.plus(Schedule.TOGETHER).isPositive();
    }
    boolean areOfOneClock =
        timing.isInName() && other.timing.isInName() && shape.series().equals(other.shape.series());
    return !areOfOneClock
        || timing.earliest().isAfter(other.timing.earliest())
        || storedLater.compareTo(Schedule.TOGETHER) > 0;
  }

  /// {@return its time to the second, and where that comes from}
  public String describeTime() {
    return time().truncatedTo(ChronoUnit.SECONDS)
        + (timing.source() == TimeSource.NAME ? " by its name" : " by the store");
  }

  /// {@return its name, as a message may show it}
  public String shownName() {
    return shown(name);
  }

  static String shown(String name) {
    return Printable.text(Bytes.ofUtf8(name));
  }
}
