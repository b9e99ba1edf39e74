package io.fireweed.restore.folder;

import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.store.ObjectStore;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Tells from a listing alone which files may be snapshots.
///
/// A file that is taken for a snapshot and is none raises a false alarm. So only the length of a
/// snapshot or a telling name makes sure. Of other packed or dated files, the content decides. A
/// file whose name differs from a snapshot's only in its digits counts too, because it may be an
/// empty or cut one.
final class FileNames {
  /// What a file is.
  enum Role {
    SNAPSHOT,
    /// It may hold a snapshot, or something else.
    POSSIBLE,
    /// A file in which Gardener keeps the writes after a snapshot.
    INCREMENT,
    /// It is not read, but an operator may expect that: it is unfinished, or a packed file whose
    /// name speaks of something else.
    UNLIKELY,
    OTHER
  }

  private static final int SECTOR_BYTES = 512;
  private static final int PAGE_BYTES = 4096;
  private static final int SMALLEST_DB_BYTES = 4 * PAGE_BYTES;

  private static final Pattern PACKED =
      Pattern.compile(
          "(\\.(gz|gzip|zip|zst|zstd|age|xz|bz2|lz4|7z|gpg|pgp|enc|tar|tgz|txz|tbz2?|tzst))++$");

  /// An archive into which this program can look without a key.
  private static final Pattern OPEN_ARCHIVE =
      Pattern.compile(".*\\.(zip|tgz|txz|tbz2?|tzst|tar(\\.(gz|gzip|zst|zstd|xz|bz2))?)");

  private static final Pattern UNFINISHED =
      Pattern.compile(
          ".*[._-](part|partial|filepart|tmp|temp|inprogress|incomplete|uploading|crdownload)"
              + "(\\.\\w+)*");

  /// Debian rotates its own files in `/var/backups`, where kubespray writes too.
  private static final Pattern SIDE_FILE =
      Pattern.compile(
          ".*\\.(sha\\d*(sum)?|md5(sum)?|sums?|checksum|sig|asc|meta|json|ya?ml|xml|toml|conf|cfg"
              + "|env|txt|md|csv|log|out|err|lock|pid|done|ok|status|sh|py|pem|crt|key|token|sql"
              + "|service)(\\.(bak|backup|old|orig))?([._-][\\d._:tz-]+)?"
              + "|thumbs\\.db|static_kuberesources.*|(dpkg|apt|alternatives)\\..*");

  /// Hidden files, the files of a member, and the parts in which Gardener uploads a snapshot.
  private static final Pattern NO_SNAPSHOT =
      Pattern.compile(
          "(.*/)?(\\.[^/]*|member/.*|snap/db|[^/]*\\.wal"
              + "|\\p{XDigit}{16}(-\\p{XDigit}{16}\\.snap|\\.snap\\.db)"
              + "|(full|incr)-\\d+-\\d+-[^/]*/.*)");

  private static final Pattern INCREMENT = Pattern.compile("incr-\\d+-\\d+-\\d+.*");

  /// The name of a node may be anything, such as `cp1.example.sh`.
  private static final Pattern OF_K3S =
      Pattern.compile("(etcd-snapshot|on-demand)-.*-\\d{10}(\\.zip)?");

  private static final Pattern OF_K3S_RENAMED = Pattern.compile(".*-\\d{10}\\.zip");

  private static final Pattern USUAL_NAME =
      Pattern.compile(
          ".*\\.(db|snap|snapshot|backup|bak|etcd|final)|((etcd|snapshot|backup|latest)[._-]?)+");

  private static final Pattern SNAPSHOT_WORD =
      Pattern.compile("snap|(^|\\.)db($|[._-])|^full-\\d|\\.(etcd|final)$");

  private static final Pattern OTHER_WORD =
      Pattern.compile(
          "(?<![a-z])(pki|certs?|certificates|ssl|tls|tokens?|keys?|secrets?|conf|configs?"
              + "|manifests?|(sha\\d*|md5|check)(sums?)?|status|health|logs?)(?![a-z])");

