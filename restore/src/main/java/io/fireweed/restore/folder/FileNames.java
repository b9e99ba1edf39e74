package io.fireweed.restore.folder;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.store.ObjectStore;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Tells from a listing alone which files are meant to be snapshots.
///
/// A file that is taken for a snapshot and is none raises a false alarm. So a file needs a sign: a
/// usual ending or name, a time in its name, or the length of a snapshot. A file whose name differs
/// from such a file's only in its digits counts too, because it may be an empty or cut one.
final class FileNames {
  /// What a file is.
  enum Role {
    SNAPSHOT,
    /// A file in which Gardener keeps the writes after a snapshot.
    INCREMENT,
    OTHER
  }

  private static final int SECTOR_BYTES = 512;
  private static final int SMALLEST_DB_BYTES = 4 * 4096;

  private static final Pattern PACKED =
      Pattern.compile("(\\.(gz|gzip|zip|zst|zstd|age|xz|bz2|lz4|7z|gpg|pgp|enc))+$");

  /// A hidden name is a side file, or one that rsync or another program is still writing.
  private static final Pattern UNFINISHED =
      Pattern.compile(
          "\\..*|.*[._-](part|partial|filepart|tmp|temp|inprogress|incomplete|uploading|crdownload)"
              + "(\\.\\w+)*");

  private static final Pattern SIDE_FILE =
      Pattern.compile(
          ".*\\.(sha\\d*(sum)?|md5(sum)?|sums?|checksum|sig|asc|meta|json|ya?ml|xml|toml|conf|cfg"
              + "|env|txt|md|csv|log|out|err|lock|pid|done|ok|status|sh|py|pem|crt|key|token|sql|tar|tgz)"
              + "([._-][\\d._:tz-]+)?|thumbs\\.db");

  /// The files of a member, and the parts in which Gardener uploads a snapshot.
  private static final Pattern NO_SNAPSHOT =
      Pattern.compile(
          "(.*/)?(member/.*|snap/db|[^/]*\\.wal|\\p{XDigit}{16}(-\\p{XDigit}{16}\\.snap|\\.snap\\.db)"
              + "|(full|incr)-\\d+-\\d+-[^/]*/.*)");

  private static final Pattern INCREMENT = Pattern.compile("incr-\\d+-\\d+-\\d+.*");

  private static final Pattern USUAL_NAME =
      Pattern.compile(
          ".*\\.(db|snap|snapshot|backup|bak|etcd|final)|((etcd|snapshot|backup|latest)[._-]?)+");

  private static final Pattern ENDING = Pattern.compile(".*\\.[a-z]{2,8}");
  private static final Pattern YEAR_OR_SECONDS = Pattern.compile("20[1-9]\\d|\\d{10}");
  private static final Pattern DIGITS = Pattern.compile("\\d+");

  private final Set<String> shapes = new HashSet<>();

  FileNames(List<ObjectStore.Dated> listing) {
    for (ObjectStore.Dated file : listing) {
      String name = lastName(file.entry().name());
      if (hasSnapshotLength(file.entry().sizeBytes())) {
        shapes.add(shape(name));
      }
    }
  }

  Role role(String path) {
    String name = lastName(path);
    String unpacked = PACKED.matcher(name).replaceFirst("");
    if (NO_SNAPSHOT.matcher(path.toLowerCase(Locale.ROOT)).matches()
        || UNFINISHED.matcher(name).matches()
        || SIDE_FILE.matcher(unpacked).matches()) {
      return Role.OTHER;
    }
    if (INCREMENT.matcher(name).matches()) {
      return Role.INCREMENT;
    }
    boolean hasSign =
        !unpacked.equals(name)
            || USUAL_NAME.matcher(name).matches()
            || (YEAR_OR_SECONDS.matcher(name).find() && !ENDING.matcher(name).matches())
            || shapes.contains(shape(name));
    return hasSign ? Role.SNAPSHOT : Role.OTHER;
  }

  /// {@return whether a length is that of whole pages and a SHA-256}
  static boolean hasSnapshotLength(long sizeBytes) {
    return sizeBytes > SMALLEST_DB_BYTES && sizeBytes % SECTOR_BYTES == Sha256Trailer.LENGTH;
  }

  /// {@return whether a file has a length that neither a snapshot nor a db can have, although an
  /// earlier file of the same writer shows that its files are not packed}
  static boolean isCut(String path, long sizeBytes, ListedFile earlier) {
    String name = lastName(path);
    return !PACKED.matcher(name).find()
        && shape(name).equals(shape(lastName(earlier.name())))
        && hasSnapshotLength(earlier.sizeBytes())
        && !hasSnapshotLength(sizeBytes)
        && sizeBytes % SECTOR_BYTES != 0;
  }

  private static String shape(String name) {
    return DIGITS.matcher(name).replaceAll("0");
  }

  private static String lastName(String path) {
    return path.substring(path.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
  }
}
