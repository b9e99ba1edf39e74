package io.fireweed.archive.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// Opens the store that a location names.
public final class Stores {
  private Stores() {}

  /// {@return whether a word begins as the location of a store does}
  public static boolean isLocation(String word) {
    return word.matches("(?is)(file|s3|azblob|rclone):.*");
  }

  /// {@return the store; nothing is made before the first write}
  ///
  /// @param location with a scheme, or the path of a directory
  /// @param environment where credentials come from
  public static ObjectStore open(String location, Map<String, String> environment)
      throws IOException {
    return new FileStore(Path.of(location.replaceFirst("^file:(//)?", "")));
  }
}
