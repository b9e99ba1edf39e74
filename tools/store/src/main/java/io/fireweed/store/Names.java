package io.fireweed.store;

import io.fireweed.format.fault.RefusedException;
import io.fireweed.format.wire.Bytes;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/// What objects and folders may be called: nothing that leads out of the place.
public final class Names {
  /// Begins the name of whatever is still being written.
  public static final String PART = ".fireweed-part";

  private Names() {}

  static boolean isObject(String name) {
    for (String step : name.split("/", -1)) {
      if (step.isEmpty() || step.equals(".") || step.equals("..") || step.startsWith(PART)) {
        return false;
      }
    }
    return name.indexOf(0) < 0;
  }

  /// {@return whether a folder is one that a NAS or a desktop keeps for itself}
  ///
  /// Such as `.snapshot`, `#recycle`, `@eaDir`, `~snapshot` and `$RECYCLE.BIN`. They hold old
  /// copies of what is beside them, and no name of a cluster, machine or history begins so.
  public static boolean isOfTheSystem(String folder) {
    return List.of(
                "lost+found",
                "Network Trash Folder",
                "System Volume Information",
                "Temporary Items")
            .contains(folder)
        || (!folder.isEmpty() && ".#@~$".indexOf(folder.charAt(0)) >= 0);
  }

  /// {@return whether a list of a folder is to have that name}
  public static boolean isListed(String name, String folder) {
    List<String> steps =
        List.of(name.substring(Math.min(folder.length(), name.length())).split("/", -1));
    return isObject(name)
        && steps.subList(0, steps.size() - 1).stream().noneMatch(Names::isOfTheSystem);
  }

  public static String requireObject(String name) {
    if (!isObject(name)) {
      throw new RefusedException(
          "\"" + Bytes.ofUtf8(name) + "\" is not a valid name within the store");
    }
    return name;
  }

  public static String requireFolder(String folder) {
    if (folder.endsWith("/")) {
      requireObject(folder.substring(0, folder.length() - 1));
    } else if (!folder.isEmpty()) {
      throw new IllegalArgumentException("expected a folder that ends with /, found " + folder);
    }
    return folder;
  }

  /// {@return 16 digits that no other writer picks}
  public static String unique() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }
}
