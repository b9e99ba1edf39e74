package io.fireweed.archive.store;

import io.fireweed.format.fault.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Opens the store that a location names.
public final class Stores {
  /// What to do if old versions pile up in a bucket.
  public static final String PRUNING_HINT =
      "allow s3:ListBucketVersions and s3:DeleteObjectVersion, and use lock and lock-days instead of a default retention of the bucket; or raise the store's limit on versions";

  private Stores() {}

  /// {@return whether a word begins as the location of a store does}
  public static boolean isLocation(String word) {
    return word.matches("(?is)(file|s3|azblob|rclone):.*");
  }

  /// {@return the store; nothing is made before the first write}
  ///
  /// @param location with a scheme, or the path of a directory
  /// @param environment where credentials come from
  /// @throws RefusedException if the location or the credentials cannot be used as they are
  public static ObjectStore open(String location, Map<String, String> environment)
      throws IOException {
    return open(location, environment, Persistence.NONE);
  }

  /// {@return the same for work that is worth waiting for}
  public static ObjectStore open(
      String location, Map<String, String> environment, Persistence persistence)
      throws IOException {
    String scheme = scheme(location);
    String rest = scheme.isEmpty() ? location : location.substring(scheme.length() + 1);
    return switch (scheme) {
      case "" -> FileStore.at(rest);
      case "file" -> FileStore.at(pathOfUrl(rest));
      case "s3" -> S3Remote.open(location, new Variables(environment), persistence);
      case "azblob" -> AzureRemote.open(location, new Variables(environment), persistence);
      case "rclone" -> RcloneRemote.open(rest, new Variables(environment), persistence);
      default ->
          throw new RefusedException(
              "a location must begin with file:, s3:, azblob: or rclone:, not with " + scheme + ":",
              "rclone reaches other stores: rclone:REMOTE:PATH");
    };
  }

  /// {@return a store in a directory that may be removed, and is made again by the next write}
  public static ObjectStore openDisposable(Path directory) {
    return FileStore.disposable(directory);
  }

  /// {@return what becomes of old versions}
  ///
  /// @param store one that was written to, since only that shows whether it keeps versions
  public static OldVersions examineVersions(ObjectStore store) throws IOException {
    return store instanceof RemoteStore remote
        ? remote.remote().examineVersions()
        : new OldVersions.NotKept();
  }

  /// {@return the locks, if the store's location asks for them}
  public static Optional<ObjectLocks> findLocks(ObjectStore store) {
    return store instanceof RemoteStore remote ? remote.remote().findLocks() : Optional.empty();
  }

  /// {@return the bucket's Object Lock, if the location does not ask for it and the store tells}
  public static Optional<UnusedLock> findUnusedLock(ObjectStore store) throws IOException {
    return store instanceof RemoteStore remote
        ? remote.remote().findUnusedLock()
        : Optional.empty();
  }

  /// {@return the location of a folder within a place, with the same parameters}
  public static String below(String location, String folder) {
    String name = folder.replaceAll("^/+|/+$", "");
    if (name.isEmpty()) {
      return location;
    }
    int query = scheme(location).matches("s3|azblob") ? location.indexOf('?') : -1;
    String place = query < 0 ? location : location.substring(0, query);
    // After the colon of a remote, a slash would mean the server's root instead of the home.
    boolean ended = place.endsWith("/") || place.matches("(?i)rclone:[^:]*:");
    return place + (ended ? "" : "/") + name + location.substring(place.length());
  }

  /// A location, taken as the name of an object in the place above it.
  public record ObjectPlace(String folder, String name) {}

  /// {@return the place above a location, unless it is a bucket or a root, or ends as a folder}
  public static Optional<ObjectPlace> findAbove(String location) {
    Matcher parts =
        Pattern.compile(
                switch (scheme(location)) {
                  case "s3", "azblob" -> "(\\w+://[^/?]+/(?:[^?]*/)?)([^/?]+)(\\?.*)?";
                  case "rclone" -> "(\\w+:[^:]+:(?:.*/)?)([^/]+)()";
                  default -> "(.*/)([^/]+)()";
                })
            .matcher(location);
    return parts.matches() && Names.isObject(parts.group(2))
        ? Optional.of(
            new ObjectPlace(parts.group(1) + Objects.toString(parts.group(3), ""), parts.group(2)))
        : Optional.empty();
  }

  /// {@return whether a request has failed because the bucket or container does not exist}
  public static boolean isBucketMissing(RefusedException refused) {
    return StoreErrors.isBucketMissing(refused);
  }

  /// {@return whether two locations are spellings of one}
  public static boolean isSame(String location, String other) {
    return usual(location).equals(usual(other));
  }

  /// {@return whether two stores are the same place, or one is within the other}
  ///
  /// Their locations cannot tell that alone, because a profile or a variable may name the server.
  public static boolean overlap(ObjectStore one, ObjectStore other) {
    String folder = folderOf(one);
    String otherFolder = folderOf(other);
    return serverOf(one).equals(serverOf(other))
        && (folder.startsWith(otherFolder) || otherFolder.startsWith(folder));
  }

  private static String folderOf(ObjectStore store) {
    String place = usual(store.location());
    return (place.matches("(?s)(s3|azblob):.*") ? place.replaceFirst("\\?.*", "") : place) + "/";
  }

  private static String serverOf(ObjectStore store) {
    return store instanceof RemoteStore remote ? remote.remote().server() : "";
  }

  /// {@return whether a location is a folder below another, whichever servers they name}
  public static boolean isWithin(String location, String other) {
    return usual(location).startsWith(usual(other).replaceFirst("\\?.*", "") + "/");
  }

  private static String usual(String location) {
    String scheme = scheme(location);
    String rest = scheme.isEmpty() ? location : location.substring(scheme.length() + 1);
    if (!scheme.matches("|file")) {
      return scheme + ":" + rest.replaceFirst("/+(?=$|\\?)", "");
    }
    try {
      Path path = Path.of(scheme.isEmpty() ? rest : pathOfUrl(rest)).toAbsolutePath();
      return "file:" + (Files.exists(path) ? path.toRealPath() : path.normalize());
    } catch (IOException | InvalidPathException | RefusedException unusable) {
      return location;
    }
  }

  private static String scheme(String location) {
    return isLocation(location) || location.matches("(?is)[a-z][a-z0-9+]*://.*")
        ? location.substring(0, location.indexOf(':')).toLowerCase(Locale.ROOT)
        : "";
  }

  private static String pathOfUrl(String rest) {
    String path = rest.replaceFirst("^//(localhost)?/+", "/");
    if (path.startsWith("//") || path.matches("(?s).*\\?[\\w-]+=.*")) {
      throw new RefusedException(
          "file: must be followed by a path, without a host or parameters", "write file:/PATH");
    }
    return path;
  }
}
