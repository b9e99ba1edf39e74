package io.fireweed.store.open;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.store.Locations;
import io.fireweed.store.LoggedStore;
import io.fireweed.store.ObjectLocks;
import io.fireweed.store.ObjectStore;
import io.fireweed.store.OldVersions;
import io.fireweed.store.Persistence;
import io.fireweed.store.UnusedLock;
import io.fireweed.store.azure.AzureRemote;
import io.fireweed.store.file.FileStore;
import io.fireweed.store.rclone.RcloneRemote;
import io.fireweed.store.remote.Attempts;
import io.fireweed.store.remote.RemoteStore;
import io.fireweed.store.remote.StoreErrors;
import io.fireweed.store.remote.Variables;
import io.fireweed.store.s3.S3Remote;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Opens the store that a location names.
public final class Stores {

  private Stores() {}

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
    String scheme = Locations.scheme(location);
    String rest = scheme.isEmpty() ? location : location.substring(scheme.length() + 1);
    ObjectStore store =
        switch (scheme) {
          case "", "file" ->
              FileStore.at(
                  scheme.isEmpty() ? rest : Locations.pathOfUrl(rest),
                  persistence,
                  Attempts.longestWait(new Variables(environment)));
          case "s3" -> S3Remote.open(location, new Variables(environment), persistence);
          case "azblob" -> AzureRemote.open(location, new Variables(environment), persistence);
          case "rclone" -> RcloneRemote.open(rest, new Variables(environment), persistence);
          default ->
              throw new RefusedException(
                  "a location must begin with file:, s3:, azblob: or rclone:, not with "
                      + scheme
                      + ":",
                  "rclone reaches other stores: rclone:REMOTE:PATH");
        };
    return new LoggedStore(store);
  }

  /// {@return a store in a directory that may be removed, and is made again by the next write}
  public static ObjectStore openDisposable(Path directory) {
    return FileStore.disposable(directory);
  }

  /// {@return what becomes of old versions}
  ///
  /// @param store one that was written to, since only that shows whether it keeps versions
  public static OldVersions examineVersions(ObjectStore store) throws IOException {
    return LoggedStore.unwrap(store) instanceof RemoteStore remote
        ? remote.remote().examineVersions()
        : new OldVersions.NotKept();
  }

  /// {@return the locks, if the store's location asks for them}
  public static Optional<ObjectLocks> findLocks(ObjectStore store) {
    return LoggedStore.unwrap(store) instanceof RemoteStore remote
        ? remote.remote().findLocks()
        : Optional.empty();
  }

  /// {@return the bucket's Object Lock, if the location does not ask for it and the store tells}
  public static Optional<UnusedLock> findUnusedLock(ObjectStore store) throws IOException {
    return LoggedStore.unwrap(store) instanceof RemoteStore remote
        ? remote.remote().findUnusedLock()
        : Optional.empty();
  }

  /// {@return whether a request has failed because the bucket or container does not exist}
  public static boolean isBucketMissing(RefusedException refused) {
    return StoreErrors.isBucketMissing(refused);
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
    String place = Locations.usual(store.location());
    return (place.matches("(?s)(s3|azblob):.*") ? place.replaceFirst("\\?.*", "") : place) + "/";
  }

  private static String serverOf(ObjectStore store) {
    return LoggedStore.unwrap(store) instanceof RemoteStore remote ? remote.remote().server() : "";
  }
}
