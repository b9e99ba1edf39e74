package io.fireweed.restore.folder;

import io.fireweed.format.text.Printable;
import io.fireweed.format.wire.Bytes;
import io.fireweed.host.time.LocalZone;
import io.fireweed.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneRules;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A snapshot as a listing shows it.
///
/// @param name its path within the folder
/// @param modified when the store says that it was last written
/// @param time when it was taken
/// @param freshAt the latest time at which it may have been taken, whatever the zone of its writer
public record ListedFile(
    String name,
    long sizeBytes,
    Optional<Instant> modified,
    Instant time,
    TimeSource timeSource,
    Instant freshAt) {
  /// The oldest comes first.
  static final Comparator<ListedFile> ORDER =
      Comparator.comparing(ListedFile::time)
          .thenComparing(file -> file.modified.orElse(Instant.EPOCH))
          .thenComparing(ListedFile::name);

  /// How far apart the clocks of two zones can be.
  private static final Duration ZONES = Duration.ofHours(26);

  private static final Duration DAY = Duration.ofDays(1).minusSeconds(1);

  /// Where the time of a file comes from.
  public enum TimeSource {
    NAME,
    STORE;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// {@return a file with the time of its name, or else that of the store}
  ///
  /// A name from the future would hide all later snapshots, so it does not count. Where a name has
  /// only a day, the store's time counts as far as it lies within that day.
  ///
  /// @param path where the time is looked for: the file's name, perhaps with folders before it
  static ListedFile of(ObjectStore.Dated listed, String path, ZoneRules zone, Instant now) {
    String name = listed.entry().name();
    long size = listed.entry().sizeBytes();
    // Some servers and archives give every file the time zero.
    Optional<Instant> modified =
        listed.modified().filter(time -> time.isAfter(Instant.EPOCH.plus(ZONES)));
    Optional<NamedTime> named = NamedTime.find(path, zone, modified.orElse(now).plus(ZONES));
    if (named.isEmpty()) {
      Instant stored = modified.orElse(Instant.EPOCH);
      return new ListedFile(name, size, listed.modified(), stored, TimeSource.STORE, stored);
    }
    Instant stated = named.get().time();
    Instant stored = modified.orElse(stated);
    Instant time =
        named.get().form() == NamedTime.Form.DAY
            ? Collections.max(List.of(stated, earlier(stored, stated.plus(DAY))))
            : stated;
    Instant freshAt =
        earlier(stored, named.get().form() == NamedTime.Form.EXACT ? time : time.plus(ZONES));
    return new ListedFile(name, size, listed.modified(), time, TimeSource.NAME, freshAt);
  }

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
    return of(file, around + "/" + file.entry().name(), LocalZone.rules(), now);
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /// {@return its time to the second, and where that comes from}
  public String describeTime() {
    return time.truncatedTo(ChronoUnit.SECONDS)
        + (timeSource == TimeSource.NAME ? " by its name" : " by the store");
  }

  /// {@return its name, as a message may show it}
  public String shownName() {
    return Printable.text(Bytes.ofUtf8(name));
  }
}
