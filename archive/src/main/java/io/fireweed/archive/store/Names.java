package io.fireweed.archive.store;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import java.security.SecureRandom;
import java.util.HexFormat;

/// What objects and folders may be called: nothing that leads out of the place.
final class Names {
  /// Begins the name of whatever is still being written.
  static final String PART = ".fireweed-part";

  private Names() {}

  static boolean isObject(String name) {
    for (String step : name.split("/", -1)) {
      if (step.isEmpty() || step.equals(".") || step.equals("..") || step.startsWith(PART)) {
        return false;
      }
    }
    return name.indexOf(0) < 0;
  }

  static String requireObject(String name) {
    if (!isObject(name)) {
      throw new RefusedException(
          "expected a name within the store, found \"" + Bytes.ofUtf8(name) + "\"");
    }
    return name;
  }

  static String requireFolder(String folder) {
    if (folder.endsWith("/")) {
      requireObject(folder.substring(0, folder.length() - 1));
    } else if (!folder.isEmpty()) {
      throw new IllegalArgumentException("expected a folder that ends with /, found " + folder);
    }
    return folder;
  }

  /// {@return 16 digits that no other writer picks}
  static String unique() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }
}
