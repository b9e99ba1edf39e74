package io.fireweed.kubernetes.key;

import java.util.List;
import java.util.Optional;

/// Finds where an API server's `--etcd-prefix` ends in a key.
///
/// The key is read from its end: a name, perhaps a namespace, a resource, and perhaps a group. Only
/// groups and names have dots, and the built-in resources tell whether there is a namespace. So a
/// prefix is misread if a folder after its first has a dot or the name of a resource.
final class KeyLayout {
  /// The root has at least one folder, behind the empty text before its first slash.
  private static final int ROOT_PARTS = 2;

  private KeyLayout() {}

  /// {@return the root that the key has if it is an object's, with a slash at each end}
  static Optional<String> findRoot(String key) {
    List<String> parts = List.of(key.split("/", -1));
    return parts.size() < ROOT_PARTS + 2 || !parts.getFirst().isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(
                    "/",
                    parts.subList(
                        0,
                        parts.size()
                            - ownPartCount(parts.subList(ROOT_PARTS, parts.size()).reversed())))
                + "/");
  }

  private static int ownPartCount(List<String> backwards) {
    if (backwards.size() == 2) {
      return 2;
    }
    String third = backwards.get(2);
    String fourth = backwards.size() > 3 ? backwards.get(3) : "";
    if (fourth.contains(".") || BuiltInResources.isNamespaced(fourth + "/" + third)) {
      return 4;
    }
    return third.contains(".")
            || BuiltInResources.isNamespaced(third)
            || !BuiltInResources.isClusterWide(backwards.get(1))
        ? 3
        : 2;
  }
}
