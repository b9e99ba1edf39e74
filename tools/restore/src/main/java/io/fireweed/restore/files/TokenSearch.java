package io.fireweed.restore.files;

import io.fireweed.archive.catalog.Catalog;
import io.fireweed.archive.catalog.ClusterGeneration;
import io.fireweed.archive.catalog.Moment;
import io.fireweed.archive.files.SavedFile;
import io.fireweed.archive.files.StoredSet;
import io.fireweed.archive.point.write.BuiltPoint;
import io.fireweed.format.checksum.Sha256Trailer;
import io.fireweed.format.fault.CorruptException;
import io.fireweed.format.fault.FailureText;
import io.fireweed.format.fault.Fault;
import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.text.HumanText;
import io.fireweed.format.wire.Bytes;
import io.fireweed.restore.history.History;
import io.fireweed.restore.history.MomentCursor;
import io.fireweed.storage.mvcc.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Looks among the saved files named `token` for the server token of a point of k3s or RKE2.
///
/// They keep their certificates in one key, which is encrypted with the token's password. The key
/// is `/bootstrap/` and the first 12 hexadecimal digits of the password's SHA-256. The password is
/// the last field of `K10<hash>::<user>:<password>`, or else the whole token.
public final class TokenSearch {
  private static final String KEY_PREFIX = "/bootstrap/";
  private static final int DIGEST_BYTES = 6;
  private static final Pattern KEY = Pattern.compile(KEY_PREFIX + "[0-9a-f]{12}");
  private static final Pattern FULL_TOKEN = Pattern.compile("(?s)K10[^:]*::[^:]*:(.*)");

  private final Set<String> wanted;
  private final long revision;
  private final Set<String> tried = new HashSet<>();
  private Optional<String> unread = Optional.empty();

  private TokenSearch(Set<String> wanted, long revision) {
    this.revision = revision;
    this.wanted = wanted;
  }

  /// {@return nothing if the point has no such key, or if no token is saved}
  ///
  /// Saved files that cannot be read are part of the result, and cause no exception.
  ///
  /// @param written the snapshot that was made of the point
  public static Optional<ServerToken> find(History written, Catalog catalog, BuiltPoint point) {
    Set<String> keys = new HashSet<>();
    try (var moment = written.at(written.revision(), KeyRange.ofPrefix(Bytes.ofUtf8(KEY_PREFIX)))) {
      for (MomentCursor cursor = moment.cursor(); cursor.next(); ) {
        keys.add(cursor.key().toUtf8());
      }
    }
    keys.removeIf(KEY.asMatchPredicate().negate());
    return keys.isEmpty()
        ? Optional.empty()
        : new TokenSearch(keys, point.revision()).in(catalog, point.generation());
  }

  private Optional<ServerToken> in(Catalog catalog, ClusterGeneration generation) {
    try {
      for (MachineFiles machine : MachineFiles.all(catalog, generation)) {
        Optional<ServerToken> found = findIn(machine);
        if (found.isPresent()) {
          return found;
        }
      }
    } catch (Fault | IOException failure) {
      unread = Optional.of(FailureText.of(failure));
    }
    return tried.isEmpty() && unread.isEmpty()
        ? Optional.empty()
        : Optional.of(new ServerToken.NoneFits(tried.size(), unread));
  }

  /// Tries the newest files first, and then goes back, also to before a restore.
  private Optional<ServerToken> findIn(MachineFiles machine) throws IOException {
    List<StoredSet> read = new ArrayList<>();
    Set<Path> replaced = new HashSet<>();
    for (MachineFiles saved :
        Stream.concat(Stream.of(machine), machine.earlier().stream()).toList()) {
      for (StoredSet set : saved.sets().reversed()) {
        if (!saved.machine().equals(machine.machine()) || read.stream().anyMatch(set::isLike)) {
          continue;
        }
        read.add(set);
        for (SavedFile file : tokensIn(saved, set)) {
          String key = keyOf(file.content());
          if (wanted.contains(key)) {
            return Optional.of(
                new ServerToken.Fits(
                    saved.machine(),
                    file.path(),
                    set.name().timeOrEpoch(),
                    momentOf(set, machine),
                    !replaced.contains(file.path())));
          }
          tried.add(key);
          replaced.add(file.path());
        }
      }
    }
    return Optional.empty();
  }

  /// The point's own revision is preferred, since the backups of the set's time may have expired.
  private Moment momentOf(StoredSet set, MachineFiles machine) {
    return machine.at(revision).isLike(set)
        ? new Moment.AtRevision(revision)
        : new Moment.AtTime(set.name().timeOrEpoch());
  }

  private List<SavedFile> tokensIn(MachineFiles machine, StoredSet set) throws IOException {
    try {
      return machine.read(set).files().stream()
          .filter(file -> file.type() == SavedFile.Type.FILE && file.path().endsWith("token"))
          .toList();
    } catch (CorruptException | RefusedException failure) {
      unread = Optional.of(FailureText.of(failure));
      return List.of();
    }
  }

  private static String keyOf(Bytes file) {
    String token = HumanText.decodeLeniently(file.toArray()).strip();
    Matcher full = FULL_TOKEN.matcher(token);
    Bytes password = Bytes.ofUtf8(full.matches() ? full.group(1) : token);
    return KEY_PREFIX + Sha256Trailer.of(password.segment()).slice(0, DIGEST_BYTES).toHex();
  }
}
