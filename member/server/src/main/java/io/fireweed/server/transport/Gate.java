package io.fireweed.server.transport;

import io.fireweed.format.schema.EtcdVersion;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Whom a member lets speak to its raft group: its own cluster alone, and no release that one of
/// the two sides cannot work with. Only major and minor numbers count.
///
/// | header | refused with 412 |
/// |---|---|
/// | X-Server-Version below 3.0 | `incompatible version` |
/// | X-Min-Cluster-Version above the own version | `incompatible version` |
/// | X-Etcd-Cluster-ID another text than the own | `cluster ID mismatch` |
///
/// A version that is missing counts as 2.0.0. Callers compare these texts.
///
/// Source: etcd rafthttp http.go and util.go, 3.4.23 to 3.7.1.
final class Gate {
  /// The oldest cluster that any release still works with.
  static final EtcdVersion OLDEST = new EtcdVersion(3, 0, 0);

  static final String INCOMPATIBLE = "incompatible version";
  static final String OTHER_CLUSTER = "cluster ID mismatch";

  private static final EtcdVersion UNSAID = new EtcdVersion(2, 0, 0);
  private static final Pattern SEMVER =
      Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})(?:[-+][0-9A-Za-z.+-]*)?");

  private Gate() {}

  /// {@return why a request is refused; nothing, if it is not}
  static Optional<String> refusal(HttpText head, TransportOptions own) {
    Optional<EtcdVersion> server = version(head, "x-server-version");
    Optional<EtcdVersion> oldest = version(head, "x-min-cluster-version");
    if (server.isEmpty()
        || oldest.isEmpty()
        || isBelow(server.get(), OLDEST)
        || isBelow(own.version(), oldest.get())) {
      return Optional.of(INCOMPATIBLE);
    }
    boolean isOurs =
        head.header("x-etcd-cluster-id").filter(own.cluster().toString()::equals).isPresent();
    return isOurs ? Optional.empty() : Optional.of(OTHER_CLUSTER);
  }

  /// {@return the version in a header; nothing, if what it says is none}
  static Optional<EtcdVersion> version(HttpText head, String header) {
    String text = head.header(header).orElse("");
    if (text.isEmpty()) {
      return Optional.of(UNSAID);
    }
    Matcher parts = SEMVER.matcher(text);
    return parts.matches()
        ? Optional.of(new EtcdVersion(number(parts, 1), number(parts, 2), number(parts, 3)))
        : Optional.empty();
  }

  private static int number(Matcher parts, int group) {
    return Integer.parseInt(parts.group(group));
  }

  static boolean isBelow(EtcdVersion one, EtcdVersion other) {
    return one.major() < other.major()
        || (one.major() == other.major() && one.minor() < other.minor());
  }
}