  private static final Pattern ENDING = Pattern.compile(".*\\.[a-z]{2,8}");
  private static final Pattern YEAR_OR_SECONDS = Pattern.compile("20[1-9]\\d|\\d{10}");

  /// The lengths of the files whose names differ only in numbers and rotations.
  private record Lengths(int count, int ofSnapshotsCount, long largestBytes) {
    static final Lengths NONE = new Lengths(0, 0, 0);

    Lengths plus(Lengths more) {
      return new Lengths(
          count + more.count,
          ofSnapshotsCount + more.ofSnapshotsCount,
          Math.max(largestBytes, more.largestBytes));
    }

    /// Among hundreds of logs, one may have such a length by chance.
    boolean areOfSnapshots() {
      return ofSnapshotsCount > count / 10;
    }
  }

  private final Map<String, Lengths> families = new HashMap<>();

  FileNames(List<ObjectStore.Dated> listing) {
    for (ObjectStore.Dated file : listing) {
      long size = file.entry().sizeBytes();
      families.merge(
          NameShape.family(lastName(file.entry().name())),
          new Lengths(1, hasSnapshotLength(size) ? 1 : 0, size),
          Lengths::plus);
    }
  }

  Role role(String path) {
    String name = lastName(path);
    if (NO_SNAPSHOT.matcher(path.toLowerCase(Locale.ROOT)).matches()) {
      return Role.OTHER;
    }
    if (UNFINISHED.matcher(name).matches()) {
      return Role.UNLIKELY;
    }
    if (INCREMENT.matcher(name).matches()) {
      return Role.INCREMENT;
    }
    String stem = PACKED.matcher(name).replaceFirst("");
    Lengths lengths = families.getOrDefault(NameShape.family(name), Lengths.NONE);
    if (OF_K3S.matcher(name).matches() || (stem.equals(name) && lengths.areOfSnapshots())) {
      return Role.SNAPSHOT;
    }
    if (SIDE_FILE.matcher(stem).matches() && !OF_K3S_RENAMED.matcher(name).matches()) {
      return Role.OTHER;
    }
    return stem.equals(name) ? roleOfPlain(name, lengths) : roleOfPacked(name, stem);
  }

  private static Role roleOfPlain(String name, Lengths lengths) {
    boolean hasSign =
        USUAL_NAME.matcher(name).matches()
            || (YEAR_OR_SECONDS.matcher(name).find() && !ENDING.matcher(name).matches());
    if (hasSign && SNAPSHOT_WORD.matcher(name).find() && !OTHER_WORD.matcher(name).find()) {
      return Role.SNAPSHOT;
    }
    return hasSign && lengths.largestBytes() >= SMALLEST_DB_BYTES ? Role.POSSIBLE : Role.OTHER;
  }

  private static Role roleOfPacked(String name, String stem) {
    boolean namesEtcd = stem.contains("etcd") || SNAPSHOT_WORD.matcher(stem).find();
    if (OTHER_WORD.matcher(stem).find()) {
      return namesEtcd ? Role.POSSIBLE : Role.UNLIKELY;
    }
    return namesEtcd && !OPEN_ARCHIVE.matcher(name).matches() ? Role.SNAPSHOT : Role.POSSIBLE;
  }

  /// {@return whether a length is that of whole pages and a SHA-256}
  private static boolean hasSnapshotLength(long sizeBytes) {
    return sizeBytes > SMALLEST_DB_BYTES && sizeBytes % PAGE_BYTES == Sha256Trailer.LENGTH;
  }

  /// {@return whether a file has a length that neither a snapshot nor a db can have, although an
  /// earlier file of the same writer shows that its files are not packed}
  static boolean isCut(String path, long sizeBytes, ListedFile earlier) {
    String name = lastName(path);
    return hasSnapshotLength(earlier.sizeBytes())
        && !hasSnapshotLength(sizeBytes)
        && sizeBytes % SECTOR_BYTES != 0
        && !PACKED.matcher(name).find()
        && NameShape.family(name).equals(NameShape.family(lastName(earlier.name())));
  }

  private static String lastName(String path) {
    return path.substring(path.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
  }
}
